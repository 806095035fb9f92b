package dev.koi.node.admin;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.PeerAnswer;
import dev.koi.node.base.PeerCalls;
import dev.koi.node.base.PeerRequest;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the names of the cluster's runners. A node that may not hear them all asks the leader. */
final class RunnerNames {

  /** The names of all nodes that the asked one knows. */
  static final PeerRequest<List<String>> ALL_NODES =
      new PeerRequest<>(
          Request.of(Command.LOCAL),
          response -> {
            LocalView view = response.local();
            if (view == null) {
              throw new MalformedResponse("the leader did not list the nodes");
            }
            return view.nodes();
          });

  private static final Duration RESEND = Duration.ofMillis(200);

  private RunnerNames() {}

  /**
   * Calls {@code then} at once or when the leader has answered, and {@code failed} after a refusal.
   */
  static void find(
      ClusterView cluster,
      PeerCalls calls,
      Moment deadline,
      Moment now,
      Consumer<Set<NodeName>> then,
      Consumer<String> failed) {
    if (!cluster.hearsElectorsOnly() && !cluster.mayMissRunners()) {
      then.accept(withHeard(cluster, List.of()));
      return;
    }
    calls.ask(
        cluster::leader,
        ALL_NODES,
        RESEND,
        deadline,
        now,
        (answer, at) -> {
          if (answer.value() != null) {
            then.accept(withHeard(cluster, answer.value()));
          } else if (answer.outcome() != PeerAnswer.Outcome.TIMED_OUT) {
            failed.accept("Cannot read the leader's list of nodes: " + answer.why());
          }
        });
  }

  /** A node that is not heard here is no elector, and so a runner. */
  private static Set<NodeName> withHeard(ClusterView cluster, List<String> listed) {
    Set<NodeName> names = new LinkedHashSet<>();
    listed.forEach(name -> names.add(new NodeName(name)));
    for (Peer peer : cluster.heard().peers().values()) {
      if (!peer.card().runner()) {
        names.remove(peer.card().name());
      }
    }
    for (Peer peer : cluster.heard().peers().values()) {
      if (peer.card().runner()) {
        names.add(peer.card().name());
      }
    }
    return names;
  }
}
