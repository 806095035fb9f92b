package dev.koi.core.patch;

import static dev.koi.core.heard.NodeBuilder.HEARTBEAT;
import static dev.koi.core.heard.NodeBuilder.PATIENCE;
import static dev.koi.core.message.ReportBuilder.PG;
import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Specs;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.ElectorSettings;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.Situation;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.NodeBuilder;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ReportBuilder;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.patch.Hindrance.Kind;
import dev.koi.core.patch.PatchReport.Command;
import dev.koi.core.patch.PatchReport.Machine;
import dev.koi.core.patch.PatchReport.Role;
import dev.koi.core.patch.PatchRound.Phase;
import dev.koi.core.patch.PatchRound.Start;
import dev.koi.core.patch.PatchRound.Step;
import dev.koi.core.patch.PatchRound.Visit;
import dev.koi.core.patch.PatchSettings.Reboot;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.Severity;
import dev.koi.core.status.Assessment;
import dev.koi.core.status.Groups;
import dev.koi.core.status.ProofStanding;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Unchanged, a healthy cluster: a, b and c have group db, and a leads and is master. Time passes
 * only in {@link #after}, and groups move only in {@link #grant}.
 */
final class PatchFixture {

  static final NodeName A = new NodeName("a");
  static final NodeName B = new NodeName("b");
  static final NodeName C = new NodeName("c");
  static final Duration TIMEOUT = Duration.ofHours(1);
  static final Duration READY = Duration.ofMinutes(15);
  static final Duration SETTLE = Duration.ofSeconds(30);
  static final Duration TICK = Duration.ofMillis(1);
  static final PatchAction NO_HINDRANCE = new PatchAction.Wait(null);

  final NodeBuilder a = new NodeBuilder("a");
  final NodeBuilder b = new NodeBuilder("b");
  final NodeBuilder c = new NodeBuilder("c");
  final Set<NodeName> members = new TreeSet<>(Set.of(A, B, C));
  final Set<NodeId> replaced = new TreeSet<>();
  final List<ProofStanding> proofs = new ArrayList<>();
  Agreed agreed = Specs.agreed();
  PatchState state = PatchState.empty("store");
  @Nullable PatchSettings settings = settings(false);
  @Nullable PatchReport report = report(Command.NOT_BEGUN, 0);
  PatchFacts.RebootCheck check = (_, _) -> List.of();
  RoundSteps.Survey survey = (_, _, _) -> List.of();
  long millis = 1_000_000;

  private final List<NodeBuilder> nodes = List.of(a, b, c);
  private final PatchScheduler scheduler = new PatchScheduler();

  PatchFixture() {
    grant(DB, a);
  }

  static PatchSettings settings(boolean acceptsLoss) {
    return new PatchSettings(
        "update --password x", false, null, Reboot.NEEDED, TIMEOUT, READY, SETTLE, acceptsLoss);
  }

  static PatchReport report(Command command, int exitCode) {
    boolean busy = command == Command.RUNNING;
    return report(new Machine(true, command, exitCode, false, busy, false, null));
  }

  static PatchReport report(Machine machine) {
    return new PatchReport(Role.READY, machine, Reboot.NEEDED, false, 1);
  }

  static Machine updated(boolean asksForReboot) {
    return new Machine(true, Command.ENDED, 0, asksForReboot, false, false, null);
  }

  static PatchAction waitsFor(Kind kind, NodeName node, String detail) {
    return new PatchAction.Wait(kind.of(node, detail));
  }

  static void service(NodeBuilder node, ServiceState as) {
    boolean failed = as == ServiceState.FAILED;
    node.group(DB).state = failed ? NodeState.FAILED : NodeState.SLAVE;
    node.group(DB).services =
        List.of(new ServiceReport(PG, as, null, failed, failed ? "crashed" : null));
  }

  static void problem(NodeBuilder node, String code, Severity severity) {
    node.group(DB).problems = List.of(ServiceProblem.of(Finding.of(code, severity, "text", "")));
  }

  static void reboot(NodeBuilder node) {
    node.run = new Incarnation(node.run.node(), new UUID(0, 2), 2);
    node.silence = Duration.ZERO;
  }

  void commit(Change... changes) {
    agreed = agreed.replay(List.of(changes));
  }

  /** Declares the group if it is new, and makes this node its master; null leaves it vacant. */
  void grant(GroupName group, @Nullable NodeBuilder master) {
    commit(new Change.GroupDeclared(group, Specs.ANY_RUNNER));
    GroupState was = agreed.group(group);
    if (was.holder() != null) {
      Incarnation run = was.holder().incarnation();
      commit(new Change.Released(group, was.epoch(), run, new Proof.Demoted(), millis));
    }
    nodes.forEach(node -> node.groups.put(group, new ReportBuilder(group)));
    if (master != null) {
      Epoch epoch = new Epoch(was.epoch().number() + 1);
      Holder holder = new Holder(master.run, Specs.LEASE, null, master.name);
      commit(new Change.Granted(group, epoch, holder, null));
      master.group(group).state = NodeState.MASTER;
      master.group(group).held =
          new Held(epoch, Specs.LEASE, Held.Phase.PROMOTED, Held.Continuity.STEADY);
    }
  }

  PatchFacts facts() {
    Moment now = Moment.ofMillis(millis);
    Heard heard = Heard.NOBODY;
    SortedSet<NodeId> faulty = new TreeSet<>();
    for (NodeBuilder node : nodes) {
      Moment at = now.minus(node.silence);
      heard = heard.heartbeat(node.heartbeat(), at).report(node.run.node(), node.report(1), at);
      if (node.groups.values().stream()
          .flatMap(group -> group.problems.stream())
          .anyMatch(problem -> problem.finding().endangersFailover())) {
        faulty.add(node.run.node());
      }
    }
    Duration none = Duration.ZERO;
    Backing store = new Backing.Store(new UUID(0, 9), RestoreGuard.NONE, List.of());
    var own = new ElectorSettings(node("a"), store, HEARTBEAT, Specs.LEASE, none, none, none, none);
    Leadership term = Leadership.begin(agreed, now, now, now).pulsed(1, now, PATIENCE);
    var at = new Situation(own, agreed, heard, term, true, now, millis);
    int fresh = heard.freshElectors(now, PATIENCE).size();
    Set<NodeId> voting = heard.peers().keySet();
    var electors = new Assessment.Electors(3, fresh, 2, false, true, true, voting, Tiebreak.NONE);
    SortedSet<GroupName> used = Groups.inUse(agreed, heard);
    var status =
        new Assessment.Facts(
            heard, agreed, electors, used, used, replaced, faulty, List.of(), at, PATIENCE, now);
    return PatchFacts.of(status, proofs, members, check);
  }

  PatchPlan plan(boolean resumes) {
    return PatchPlan.of(state, facts(), Map.of(A, report, B, report, C, report), resumes);
  }

  /** Begins a round; its window closes at this time, or it is ordered if that is 0. */
  void begin(long closesMillis, String... accepted) {
    var start = new Start(7, millis, "ann", closesMillis, List.of(accepted), List.of());
    state = plan(true).begin(state, facts(), start);
  }

  /** Stores and commits what the leader decides, until it waits or calls the node. */
  PatchAction decide() {
    for (int i = 0; i < 20; i++) {
      PatchAction action = scheduler.decide(state, facts(), settings, report, survey);
      switch (action) {
        case PatchAction.Store(PatchState next) -> state = next;
        case PatchAction.Order(List<Change> changes) -> agreed = agreed.replay(changes);
        case PatchAction.Call _, PatchAction.Wait _ -> {
          return action;
        }
      }
    }
    throw new AssertionError("the leader keeps changing " + state);
  }

  /** Decides now, and again after this time. */
  PatchAction after(Duration time) {
    decide();
    millis += time.toMillis();
    return decide();
  }

  /** Orders a round, and plays b until it is in this step. It reboots if it gets past VERIFY. */
  void reach(Step step) {
    begin(0);
    decide();
    if (step != Step.UPDATE) {
      report = report(updated(step != Step.RESTART));
      after(step == Step.VERIFY ? Duration.ZERO : Duration.ofSeconds(10));
    }
    if (step == Step.SETTLE) {
      reboot(b);
      decide();
    }
    assertAt(B, step);
  }

  /** Begins a round in which b and c are patched already. */
  void beginAtMaster(long closesMillis, String... accepted) {
    var start = new Start(7, millis, null, closesMillis, List.of(accepted), List.of());
    state = plan(false).begin(state, facts(), start);
    state = state.withRound(state.round().patched(B, millis).patched(C, millis));
  }

  Set<NodeId> drained() {
    return agreed.spec().drained();
  }

  void assertAt(NodeName node, Step step) {
    assertThat(state.visit()).extracting(Visit::node, Visit::step).containsExactly(node, step);
  }

  void assertEnded(Phase phase, String cause) {
    assertThat(state.round().phase()).isEqualTo(phase);
    assertThat(state.round().cause()).contains(cause);
  }

  /** Asserts that the round fails after this time from now, and no earlier. */
  void assertFailsAfter(Duration time, String cause) {
    after(time.minus(TICK));
    assertThat(state.round().phase()).isEqualTo(Phase.RUNNING);
    after(TICK);
    assertEnded(Phase.FAILED, cause);
  }
}
