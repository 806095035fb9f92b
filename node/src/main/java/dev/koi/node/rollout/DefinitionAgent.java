package dev.koi.node.rollout;

import dev.koi.config.GroupsConfig;
import dev.koi.core.drill.Drill;
import dev.koi.core.problem.Finding;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.NodeProgress;
import dev.koi.core.rollout.Target;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.ConfigReloader;
import dev.koi.node.admin.JobReplies;
import dev.koi.node.admin.RequestHandler;
import dev.koi.node.base.Jobs;
import dev.koi.node.drill.DrillAgent;
import dev.koi.node.events.Diary;
import dev.koi.node.port.DefinitionCopy;
import dev.koi.node.port.Ports;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.DefinitionFindings;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.NodeAnswer;
import dev.koi.wire.api.NodeRequest;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Does this node's part of a roll-out, as the leader asks. It holds an answer back while nothing
 * has changed, so the leader learns of each step at once and without polling.
 */
public final class DefinitionAgent implements RequestHandler {

  private static final Duration LONGEST_ANSWER = Duration.ofSeconds(1);
  private static final Duration LONGEST_RELOAD = Duration.ofMinutes(1);

  private record Waiting(NodeRequest request, Reply reply, Moment until, NodeProgress known) {}

  /** A proposed change that is being checked, or was. */
  private static final class Check {
    private final Target target;
    private DefinitionCopy.@Nullable Planned result;

    Check(Target target) {
      this.target = target;
    }
  }

  private static final int MAX_KEPT = 3;

  /** Each runs a script, which may hang until its time-out. */
  private static final int MAX_LISTINGS = 4;

  private final ClusterView cluster;
  private final @Nullable DefinitionCopy copy;
  private final ServiceUpdates services;
  private final DrillAgent drills;
  private final ConfigReloader reloader;
  private final LongSupplier reportNumber;
  private final Jobs jobs;
  private final Diary diary;

  private final List<Waiting> waiting = new ArrayList<>();
  private final Deque<Pieces> bundles = new ArrayDeque<>();
  private final Deque<Check> checks = new ArrayDeque<>();
  private final NodeExport export;
  private final JobReplies backups;
  private @Nullable NodeRequest latest;
  private @Nullable NodeRollout rollout;

  /** The runner has not been evaluated since it was told something. */
  private boolean runnerDue;

  public DefinitionAgent(
      ClusterView cluster,
      Ports ports,
      Jobs jobs,
      ServiceUpdates services,
      DrillAgent drills,
      ConfigReloader reloader,
      LongSupplier reportNumber,
      Diary diary) {
    this.cluster = cluster;
    this.copy = ports.files().definition();
    this.services = services;
    this.drills = drills;
    this.reloader = reloader;
    this.reportNumber = reportNumber;
    this.jobs = jobs;
    this.diary = diary;
    this.export = new NodeExport(cluster.self(), jobs);
    this.backups = new JobReplies(jobs, MAX_LISTINGS, "too many lists of backups at once");
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.DEFINITION_NODE, Command.BACKUP_LIST);
  }

  @Override
  public boolean onlyReads(Command command) {
    return command == Command.BACKUP_LIST;
  }

  @Override
  public void handle(Request asked, Moment deadline, Moment now, Reply reply)
      throws MalformedResponse {
    if (asked.command() == Command.BACKUP_LIST) {
      listBackups(asked.group(), reply);
      return;
    }
    NodeRequest request = DefinitionJson.read(NodeRequest.class, asked.argument());
    if (copy == null) {
      reply.with(response(NodeAnswer.of(NodeProgress.of(NodePlan.of(0, List.of())))));
    } else if (request.kind() == NodeRequest.Kind.EXPORT) {
      export.asked(copy, request.index(), reply);
    } else if (!request.leader().equals(String.valueOf(cluster.leader())) || isLate(request)) {
      reply.with(Response.refused(Refusal.SUPERSEDED, "this is not the leader's latest request"));
    } else {
      take(copy, request, reply, now);
    }
  }

  /** It needs no leader, and no master. */
  private void listBackups(@Nullable String group, Reply reply) {
    if (copy == null) {
      reply.with(Response.refused(Refusal.FAILED, "this node has no services"));
    } else {
      backups.answer(reply, job -> copy.listBackups(job, group), DefinitionAgent::listed);
    }
  }

  private static Response listed(DefinitionCopy.Result result) {
    return result instanceof DefinitionCopy.Listed(BackupsView view)
        ? Response.done(DefinitionJson.pack(BackupsView.class, view))
        : Response.refused(Refusal.FAILED, ((DefinitionCopy.Failed) result).why());
  }

  private boolean isLate(NodeRequest request) {
    return request.kind() == NodeRequest.Kind.SYNC
        && latest != null
        && latest.leader().equals(request.leader())
        && latest.term() == request.term()
        && latest.sequence() > request.sequence();
  }

  private void take(DefinitionCopy files, NodeRequest request, Reply reply, Moment now) {
    Target target = Objects.requireNonNull(request.target());
    Pieces pieces = pieces(target);
    pieces.offer(request.index(), request.data());
    if (pieces.need() >= 0) {
      reply.with(response(new NodeAnswer(pieces.need(), NodeProgress.UNKNOWN, null)));
      return;
    }
    if (isRecheck(target)) {
      drills.recheck(target, now);
    } else if (request.kind() == NodeRequest.Kind.CHECK) {
      if (check(target) == null) {
        Check check = keep(checks, new Check(target));
        jobs.<DefinitionCopy.Result>run(
            job -> files.plan(job, target, pieces.bundle(), true),
            (result, at) -> check.result = NodeRollout.planOf(result));
      }
    } else {
      latest = request;
      drills.follow(target, now);
      follow();
      if (rollout != null && rollout.target.equals(target)) {
        if (request.replan()) {
          bundles.remove(pieces); // it may have arrived damaged
          rollout.makePlan(true);
        }
        for (NodeRequest.Start step : request.start()) {
          rollout.start(step, now);
        }
        runnerDue |= !request.start().isEmpty();
      }
    }
    waiting.add(new Waiting(request, reply, now.plus(LONGEST_ANSWER), progress(request)));
  }

  private static boolean isRecheck(Target target) {
    Drill drill = target.drill();
    return drill != null && drill.leg() != null && drill.leg().isRecheck();
  }

  private Pieces pieces(Target target) {
    for (Pieces pieces : bundles) {
      if (pieces.isOf(target.bundle(), target.pieces())) {
        bundles.remove(pieces);
        return keep(bundles, pieces);
      }
    }
    return keep(bundles, new Pieces(target.bundle(), target.pieces()));
  }

  private static <T> T keep(Deque<T> latestFirst, T next) {
    latestFirst.addFirst(next);
    if (latestFirst.size() > MAX_KEPT) {
      latestFirst.removeLast();
    }
    return next;
  }

  private @Nullable Check check(Target target) {
    return checks.stream().filter(c -> c.target.token() == target.token()).findFirst().orElse(null);
  }

  /** Takes up the leader's latest target, once the steps for the one before have ended. */
  private void follow() {
    Target target = latest == null ? null : latest.target();
    if (target != null && rollout != null && rollout.hasSteps() && !rollout.target.equals(target)) {
      runnerDue |= rollout.abandon();
    }
    if (target == null
        || copy == null
        || (rollout != null && (rollout.hasSteps() || rollout.target.equals(target)))) {
      return;
    }
    Pieces pieces = pieces(target);
    if (pieces.need() >= 0) {
      return;
    }
    NodeRollout.Reloader reload =
        (then, at) -> reloader.order("the roll-out", null, at.plus(LONGEST_RELOAD), then);
    rollout = new NodeRollout(target, pieces.bundle(), copy, services, reload, jobs, diary);
    rollout.makePlan(target.mode() != Target.Mode.TAKE_BACK && check(target) == null);
  }

  private NodeProgress progress(NodeRequest request) {
    Target target = Objects.requireNonNull(request.target());
    if (isRecheck(target)) {
      return NodeProgress.of(NodePlan.of(0, List.of())).with(drills.progress(target));
    }
    if (request.kind() == NodeRequest.Kind.CHECK) {
      Check check = check(target);
      return check == null || check.result == null
          ? NodeProgress.UNKNOWN
          : NodeProgress.of(check.result.plan());
    }
    return rollout == null || !rollout.target.equals(target) || rollout.isPlanning()
        ? NodeProgress.UNKNOWN
        : rollout.progress(0).with(drills.progress(target));
  }

  @Override
  public void step(Moment now) {
    if (runnerDue) {
      runnerDue = cluster.self().isRunner() && services.isDue();
    }
    if (rollout != null && rollout.hasSteps()) {
      runnerDue |= rollout.step();
    }
    follow();
    for (Waiting one : waiting.isEmpty() ? List.<Waiting>of() : List.copyOf(waiting)) {
      NodeProgress progress = progress(one.request());
      if (!progress.isBusy() || !progress.equals(one.known()) || !now.isBefore(one.until())) {
        waiting.remove(one);
        one.reply().with(response(NodeAnswer.of(progress.asOfReport(reportNumber.getAsLong()))));
      }
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = runnerDue ? now : atLatest;
    for (Waiting one : waiting) {
      next = next.min(one.until());
    }
    return next;
  }

  @Override
  public void close() {
    Response stopping = Response.refused(Refusal.STOPPING, "this node is stopping");
    waiting.forEach(one -> one.reply().with(stopping));
    waiting.clear();
    export.close(stopping);
    backups.close(stopping);
  }

  static Response response(NodeAnswer answer) {
    return Response.done(DefinitionJson.pack(NodeAnswer.class, answer));
  }

  @Override
  public boolean blocksHandover() {
    return rollout != null && rollout.hasSteps();
  }

  /** The groups that this node would have after a change that it has checked; null if they stay. */
  @Nullable GroupsConfig checkedGroups(Target target) {
    Check check = check(target);
    return check == null || check.result == null ? null : check.result.groups();
  }

  /** Why this node would bring back old settings at a failover. */
  public List<Finding> problems() {
    NodeRollout current = rollout;
    NodeProgress progress = current == null ? NodeProgress.UNKNOWN : current.progress(0);
    NodePlan plan = progress.plan();
    if (current == null || plan == null || current.target.mode() != Target.Mode.CATCH_UP) {
      return List.of();
    }
    String why = DefinitionViews.whyBehind(current.target, progress);
    if (why == null) {
      return List.of();
    }
    String next =
        current.target.isBehind(plan)
            ? "to keep what runs, apply what `koi export --local` prints; to go back, what `koi"
                + " export` prints"
            : progress.obstacle() == null
                ? "wait; a master is changed only when a standby can take over"
                : "correct that; koi tries again every 30 s";
    return List.of(DefinitionFindings.behind(why, next));
  }
}
