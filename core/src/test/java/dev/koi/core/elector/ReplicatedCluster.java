package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.agreed.Proof;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.etcd.RestoreRules;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.PrepareAnswer;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.Severity;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.English;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.Risk;
import dev.koi.core.replication.SetChanges;
import dev.koi.core.rollout.Holds;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.OperationProcedure;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.ReplicaOperations;
import dev.koi.core.rollout.RolloutAction;
import dev.koi.core.rollout.RolloutFailure;
import dev.koi.core.rollout.Upgrade;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * A leader, which is no data node, and the replicas of group db. A step takes 50 ms and commits
 * what the step before proposed. Each promotion is checked for every acknowledged write, and each
 * decision of the scheduler against a full scan.
 *
 * <pre>
 *   nodes a b c [sync=N] [block] [nosync] [listed] [lag=N]    listed: they are the group's runners
 *   b down|up | unheard|heard | cut|linked | slow|quick | deaf|willing | unready|ready | plain|replicated
 *   b late|prompt          withholds or gives its final position
 *   b wipe N | b has N     keeps N records; has N records from before koi
 *   write N                the master takes N writes
 *   move b [force] | elect [force] | demote | drain b | forget b
 *   leader | restore       a new leader; the store is restored from a backup made now
 *   snapshot | rollback    of etcd; after the rollback a new leader cannot rule out a restore
 *   b barred | lag N|off   b never acknowledges; replication becomes asynchronous or synchronous
 *   pitr N [b] | cancel    the data is restored to N records; the user stops that
 *   level N | pause MS   raises the level; the master is silent, and has a lease that outlasts it
 *   finalize | convert | steps    raises the level to 5; upgrades to a new major version; how far that is
 *   until STAGE            time passes until the upgrade has stored this stage
 *   b prepare ready|waiting|failed | b replays | waive | failback b    prepare has a time-out of 3 s
 *   zones ab cd [require|off]    a and b are in one zone, c and d in another; at feature level 5
 *   b zone NAME|none       its label changes
 *   b distant | b takes-over    it is a copy for disasters; it leads a store of its own
 *   show | +MS
 * </pre>
 */
final class ReplicatedCluster {

  private static final long STEP_MILLIS = 50;

  /** An unheard master has demoted by then; W is 720 ms. */
  private static final long LEASE_MILLIS = 600;

  private static final GroupName DB = Cast.DB;

  final SortedMap<String, ModelDatabase> nodes = new TreeMap<>();
  final List<Integer> acknowledged = new ArrayList<>();
  Agreed agreed = Agreed.EMPTY.replay(new Change.LevelRaised(FeatureLevel.GROUPS));
  int promotions;

  /** Whether each write must be in two zones when it is acknowledged. */
  boolean checksZones;

  /** How many records a standby copies in a step. */
  int speed = Integer.MAX_VALUE;

  private ElectorSettings settings = settings(RestoreGuard.NONE);
  private Agreed snapshot;
  private final List<Change> log = new ArrayList<>();
  private final List<Replica> takenOver = new ArrayList<>();
  private final List<String> said = new ArrayList<>();
  private PendingChanges pending = new PendingChanges();
  private GroupScheduler scheduler = new GroupScheduler();
  private ReplicationPolicy policy;
  private Heard heard = Heard.NOBODY;
  private long millis;
  private long renewed;
  private int records;

  /** How many of the master's records were looked at for an acknowledgement. */
  private int settled;

  /** The epoch that was taken last; none is taken twice. */
  private Epoch taken = Epoch.NONE;

  private boolean lossAccepted;
  private PlayedOperation running;

  private long largestLimit = -1;

  /** How many records the master had when the leader last heard it. */
  private int reported;

  private String waiting = "";
  private Leadership term = Leadership.begin(agreed, now(), now(), now());

  private static ElectorSettings settings(RestoreGuard guard) {
    return new ElectorSettings(
        Cast.node("z"),
        new Backing.Store(Subject.STORE, guard, List.of()),
        Duration.ofMillis(40),
        Profile.FAST.lease(),
        Duration.ZERO,
        Duration.ZERO,
        Duration.ZERO,
        Duration.ofSeconds(3));
  }

  List<String> play(String[] w) {
    said.clear();
    switch (w[0]) {
      case "nodes" -> declare(List.of(w).subList(1, w.length));
      case "zones" -> label(List.of(w).subList(1, w.length));
      case "write" -> write(Integer.parseInt(w[1]));
      case "move" -> commit(new Change.Steered(DB, false, Cast.node(w[1]), w.length > 2));
      case "elect" -> commit(new Change.Steered(DB, false, null, w.length > 1));
      case "demote" -> commit(new Change.Steered(DB, true, null));
      case "drain" -> commit(new Change.Drained(Cast.node(w[1]), true));
      case "forget" -> {
        ReplicaSet next =
            SetChanges.forget(group().replicas(), List.of(nodes.get(w[1]).replica), policy);
        commit(new Change.ReplicasChanged(DB, group().epoch(), next));
      }
      case "waive" -> term = term.waived(DB, now());
      case "failback" ->
          declareGroup(List.of(), List.of(new NodeName(w[1])), Duration.ofMillis(100));
      case "leader" -> changeLeader();
      case "restore" -> restore();
      case "snapshot" -> snapshot = agreed;
      case "rollback" -> rollBack();
      case "show" -> show();
      case "lag" -> limitLag(w[1]);
      case "pitr" -> beginRestore(w);
      case "finalize" -> commit(new Change.LevelRaised(FeatureLevel.REPLICA_UPGRADE));
      case "level" -> commit(new Change.LevelRaised(Integer.parseInt(w[1])));
      case "pause" -> pauseMaster(Long.parseLong(w[1]));
      case "convert" -> beginConversion();
      case "until" -> awaitStage(Upgrade.Stage.valueOf(w[1].toUpperCase(Locale.ROOT)));
      case "steps" -> running.steps().forEach(s -> said.add(s.state().word() + " " + s.action()));
      case "cancel" -> stopOperation("cancelled");
      default -> {
        if (w[0].startsWith("+")) {
          for (long end = millis + Long.parseLong(w[0]); millis < end; ) {
            step();
          }
        } else {
          direct(nodes.get(w[0]), w);
        }
      }
    }
    return List.copyOf(said);
  }

  private void pauseMaster(long length) {
    master().unheard = true;
    for (long end = millis + length; millis < end; step()) {
      hold(master(), group());
    }
    master().unheard = false;
  }

  private void declare(List<String> words) {
    int sync = 1;
    for (String word : words) {
      if (word.length() == 1) {
        nodes.put(word, new ModelDatabase(new Replica(Cast.node(word), new NodeName(word))));
      } else if (word.startsWith("sync=")) {
        sync = Integer.parseInt(word.substring("sync=".length()));
      }
    }
    policy =
        new ReplicationPolicy(sync, words.contains("block"), !words.contains("nosync"), true, null);
    words.stream()
        .filter(word -> word.startsWith("lag="))
        .forEach(word -> limitLag(word.substring("lag=".length())));
    List<NodeName> runners =
        words.contains("listed") ? nodes.keySet().stream().map(NodeName::new).toList() : List.of();
    declareGroup(runners, List.of(), null);
  }

  private void label(List<String> words) {
    commit(new Change.LevelRaised(FeatureLevel.ZONES));
    for (String word : words) {
      if (word.equals("require") || word.equals("off")) {
        OtherZone choice = OtherZone.valueOf(word.toUpperCase(Locale.ROOT));
        boolean blocks = policy.blocks() || choice == OtherZone.REQUIRE;
        policy =
            new ReplicationPolicy(
                policy.syncReplicas(), blocks, policy.hasSyncScript(), true, null, choice);
      } else {
        word.chars().forEach(c -> nodes.get(Character.toString(c)).zone = new ZoneName(word));
      }
    }
  }

  private void declareGroup(List<NodeName> runners, List<NodeName> prefer, Duration failback) {
    GroupSpec spec =
        new GroupSpec(
            GroupSpec.Type.SCRIPT,
            GroupSpec.Origin.FILE,
            settings.timing(),
            runners,
            prefer,
            failback,
            new TreeSet<>(),
            false);
    commit(new Change.GroupDeclared(DB, spec));
  }

  private void limitLag(String limit) {
    Long max = limit.equals("off") ? null : Long.valueOf(limit);
    largestLimit = max == null ? largestLimit : Math.max(largestLimit, max);
    policy = new ReplicationPolicy(max == null ? 1 : 0, false, policy.hasSyncScript(), true, max);
  }

  private void beginRestore(String[] w) {
    var restore =
        new Operation.Restore("record " + w[1], Epoch.NONE, Operation.Stage.PREPARE, null, null);
    var asked =
        new Operation(
            Operation.Verb.RESTORE,
            null,
            null,
            w.length > 2 ? new NodeName(w[2]) : null,
            restore,
            null,
            null,
            null);
    begin(asked, operation -> new PlayedRestore(operation, Integer.parseInt(w[1])));
  }

  private void beginConversion() {
    Upgrade upgrade = Upgrade.asked("18", null).by(Upgrade.Way.CONVERSION);
    begin(
        Operation.ofUpgrade(null, null, upgrade),
        operation -> new PlayedConversion(operation, nodes.values()));
  }

  private void awaitStage(Upgrade.Stage stage) {
    for (long end = millis + 10_000; running.operation.upgrade().stage() != stage; step()) {
      assertThat(millis).as("the time until %s", stage).isLessThan(end);
    }
  }

  private void begin(Operation asked, Function<Operation, PlayedOperation> player) {
    var procedure = (OperationProcedure) Procedure.of(asked);
    switch (procedure.admit(situation(), () -> fail("only a drill needs these facts"))) {
      case ReplicaOperations.Accepted(Operation operation) -> running = player.apply(operation);
      case ReplicaOperations.Refused(String why) -> said.add("refused: " + why);
    }
  }

  private void stepOperation() {
    for (RolloutAction action : running.decide(situation(), nodes.values())) {
      switch (action) {
        case RolloutAction.Install install -> {
          ModelDatabase node = nodes.get(Cast.letter(install.node()));
          note(node.replica + " runs its step " + running.run(node));
          acknowledged.removeIf(record -> node.restored && !node.log.contains(record));
        }
        case RolloutAction.Steer(Change.Steered change) -> propose(change);
        case RolloutAction.ReturnUnits _ -> throw new AssertionError(action);
        case RolloutAction.Outdate(Change.ReplicasChanged change) -> {
          note("the set becomes outdated");
          propose(change);
        }
        case RolloutAction.Hold(Holds holds) -> running.holds = holds;
        case RolloutAction.Advance(Operation next) -> running.advance(next);
        case RolloutAction.Fail(RolloutFailure why) -> stopOperation("FAILS: " + why.words());
        case RolloutAction.Finish _ ->
            endOperation("the " + running.operation.verb().word() + " is done");
      }
    }
  }

  private void stopOperation(String why) {
    if (running.stop()) {
      endOperation(why);
    } else {
      note(why + "; the consent is withdrawn first");
    }
  }

  private void endOperation(String how) {
    note(how);
    if (!running.holds.isEmpty() && group().manual()) {
      commit(new Change.Steered(DB, false, null));
    }
    running = null;
  }

  private void note(String text) {
    said.add(String.format(Locale.ROOT, "%.2f %s", millis / 1000.0, text));
  }

  private void direct(ModelDatabase node, String[] w) {
    switch (w[1]) {
      case "down", "up" -> {
        node.down = w[1].equals("down");
        if (node.down) {
          node.detach();
        }
      }
      case "unheard", "heard" -> node.unheard = w[1].equals("unheard");
      case "cut", "linked" -> node.cut = w[1].equals("cut");
      case "slow", "quick" -> node.slow = w[1].equals("slow");
      case "deaf", "willing" -> node.deaf = w[1].equals("deaf");
      case "unready", "ready" -> node.ready = w[1].equals("ready");
      case "plain", "replicated" -> node.replicated = w[1].equals("replicated");
      case "late", "prompt" -> node.late = w[1].equals("late");
      case "replays" -> node.replays = true;
      case "prepare" ->
          node.prepare =
              new PrepareAnswer(PrepareAnswer.State.valueOf(w[2].toUpperCase(Locale.ROOT)), w[2]);
      case "zone" -> node.zone = w[2].equals("none") ? null : new ZoneName(w[2]);
      case "unusable" -> node.unusable = true;
      case "barred" -> node.barred = true;
      case "distant" -> node.distant = true;
      case "takes-over" -> takenOver.add(node.replica);
      case "wipe" -> node.wipe(Integer.parseInt(w[2]));
      case "has" -> {
        for (int i = 0; i < Integer.parseInt(w[2]); i++) {
          node.log.add(-i - 1);
        }
      }
      default -> throw new IllegalArgumentException("unknown: " + w[1]);
    }
  }

  ModelDatabase master() {
    return nodes.values().stream().filter(node -> node.promoted != null).findAny().orElse(null);
  }

  private void write(int count) {
    ModelDatabase master = master();
    for (int i = 0; master != null && i < count; i++) {
      master.log.add(++records);
      master.raiseMark();
    }
    replicate();
  }

  private void replicate() {
    nodes.values().forEach(node -> node.receive(speed));
    ModelDatabase master = master();
    while (master != null && settled < master.log.size() && isAcknowledged(master, settled)) {
      if (checksZones) {
        assertThat(zonesWith(master.log.get(settled)))
            .as("zones with an acknowledged write")
            .isGreaterThan(1);
      }
      acknowledged.add(master.log.get(settled++));
    }
  }

  private long zonesWith(Integer write) {
    return nodes.values().stream()
        .filter(node -> node.log.contains(write))
        .map(node -> node.zone)
        .distinct()
        .count();
  }

  /** Without a sync script the client waits for any standbys, as with Redis's WAIT. */
  private boolean isAcknowledged(ModelDatabase master, int index) {
    long copies =
        nodes.values().stream()
            .filter(node -> node.isFollowing(master) && !node.cut && node.log.size() > index)
            .filter(node ->
                !policy.hasSyncScript() || master.enforced.standbys().contains(node.replica))
            .count();
    return copies >= (policy.hasSyncScript() ? master.enforced.count() : policy.syncReplicas());
  }

  private void step() {
    millis += STEP_MILLIS;
    commitLog();
    term = term.pulsed(millis, now(), settings.timing().electorWait());
    ModelDatabase master = master();
    if (master != null && millis - renewed > LEASE_MILLIS) {
      master.detach();
    }
    nodes.values().stream().filter(node -> !node.down && !node.unheard).forEach(this::act);
    replicate();
    Decision decision = scheduler.decide(situation(), pending);
    assertThat(scheduler.missedByLastDecision()).as("missed at %d ms", millis).isEmpty();
    term = term.decided(decision);
    decision.reasons().forEach(this::say);
    decision.changes().forEach(this::propose);
    if (running != null && !pending.blocks(DB)) {
      stepOperation();
    }
  }

  private void act(ModelDatabase node) {
    GroupState state = group();
    Held held = null;
    if (state.holder() == null) {
      node.answer(state.epoch());
    } else if (state.isHeldBy(node.replica.id())) {
      held = node.deaf && node.promoted == null ? null : hold(node, state);
    } else if (state.replicas() != null
        && node.replicated
        && state.replicas().mayFollow(state.epoch(), node.replica, policy.hasSyncScript())) {
      node.follow(state.replicas(), nodes.get(state.replicas().master().name().text()));
    }
    report(node, held);
    Preparation move = term.preparation(DB);
    if (move != null && move.asked(now()).contains(node.replica.id())) {
      term =
          term.prepared(
              node.replica.id(), new Message.PrepareReply(DB, move.attempt(), node.prepare));
    }
  }

  private Held hold(ModelDatabase node, GroupState state) {
    ReplicaSet set = state.replicas();
    boolean fresh = !taken.equals(state.epoch());
    taken = state.epoch();
    renewed = millis;
    term = term.renewed(DB, now()).confirmed(DB, false, now());
    if (node.replays && state.recall() == null) {
      node.beginReplay(set);
      return new Held(
          state.epoch(), settings.timing(), Held.Phase.PROMOTING, Held.Continuity.STEADY);
    }
    if (fresh && set != null && node.position().reaches(set.start())) {
      if (lossAccepted) {
        acknowledged.retainAll(node.log);
      }
      assertThat(new TreeSet<>(node.log).containsAll(acknowledged))
          .as("%s, promoted at %d ms, has every acknowledged write", node.replica, millis)
          .isTrue();
      promotions++;
      node.promote(set);
      settled = node.log.size();
    }
    if (state.recall() != null || (set != null && node.promoted == null)) {
      node.detach();
      if (!pending.blocks(DB)) {
        propose(
            new Change.Released(
                DB, state.epoch(), state.holder().incarnation(), new Proof.Demoted(), 0));
      }
    } else if (set != null && !node.slow) {
      node.sync(set.sync());
    }
    return new Held(state.epoch(), settings.timing(), Held.Phase.PROMOTED, Held.Continuity.STEADY);
  }

  private void report(ModelDatabase node, Held held) {
    ReplicaSet set = group().replicas();
    if (node.promoted != null) {
      reported = node.log.size();
    } else if (set != null && set.master().equals(node.replica)) {
      reported =
          Math.min(reported, node.log.size()); // this report replaces the one with its position
    }
    String name = node.replica.name().text();
    Duration uptime = Duration.ofSeconds('z' - name.charAt(0)).plusMillis(millis);
    Card card =
        new Card(
                Cast.run(name),
                node.replica.name(),
                true,
                true,
                0,
                "1",
                uptime,
                Subject.machine(name),
                HighWater.NONE,
                FeatureLevel.INITIAL)
            .inZone(node.zone)
            .withDistant(node.distant);
    UUID member = Cast.node(name).uuid();
    Seat seat = new Seat(member, takenOver.contains(node.replica) ? member : Subject.STORE, true);
    Claim claim = new Claim.Following(settings.self());
    Heartbeat beat =
        new Heartbeat(card, claim, null, List.of(), Duration.ZERO, List.of(), millis, millis, seat);
    NodeState state =
        held != null ? NodeState.MASTER : node.ready ? NodeState.SLAVE : NodeState.LIVE;
    GroupReport group =
        new GroupReport(
                DB,
                state,
                taken,
                Epoch.NONE,
                held,
                node.ready,
                false,
                false,
                false,
                null,
                List.of(),
                List.of(),
                node.unusable
                    ? List.of(
                        ServiceProblem.of(Finding.of("DISK_FULL", Severity.CRITICAL, "full", ""))
                            .withoutClients())
                    : List.of())
            .with(node.report(policy))
            .withPrepareTimeout(Duration.ofSeconds(node.prepare == null ? 0 : 3));
    Report report = new Report(millis, List.of(group), new Safeguards(true, null, false));
    heard = heard.heartbeat(beat, now()).report(Cast.node(name), report, now());
  }

  private void propose(Change change) {
    pending.add(change);
    log.add(change);
  }

  private void commitLog() {
    log.forEach(this::commit);
    log.clear();
    pending = new PendingChanges();
  }

  private void commit(Change change) {
    agreed = agreed.replay(change);
    term = term.replay(change, now());
  }

  /** What the old leader had proposed is lost. */
  private void changeLeader() {
    log.clear();
    pending = new PendingChanges();
    scheduler = new GroupScheduler();
    if (running != null) {
      running.changeLeader();
    }
    term = Leadership.begin(agreed, now(), now(), now());
  }

  private void rollBack() {
    Epoch floor = ((Backing.Store) settings.backing()).guard().floor();
    settings = settings(RestoreGuard.above(floor.max(group().epoch()), millis).waited());
    agreed = RestoreRules.restarted(snapshot, false, millis);
    changeLeader();
  }

  private void restore() {
    GroupState fresh = GroupState.FRESH;
    GroupState restored =
        new GroupState(
            Epoch.NONE,
            null,
            null,
            false,
            null,
            fresh.hold(),
            false,
            List.of(),
            false,
            new TreeSet<>(),
            group().replicas(),
            false);
    agreed =
        new Agreed(
            1,
            false,
            new TreeMap<>(Map.of(DB, restored)),
            new TreeMap<>(),
            new TreeSet<>(),
            agreed.spec());
    changeLeader();
  }

  private void say(ElectorReason reason) {
    if (reason instanceof ElectorReason.LossAccepted) {
      lossAccepted = true;
    } else if (reason instanceof ElectorReason.Released) {
      lossAccepted = false;
    } else if (reason instanceof ElectorReason.ReplicaGranted granted) {
      ModelDatabase next = nodes.get(granted.set().master().name().text());
      if (granted.lag() != null) {
        assertThat(granted.lag()).isBetween((long) reported - next.log.size(), largestLimit);
        acknowledged.retainAll(next.log);
      }
      reported = next.log.size();
    }
    String text = English.of(reason, Cast::letter).replaceAll("^db: |epoch \\d+ ", "");
    boolean waits = reason instanceof ElectorReason.Waiting;
    boolean startUp =
        reason instanceof ElectorReason.Waiting w && w.obstacle() instanceof Obstacle.LeaseBefore;
    if (!startUp && !text.equals(waiting)) {
      note(text);
    }
    waiting = waits ? text : "";
  }

  private void show() {
    ModelDatabase master = master();
    said.add(
        "master "
            + (master == null ? "none" : master.replica)
            + ", "
            + acknowledged.size()
            + " writes acknowledged");
    risks().forEach(risk -> said.add(risk.toString()));
  }

  List<Risk> risks() {
    GroupReplicas replicas = GroupReplicas.of(DB, situation());
    return replicas == null ? List.of() : replicas.risks();
  }

  GroupState group() {
    return agreed.group(DB);
  }

  Situation situation() {
    return new Situation(settings, agreed, heard, term, true, now(), millis);
  }

  private Moment now() {
    return Moment.ofMillis(millis);
  }
}
