package dev.koi.node.admin;

import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.events.FailoverRecorder;
import dev.koi.node.port.Clock;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.FailoverList;
import dev.koi.node.status.HealthMonitor;
import dev.koi.node.status.PairProblems;
import dev.koi.node.status.Reply;
import dev.koi.node.status.StatusBuilder;
import dev.koi.node.status.WhyBuilder;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Answers {@code koi why}, {@code koi failovers} and {@code koi simulate}. */
public final class ExplainHandler implements RequestHandler {

  private final ClusterView cluster;
  private final FailoverRecorder recorder;
  private final WhyBuilder why;
  private final PairProblems pair;
  private final StatusBuilder status;
  private final BooleanSupplier rollingOut;
  private final Clock clock;
  private @Nullable Moment removalsDue;

  public ExplainHandler(
      ClusterView cluster,
      Clock clock,
      FailoverRecorder recorder,
      HealthMonitor health,
      StatusBuilder status,
      BooleanSupplier rollingOut) {
    this.cluster = cluster;
    this.clock = clock;
    this.recorder = recorder;
    this.status = status;
    this.rollingOut = rollingOut;
    this.pair = new PairProblems(cluster, health);
    this.why = new WhyBuilder(cluster, clock, recorder, pair);
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.WHY, Command.FAILOVERS, Command.SIMULATE);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    Response response = withoutLeader(request, now);
    if (response == null) {
      reply.again();
    } else {
      reply.with(response);
    }
  }

  @Override
  public @Nullable Response withoutLeader(Request request, Moment now) {
    if (request.command() == Command.WHY) {
      return why.response(request.group(), now);
    }
    if (request.command() == Command.FAILOVERS) {
      return cluster.self().isElector()
          ? new FailoverList(cluster, recorder).response(request)
          : null;
    }
    Situation at = cluster.situation(now);
    if (at == null) {
      return null;
    }
    LossViews losses =
        new LossViews(
            cluster,
            pair,
            status.factsWithoutDrills(now),
            at,
            recorder.history(),
            group -> status.failedDrills(group, now),
            rollingOut.getAsBoolean());
    return new Simulation(cluster, pair, at, losses).response(request);
  }

  @Override
  public void step(Moment now) {
    recorder.step(now, group -> !cluster.agreed().spec().isDeclared(group));
    if (removalsDue == null || !now.isBefore(removalsDue)) {
      removalsDue = now.plus(Duration.ofSeconds(1));
      recorder.endOutages(this::isRemoved, clock.wall(), now);
    }
  }

  /** A group without any entry may only be unknown to this node so far. */
  private boolean isRemoved(GroupName group) {
    ClusterSpec spec = cluster.agreed().spec();
    return cluster.leader() != null && spec.groups().containsKey(group) && !spec.isDeclared(group);
  }

  @Override
  public void close() {
    recorder.save();
  }
}
