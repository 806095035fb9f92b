package dev.koi.node.admin;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.TimerRelayPace;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.runner.GroupSupervisor;
import dev.koi.node.runner.TimerRelay;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;

/** Receives the last runs of a group's persistent timers from another node. */
public record TimerRunsHandler(
    ClusterView cluster, GroupSupervisor runner, Post post, TimerRelayPace pace)
    implements RequestHandler {

  @Override
  public Set<Command> commands() {
    return Set.of(Command.TIMER_RUNS);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    GroupName group = new GroupName(Objects.requireNonNull(request.group()));
    String runs = Objects.requireNonNullElse(request.argument(), "");
    runner.timersRan(group, runs);
    if (request.node() == null) {
      Collection<Peer> runners = cluster.heard().reporting(group);
      if (pace.admits(group, runs, runners.size(), now)) {
        TimerRelay.relay(request, runners, post, now);
      }
    }
    reply.with(Response.done("noted"));
  }
}
