package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Wish;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.RankingCheck;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.English;
import dev.koi.core.recovery.Recovery;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Node a leads a store with several groups; the runners are played. A step takes 20 ms, and commits
 * what the step before proposed. After each step the scheduler is compared with a full scan.
 * Profile fast (W 720 ms); a first grant waits 500 ms for better nodes; failures are remembered for
 * 3 s.
 *
 * <pre>
 *   nodes a b c          the runners; an earlier one has been up longer
 *   runners d e          these are no electors; a new one has none of the groups that are declared by now
 *   group db [KEY=V]...  declares or changes it, and every node has it: runners=a,b prefer=b,a failback=MS
 *                        resources=x,y profile=normal class=fence type=package origin=command
 *   has db               every node reports a group that is not declared
 *   remove db | move db b | demote db | run db b | stop db b | drain b | undrain b
 *   maintenance db|b on|off [MS]   of a group, or of a node (one letter); MS: when it ends
 *   b silent|heard|late|punctual|losing-leader|following
 *   b db ready|unready|failed|deaf|stuck|stray|tame    deaf: takes no grant; stuck: does not release
 *   b db resumed|steady  whether it has just come out of a suspension
 *   apart db web         the runners report whether they hold the other of these groups
 *   b remembers EPOCH    b has recorded an epoch from before this store
 *   restored             the state is as after `koi restore` on a, which begins to lead
 *   elected              a begins to lead again, and has not heard the silent nodes
 *   b db vip             a service of db on b has the address ip1, or no longer has
 *   b db check dns pending|passing|suspect|failing   a ranking check with an interval of 200 ms
 *   long MS              from now on a step takes so long
 *   hold db | commit db  the log keeps the group's changes pending, or goes on
 *   show | why db | +MS | date MS (sets the leader's wall clock so far ahead)
 * </pre>
 */
final class GroupCluster {

  /** One group on one node. */
  private static final class Worker {
    boolean ready = true;
    boolean deaf;
    boolean stuck;
    Held.Continuity continuity = Held.Continuity.STEADY;
    boolean stray;
    boolean vip;
    List<ServiceProblem> problems = List.of();
    final SortedMap<ServiceName, ServiceReport> checks = new TreeMap<>();
    Held held;
    Moment failed;
  }

  private static final class Node {
    final SortedMap<GroupName, Worker> workers = new TreeMap<>();
    boolean silent;
    boolean late;
    boolean unsteady;
    boolean elector = true;
    HighWater recorded = HighWater.NONE;
  }

  final PendingChanges pending = new PendingChanges();
  GroupScheduler scheduler = new GroupScheduler();
  Agreed agreed = Agreed.EMPTY.replay(new Change.LevelRaised(FeatureLevel.GROUPS));

  /** The changes of each decision that had any. */
  final List<List<Change>> turns = new ArrayList<>();

  private final ElectorSettings settings =
      new ElectorSettings(
          Cast.node("a"),
          new Backing.Store(Subject.STORE, RestoreGuard.NONE, List.of()),
          Duration.ofMillis(40),
          Profile.FAST.lease(),
          Duration.ofMillis(500),
          Duration.ZERO,
          Duration.ZERO,
          Duration.ofSeconds(3));
  private final SortedMap<String, Node> nodes = new TreeMap<>();
  private final List<Change> log = new ArrayList<>();
  private final Set<GroupName> heldBack = new TreeSet<>();
  private final Map<GroupName, Class<?>> waits = new TreeMap<>();
  private final Map<GroupName, GroupName> apart = new TreeMap<>();
  private final List<String> said = new ArrayList<>();
  private final MaintenanceTimers timers = new MaintenanceTimers();
  private long stepMillis = 20;
  private long dateOffset;
  private Heard heard = Heard.NOBODY;
  private long millis;
  private Leadership term = Leadership.begin(agreed, now(), now(), now());

  /** Plays lines of a transcript. */
  GroupCluster run(String... lines) {
    Arrays.stream(lines).forEach(line -> play(line.split(" ", -1)));
    return this;
  }

  List<String> play(String[] w) {
    said.clear();
    switch (w[0]) {
      case "nodes" -> Arrays.stream(w).skip(1).forEach(name -> nodes.put(name, new Node()));
      case "runners" ->
          Arrays.stream(w)
              .skip(1)
              .forEach(name -> nodes.computeIfAbsent(name, _ -> new Node()).elector = false);
      case "group" -> commit(new Change.GroupDeclared(has(w[1]), spec(w)));
      case "has" -> has(w[1]);
      case "apart" -> {
        apart.put(group(w[1]), group(w[2]));
        apart.put(group(w[2]), group(w[1]));
      }
      case "remove" ->
          commit(
              new Change.GroupDeclared(
                  group(w[1]), agreed.spec().groups().get(group(w[1])).asRemoved()));
      case "move" -> commit(new Change.Steered(group(w[1]), false, Cast.node(w[2])));
      case "demote" -> commit(new Change.Steered(group(w[1]), true, null));
      case "run", "stop" ->
          commit(
              new Change.GroupWished(
                  group(w[1]), Cast.node(w[2]), new Wish(w[0].equals("stop"), 0)));
      case "drain", "undrain" -> commit(new Change.Drained(Cast.node(w[1]), w[0].equals("drain")));
      case "maintenance" -> {
        long until = w.length > 3 ? Long.parseLong(w[3]) : ClusterSpec.NO_END;
        boolean on = w[2].equals("on");
        commit(
            w[1].length() == 1
                ? new Change.NodeMaintained(Cast.node(w[1]), on, until)
                : new Change.GroupMaintained(group(w[1]), on, until));
      }
      case "elected" -> elect();
      case "restored" -> {
        nodes.get("a").recorded = Recovery.origin(agreed);
        agreed = Recovery.vacated(agreed);
        elect();
      }
      case "long" -> stepMillis = Long.parseLong(w[1]);
      case "date" -> dateOffset = Long.parseLong(w[1]);
      case "hold" -> heldBack.add(group(w[1]));
      case "commit" -> heldBack.remove(group(w[1]));
      case "show" -> Elector.groups(situation()).forEach(this::show);
      case "why" -> why(group(w[1]));
      default -> {
        if (w[0].startsWith("+")) {
          for (long end = millis + Long.parseLong(w[0]); millis < end; ) {
            step();
          }
        } else if (w[1].equals("remembers")) {
          nodes.get(w[0]).recorded = new HighWater(new Epoch(Long.parseLong(w[2])), Duration.ZERO);
        } else {
          direct(nodes.get(w[0]), w);
        }
      }
    }
    return List.copyOf(said);
  }

  private void elect() {
    heard = Heard.NOBODY;
    scheduler = new GroupScheduler();
    term = Leadership.begin(agreed, now(), now(), now());
  }

  private GroupName has(String name) {
    nodes.values().forEach(node -> node.workers.putIfAbsent(group(name), new Worker()));
    return group(name);
  }

  private static GroupSpec spec(String[] words) {
    Map<String, String> keys = new TreeMap<>();
    Arrays.stream(words)
        .skip(2)
        .map(w -> w.split("=", 2))
        .forEach(pair -> keys.put(pair[0], pair[1]));
    Timing timing = (keys.containsKey("profile") ? Profile.NORMAL : Profile.FAST).lease();
    GroupClass kind = GroupClass.named(keys.getOrDefault("class", "graceful")).orElseThrow();
    return new GroupSpec(
        keys.containsKey("type") ? GroupSpec.Type.PACKAGE : GroupSpec.Type.SCRIPT,
        keys.containsKey("origin") ? GroupSpec.Origin.COMMAND : GroupSpec.Origin.FILE,
        timing.as(kind, new Watchdog(Duration.ofSeconds(1))),
        list(keys.get("runners")).stream().map(NodeName::new).toList(),
        list(keys.get("prefer")).stream().map(NodeName::new).toList(),
        keys.containsKey("failback")
            ? Duration.ofMillis(Long.parseLong(keys.get("failback")))
            : null,
        new TreeSet<>(list(keys.get("resources"))),
        false);
  }

  private static List<String> list(String text) {
    return text == null ? List.of() : List.of(text.split(",", -1));
  }

  private void direct(Node node, String[] w) {
    Worker worker = w.length > 2 ? node.workers.get(group(w[1])) : null;
    String how = w[w.length - 1];
    switch (how) {
      case "silent", "heard" -> node.silent = how.equals("silent");
      case "late", "punctual" -> node.late = how.equals("late");
      case "losing-leader", "following" -> node.unsteady = how.equals("losing-leader");
      case "ready", "unready" -> worker.ready = how.equals("ready");
      case "stray", "tame" -> worker.stray = how.equals("stray");
      case "vip" -> worker.vip = !worker.vip;
      case "pending", "passing", "suspect", "failing" -> {
        var result = RankingCheck.Result.valueOf(how.toUpperCase(Locale.ROOT));
        var service =
            new ServiceReport(new ServiceName(w[3]), ServiceState.STARTED, null, false, null);
        worker.checks.put(
            service.name(), service.with(new RankingCheck(result, Duration.ofMillis(200))));
      }
      case "serving" ->
          worker.checks.put(
              new ServiceName(w[2]),
              new ServiceReport(new ServiceName(w[2]), ServiceState.PROMOTED, null, false, null));
      case "waiting" -> {
        var service =
            new ServiceReport(new ServiceName(w[2]), ServiceState.STARTED, null, false, null);
        worker.checks.put(service.name(), service);
        var waits = ProblemKind.SERVICE_WAITING.of("it waits", "wait").ofService(service.name());
        worker.problems = List.of(ServiceProblem.of(waits));
      }
      case "failed" -> worker.failed = now();
      case "deaf" -> worker.deaf = !worker.deaf;
      case "resumed" -> worker.continuity = Held.Continuity.RESUMED;
      case "steady" -> worker.continuity = Held.Continuity.STEADY;
      case "stuck" -> worker.stuck = !worker.stuck;
      default -> throw new IllegalArgumentException("unknown: " + how);
    }
  }

  private void step() {
    millis += stepMillis;
    for (Change change : List.copyOf(log)) {
      GroupName group = PendingChanges.groupOf(change);
      if (group == null || !heldBack.contains(group)) {
        log.remove(change);
        pending.remove(change);
        commitUnlessLate(change);
      }
    }
    term = term.pulsed(millis, now(), scheduler.longestWait(settings.timing().electorWait()));
    nodes.forEach(this::act);
    for (MaintenanceTimers.Expiry expiry : timers.expired(situation())) {
      if (!pending.blocks(expiry.change())) {
        said.add(stamped(English.of(expiry.reason(), Cast::letter)));
        propose(expiry.change());
      }
    }
    Decision decision = scheduler.decide(situation(), pending);
    assertThat(scheduler.missedByLastDecision()).as("missed at %d ms", millis).isEmpty();
    term = term.decided(decision);
    decision.reasons().forEach(this::say);
    decision.changes().forEach(this::propose);
    if (!decision.changes().isEmpty()) {
      turns.add(decision.changes());
    }
  }

  private void act(String name, Node node) {
    if (node.silent) {
      return;
    }
    node.recorded = node.recorded.max(HighWater.of(agreed));
    List<GroupReport> reports = new ArrayList<>();
    node.workers.forEach((group, worker) -> reports.add(act(name, group, worker)));
    Duration uptime = Duration.ofSeconds('z' - name.charAt(0)).plusMillis(millis);
    Card card =
        new Card(
            Cast.run(name),
            new NodeName(name),
            node.elector,
            true,
            0,
            "1",
            uptime,
            Subject.machine(name),
            node.recorded,
            FeatureLevel.INITIAL);
    Claim claim =
        name.equals("a") ? new Claim.Leading(3, true, 1) : new Claim.Following(Cast.node("a"));
    Seat seat = node.elector ? new Seat(Cast.node(name).uuid(), Subject.STORE, true) : null;
    Heartbeat beat =
        new Heartbeat(card, claim, null, List.of(), Duration.ZERO, List.of(), millis, millis, seat);
    Report report =
        new Report(
            millis,
            reports,
            new Safeguards(true, null, node.late),
            new NodeHealth(List.of(), List.of(), node.unsteady));
    heard = heard.heartbeat(beat, now()).report(Cast.node(name), report, now());
  }

  /** The runner takes, renews or releases the group. */
  private GroupReport act(String name, GroupName group, Worker worker) {
    GroupState state = agreed.group(group);
    Holder holder = state.holder();
    worker.held = null;
    if (state.isHeldBy(Cast.node(name)) && !worker.deaf) {
      worker.held =
          new Held(state.epoch(), holder.timing(), Held.Phase.PROMOTED, worker.continuity);
      term = term.renewed(group, now()).confirmed(group, false, now());
      if (state.recall() != null && !worker.stuck && !pending.blocks(group)) {
        propose(
            new Change.Released(
                group, state.epoch(), holder.incarnation(), new Proof.Demoted(), 0));
      }
    }
    return new GroupReport(
            group,
            worker.held != null
                ? NodeState.MASTER
                : worker.ready ? NodeState.SLAVE : NodeState.LIVE,
            Epoch.NONE,
            Epoch.NONE,
            worker.held,
            worker.ready,
            agreed.maintenance(group, Cast.node(name)),
            worker.stray,
            false,
            worker.failed == null ? null : now().since(worker.failed),
            List.copyOf(worker.checks.values()),
            List.of(),
            worker.problems)
        .withResources(worker.vip ? List.of("ip1") : List.of())
        .withHoldsApart(
            apart.containsKey(group) && agreed.group(apart.get(group)).isHeldBy(Cast.node(name)));
  }

  void propose(Change change) {
    pending.add(change);
    log.add(change);
  }

  /** Orders are committed at once here, so one may overtake a proposal. */
  private void commitUnlessLate(Change change) {
    try {
      commit(change);
    } catch (Agreed.Misfit misfit) {
      said.add("refused: " + misfit.getMessage());
    }
  }

  void commit(Change change) {
    agreed = agreed.replay(change);
    term = term.replay(change, now());
  }

  private void say(ElectorReason reason) {
    Class<?> obstacle = reason instanceof ElectorReason.Waiting w ? w.obstacle().getClass() : null;
    Class<?> before = waits.put(reason.group(), obstacle);
    if (obstacle == null || !obstacle.equals(before)) {
      String text =
          English.of(reason, Cast::letter)
              .replaceAll("epoch \\d+", "epoch " + counter(reason.group()));
      said.add(stamped(text));
    }
  }

  private String stamped(String text) {
    return String.format(Locale.ROOT, "%.2f %s", millis / 1000.0, text);
  }

  /** The epoch without its generation: the next one while the group is vacant. */
  private long counter(GroupName group) {
    GroupState state = agreed.group(group);
    return (state.epoch().number() & 0xffff_ffffL) + (state.holder() == null ? 1 : 0);
  }

  private void show(GroupName group) {
    Holder holder = agreed.group(group).holder();
    said.add(
        holder == null
            ? group + ": nobody"
            : group
                + ": "
                + holder.name()
                + ", "
                + holder.timing().kind().word()
                + ", W "
                + holder.timing().electorWait().toMillis()
                + " ms, "
                + holder.scope());
  }

  private void why(GroupName group) {
    ElectorReason.Obstacle obstacle = Elector.obstacle(situation(), group);
    said.add(obstacle == null ? "no obstacle" : English.of(obstacle, Cast::letter));
    Candidates candidates = new Candidates(situation());
    for (String name : nodes.keySet()) {
      var fitness = candidates.fitness(heard.peer(Cast.node(name)), group);
      said.add(name + ": " + English.of(fitness, name, group.text()));
    }
  }

  Situation situation() {
    return new Situation(settings, agreed, heard, term, true, now(), millis + dateOffset);
  }

  Moment now() {
    return Moment.ofMillis(millis);
  }

  private static GroupName group(String name) {
    return new GroupName(name);
  }
}
