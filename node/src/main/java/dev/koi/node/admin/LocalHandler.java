package dev.koi.node.admin;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.PeerAnswer;
import dev.koi.node.base.PeerCalls;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.node.status.StatusBuilder;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Answers {@code koi local}. With a group it adds that group's lease, which {@code koi exec} asks
 * for. Only a request without a group and without {@code summary} waits for the leader's list of
 * nodes, on a runner that does not hear them all. The command must work without a leader, so the
 * last list is used if no answer comes soon.
 */
public final class LocalHandler implements RequestHandler {

  private static final Duration RESEND = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofMillis(200);

  private final ClusterView cluster;
  private final StatusBuilder status;
  private final Function<GroupName, LeaseView> leases;
  private final PeerCalls calls;
  private final List<Reply> waiting = new ArrayList<>();
  private List<String> leadersNodes = List.of();

  public LocalHandler(
      ClusterView cluster,
      StatusBuilder status,
      Function<GroupName, LeaseView> leases,
      PeerCalls calls) {
    this.cluster = cluster;
    this.status = status;
    this.leases = leases;
    this.calls = calls;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.LOCAL);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    String name = request.group();
    if (name == null && request.summary()) {
      reply.with(Response.local(status.local(now)));
    } else if (name == null
        && waiting.isEmpty()
        && !(cluster.mayMissRunners() && cluster.hearsLeader(now))) {
      reply.with(withAllNodes(now));
    } else if (name == null) {
      if (waiting.isEmpty()) {
        calls.ask(
            cluster::leader, RunnerNames.ALL_NODES, RESEND, now.plus(TIMEOUT), now, this::listed);
      }
      waiting.add(reply);
    } else if (isUnknown(new GroupName(name))) {
      reply.with(
          Response.refused(
              Refusal.UNKNOWN_GROUP,
              "No group "
                  + name
                  + " is known in this cluster: `koi group list` shows the groups."));
    } else {
      reply.with(Response.local(status.local(now).with(leases.apply(new GroupName(name)))));
    }
  }

  private void listed(PeerAnswer<List<String>> answer, Moment now) {
    leadersNodes = Objects.requireNonNullElse(answer.value(), leadersNodes);
    replyToAll(() -> withAllNodes(now));
  }

  private Response withAllNodes(Moment now) {
    LocalView own = status.local(now);
    if (!cluster.mayMissRunners()) {
      return Response.local(own);
    }
    Set<String> heard = new HashSet<>(own.nodes());
    Stream<String> unheard = leadersNodes.stream().filter(name -> !heard.contains(name));
    return Response.local(
        own.withNodes(Stream.concat(own.nodes().stream(), unheard).sorted().toList()));
  }

  @Override
  public void close() {
    replyToAll(Outcomes::stopping);
  }

  private void replyToAll(Supplier<Response> response) {
    List<Reply> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(reply -> reply.attempt(() -> reply.with(response.get())));
  }

  /**
   * A mistyped name must not look like a standby. A node that has heard no leader yet cannot tell.
   */
  private boolean isUnknown(GroupName group) {
    Agreed agreed = cluster.agreed();
    return agreed.revision() > 0
        && !agreed.spec().isDeclared(group)
        && !agreed.groups().containsKey(group)
        && !cluster.self().configuration().groups().sections().containsKey(group);
  }
}
