package dev.koi.core.rollout;

import static java.util.stream.Collectors.joining;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Wish;
import dev.koi.core.drill.ProbeVotes;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.Decision;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.ElectorSettings;
import dev.koi.core.elector.Leadership;
import dev.koi.core.elector.Situation;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.rollout.PlayedNode.Condition;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The real scheduler and the real elector on node a; the nodes are played. A turn takes 50 ms and a
 * node's step 100 ms. A node must be healthy for 200 ms, and may be unhealthy for 1 s.
 *
 * <pre>
 *   nodes a b c [d:witness] [e:runner]   a new cluster; its group db is granted to a
 *   group G [runners=a,b] [prefer=a] [failback=MS]   declares or changes a group
 *   plan a,b G KIND[:SCOPE]...           what these nodes have to do with the service web
 *   settings a,b groups|in_place|restart
 *   begin roll_out|take_back|catch_up [in-place] [may-interrupt] [ready=MS] [order=VERB [node=b]] [hand-back]
 *   preview [in-place] [remove=G] [resource=G]       the last two change a group's settings
 *   begin ... watch=MS                   db has a new image
 *   begin|preview ... attended           a person answers the questions
 *   b G CONDITION | b G then CONDITION   see {@link Condition}; then: after its next step
 *   b FLAG | b not FLAG                  see {@link PlayedNode#flags}
 *   b fails | b refuses | b ahead        a step failed; its plan has an error; it has revision 9
 *   b restarts                           its daemon does
 *   move G b | demote G | stop G b | drain b | maintenance all|G|b on|off     a user's orders
 *   elected [stored]                     a new leader continues; with the faults as of begin
 *   finalize | drill ... | part ...      raises the level for drills; see {@link PlayedDrill}
 *   runs b,c | level N                   these nodes run the unit of web, which db is to get
 *   runs b for-good                      a failure of that change is not taken back
 *   failed                               it fails; then the cautions of the plans that follow it
 *   probed G                             what the votes of failing probes lead to
 *   steps | proofs | health G | +MS
 * </pre>
 *
 * The end of a roll-out clears the plans, and stops the clock.
 */
final class RolloutCluster {

  private static final long TURN = 50;
  private static final UUID STORE = new UUID(0, 13);
  private static final ElectorSettings SETTINGS =
      new ElectorSettings(
          Cast.node("a"),
          new Backing.Store(STORE, RestoreGuard.NONE, List.of()),
          Duration.ofMillis(40),
          Profile.FAST.lease(),
          Duration.ZERO,
          Duration.ZERO,
          Duration.ZERO,
          Duration.ofSeconds(3));

  private final Map<String, PlayedNode> nodes = new TreeMap<>();
  private final List<String> said = new ArrayList<>();
  private Agreed agreed;
  private Heard heard;
  private Leadership term;
  private Holds holds;
  private Target target;
  private List<PriorFault> faults;
  private RolloutScheduler scheduler;
  private PlayedDrill drill;
  private UnitTakeover takeover;
  private boolean running;
  private long millis;
  private long began;

  List<String> play(String[] w) {
    said.clear();
    switch (w[0]) {
      case "nodes" -> found(w);
      case "group" -> declare(w);
      case "plan" -> some(w[1]).forEach(node -> plan(node, w));
      case "settings" -> some(w[1]).forEach(node -> settings(node, w[2]));
      case "begin" -> begin(value(Target.Mode.class, w[1]), w);
      case "elected" -> scheduler = new RolloutScheduler(target, w.length > 1 ? faults : null);
      case "preview" -> preview(w);
      case "steps" -> steps().forEach(s -> said.add(s.state().word() + " " + words(s)));
      case "finalize" -> commit(new Change.LevelRaised(FeatureLevel.DRILLS));
      case "level" -> commit(new Change.LevelRaised(Integer.parseInt(w[1])));
      case "runs" -> takeOver(some(w[1]).toList(), !List.of(w).contains("for-good"));
      case "failed" -> failForGood();
      case "drill" -> beginDrill(w);
      case "part" -> drill.direct(w);
      case "proofs" -> said.addAll(PlayedDrill.proofs(target.operation(), heard));
      case "health" -> health(new GroupName(w[1]));
      case "probed" -> probed(new GroupName(w[1]));
      case "move" -> commit(new Change.Steered(new GroupName(w[1]), false, Cast.node(w[2])));
      case "demote" -> commit(new Change.Steered(new GroupName(w[1]), true, null));
      case "stop" ->
          commit(new Change.GroupWished(new GroupName(w[1]), Cast.node(w[2]), new Wish(true, 0)));
      case "drain" -> commit(new Change.Drained(Cast.node(w[1]), true));
      case "maintenance" -> commit(maintenance(w[1], w[2].equals("on")));
      default -> {
        if (w[0].startsWith("+")) {
          pass(Long.parseLong(w[0]));
        } else {
          some(w[0]).forEach(node -> direct(node, w));
        }
      }
    }
    return List.copyOf(said);
  }

  private void found(String[] w) {
    nodes.clear();
    for (String word : Arrays.asList(w).subList(1, w.length)) {
      PlayedNode node = new PlayedNode(word.substring(0, 1));
      node.elector = !word.endsWith(":runner");
      node.runner = !word.endsWith(":witness");
      nodes.put(node.name, node);
    }
    millis = 0;
    running = false;
    target = null;
    takeover = null;
    drill = new PlayedDrill();
    holds = Holds.NONE;
    heard = Heard.NOBODY;
    agreed = Agreed.EMPTY.replay(new Change.LevelRaised(FeatureLevel.DEFINITION));
    term = Leadership.begin(agreed, now(), now(), now());
    millis = 1_000;
    declare(new String[] {"group", "db"});
  }

  private void declare(String[] w) {
    GroupName group = new GroupName(w[1]);
    String failback = option(w, "failback");
    commit(
        new Change.GroupDeclared(
            group,
            new GroupSpec(
                GroupSpec.Type.SCRIPT,
                GroupSpec.Origin.FILE,
                Profile.FAST.lease(),
                names(option(w, "runners")),
                names(option(w, "prefer")),
                failback == null ? null : Duration.ofMillis(Long.parseLong(failback)),
                new TreeSet<>(),
                false)));
    nodes.values().stream()
        .filter(node -> node.runner)
        .forEach(node -> node.conditions.putIfAbsent(group, Condition.HEALTHY));
    pass(2 * TURN);
    said.clear();
    said.add(group + " is on " + Cast.letter(agreed.group(group).holder().node()));
  }

  private static void plan(PlayedNode node, String[] w) {
    List<ServiceChange> services = new ArrayList<>();
    for (String word : Arrays.asList(w).subList(3, w.length)) {
      String[] parts = (word + ":service").split(":", -1);
      services.add(
          new ServiceChange(
              PlayedNode.WEB,
              value(ServiceChange.Kind.class, parts[0]),
              value(ServiceChange.Scope.class, parts[1])));
    }
    GroupChange change = new GroupChange(new GroupName(w[2]), services);
    NodePlan was = node.plan;
    List<GroupChange> groups = Stream.concat(was.groups().stream(), Stream.of(change)).toList();
    node.plan =
        new NodePlan(
            0,
            was.settings(),
            was.keys(),
            groups,
            List.of(),
            List.of(),
            List.of(),
            null,
            List.of(),
            List.of());
  }

  private static void settings(PlayedNode node, String word) {
    NodePlan.Reload reload = value(NodePlan.Reload.class, word);
    List<String> keys = reload == NodePlan.Reload.GROUPS ? List.of() : List.of("k1", "k2");
    node.plan =
        new NodePlan(
            0,
            reload,
            keys,
            node.plan.groups(),
            List.of(),
            List.of(),
            List.of(),
            null,
            List.of(),
            List.of());
  }

  private static Change maintenance(String what, boolean on) {
    if (what.equals("all")) {
      return new Change.Maintained(on);
    }
    return what.length() == 1
        ? new Change.NodeMaintained(Cast.node(what), on, ClusterSpec.NO_END)
        : new Change.GroupMaintained(new GroupName(what), on, ClusterSpec.NO_END);
  }

  private void direct(PlayedNode node, String[] w) {
    if (w[1].equals("not")) {
      node.flags.remove(w[2]);
    } else if (w.length > 2) {
      (w[2].equals("then") ? node.next : node.conditions)
          .put(new GroupName(w[1]), value(Condition.class, w[w.length - 1]));
    } else {
      switch (w[1]) {
        case "fails" -> node.failure = "No space left on device";
        case "restarts" -> node.start++;
        case "refuses" -> node.plan = NodePlan.refused(0, "no such user");
        case "ahead" -> node.plan = NodePlan.of(9, node.plan.groups());
        case "silent" -> {
          node.flags.add(w[1]);
          heard = heard.silenced(Cast.node(node.name), now(), SETTINGS.patience());
        }
        case "planning",
            "stale",
            "stuck",
            "forgetful",
            "blocks",
            "suspended",
            "resumed",
            "votes",
            "digests" ->
            node.flags.add(w[1]);
        default -> throw new IllegalArgumentException(w[1]);
      }
    }
  }

  private static Target target(Target.Mode mode, String[] w) {
    String ready = option(w, "ready");
    RolloutOptions options =
        RolloutOptions.of(
                List.of(w).contains("in-place"),
                List.of(w).contains("may-interrupt"),
                200,
                ready == null ? 1_000 : Long.parseLong(ready))
            .withPerson(List.of(w).contains("attended"));
    String watch = option(w, "watch");
    if (watch != null) {
      options = options.watching(new RolloutOptions.Watch(List.of(Cast.DB), Long.parseLong(watch)));
    }
    long token = mode == Target.Mode.ROLL_OUT ? 7 : mode == Target.Mode.TAKE_BACK ? -7 : 0;
    if (List.of(w).contains("hand-back")) {
      return Target.of(
          token,
          Operation.of(Operation.Verb.HAND_BACK, PlayedNode.WEB, Cast.DB, new NodeName("a")),
          options);
    }
    String order = option(w, "order");
    String node = option(w, "node");
    if (order != null) {
      return Target.of(
          token,
          Operation.of(
              value(Operation.Verb.class, order),
              PlayedNode.WEB,
              null,
              node == null ? null : new NodeName(node)),
          options);
    }
    return Target.of(mode, token, Revision.NONE, 0, options);
  }

  private void begin(Target.Mode mode, String[] w) {
    target = target(mode, w);
    target = target.with(target.options().takingOver(takeover));
    scheduler = new RolloutScheduler(target);
    running = true;
    began = millis;
    faults = PriorFault.observe(situation());
  }

  private void takeOver(List<PlayedNode> runners, boolean restores) {
    pass(TURN);
    Map<NodeId, NodePlan> plans = new TreeMap<>();
    for (PlayedNode node : nodes.values()) {
      if (node.flags.contains("silent")) {
        continue;
      }
      var unit =
          new RunningUnit(
              Cast.DB, PlayedNode.WEB, new NodeName(node.name), List.of("web.service"), true);
      plans.put(
          Cast.node(node.name),
          new NodePlan(
              0,
              NodePlan.Reload.NONE,
              List.of(),
              node.plan.groups(),
              List.of(),
              List.of(),
              List.of(),
              null,
              runners.contains(node) ? List.of(unit) : List.of(),
              List.of()));
    }
    TakeoverPlan plan = new TakeoverPlan(situation(), plans);
    said.addAll(plan.cautions(RolloutOptions.DEFAULT, List.of(), restores));
    takeover = plan.toStore();
  }

  private void failForGood() {
    var start =
        new Rollout.Start(7, RolloutOptions.DEFAULT.takingOver(takeover), 1, null, null, null);
    var revision = new Revision(1, 1, "b", 1, 1, null, null, "", null);
    DefinitionLog log = DefinitionLog.EMPTY.begin(revision, start, false).failed("db failed");
    said.add(log.rollout().failure());
    Map<NodeId, NodePlan> plans = new TreeMap<>();
    progress().forEach((id, progress) -> plans.put(id, progress.plan()));
    said.addAll(new TakeoverPlan(situation(), plans).rollbackCautions(log));
  }

  private void beginDrill(String[] w) {
    pass(TURN);
    switch (PlayedDrill.resolve(w, situation())) {
      case ReplicaOperations.Refused(String why) -> said.add("refused: " + why);
      case ReplicaOperations.Accepted(Operation operation) -> {
        DrillSteps.interruptions(situation(), operation)
            .forEach(text -> said.add("needs consent: " + text));
        begin(Target.Mode.ROLL_OUT, w);
        store(operation);
      }
    }
  }

  private void store(Operation operation) {
    target = Target.of(target.token(), operation, target.options());
    scheduler = new RolloutScheduler(target);
  }

  private boolean drills() {
    return target != null && target.drill() != null;
  }

  private List<RolloutStep> steps() {
    return drills() ? DrillSteps.of(target.operation()) : scheduler.steps();
  }

  private void preview(String[] w) {
    nodes.values().forEach(this::hear);
    Map<NodeId, NodePlan> plans = new TreeMap<>();
    progress().forEach((id, progress) -> plans.put(id, progress.plan()));
    List<Change.GroupDeclared> declarations = new ArrayList<>();
    for (String key : List.of("remove", "resource")) {
      if (option(w, key) != null) {
        GroupName group = new GroupName(option(w, key));
        GroupSpec was = agreed.spec().group(group);
        GroupSpec scoped =
            new GroupSpec(
                was.type(),
                was.origin(),
                was.timing(),
                was.runners(),
                was.prefer(),
                null,
                new TreeSet<>(List.of("ip1")),
                false);
        declarations.add(
            new Change.GroupDeclared(group, key.equals("remove") ? was.asRemoved() : scoped));
      }
    }
    RolloutPreview preview =
        RolloutPreview.of(situation(), target(Target.Mode.ROLL_OUT, w), plans, declarations);
    preview.steps().forEach(step -> said.add(words(step)));
    preview.interruptions().forEach(text -> said.add("needs consent: " + text));
    preview.cautions().forEach(text -> said.add("caution: " + text));
    if (preview.obstacle() != null) {
      said.add("refused: " + preview.obstacle().words());
    }
  }

  private void health(GroupName group) {
    millis++;
    nodes.values().forEach(this::hear);
    for (String name : nodes.keySet()) {
      GroupHealth health = GroupHealth.of(situation(), group, heard.peer(Cast.node(name)));
      said.add((name + " " + health.state() + " " + health.why()).strip());
    }
  }

  private void pass(long time) {
    boolean was = running;
    for (long end = millis + time; millis < end && running == was; ) {
      millis += TURN;
      term = term.pulsed(millis, now(), Duration.ofSeconds(1));
      for (PlayedNode node : nodes.values()) {
        node.endSteps(millis);
        hear(node);
      }
      Decision decision = Elector.decide(situation());
      term = term.decided(decision);
      decision.changes().forEach(this::commit);
      if (running) {
        scheduler.decide(situation(), holds, progress()).forEach(this::act);
      }
    }
  }

  /** The node renews or releases what it holds, and reports. */
  private void hear(PlayedNode node) {
    if (node.flags.contains("silent")) {
      return;
    }
    List<GroupReport> reports = new ArrayList<>();
    node.conditions.forEach((group, condition) -> {
      GroupState state = agreed.group(group);
      if (state.isHeldBy(Cast.node(node.name))) {
        term = term.renewed(group, now()).confirmed(group, false, now());
        boolean recalled = state.recall() != null && !node.flags.contains("stuck");
        boolean restarted = state.holder().incarnation().start() != node.start;
        if (recalled || restarted || condition == Condition.FAILED) {
          commit(
              new Change.Released(
                  group, state.epoch(), state.holder().incarnation(), new Proof.Demoted(), 0));
        }
      }
      if (condition != Condition.MISSING) {
        reports.add(node.report(group, agreed.group(group)));
      }
    });
    NodeId id = Cast.node(node.name);
    Claim claim =
        node.name.equals("a") ? new Claim.Leading(3, true, 1) : new Claim.Following(Cast.node("a"));
    Seat seat = node.elector ? new Seat(id.uuid(), STORE, true) : null;
    Heartbeat beat =
        new Heartbeat(
            node.card(millis),
            claim,
            null,
            List.of(),
            Duration.ZERO,
            List.of(),
            millis,
            millis,
            seat);
    Finding vote = ProbeVotes.finding(new GroupName("db"), new NodeName("a"), "timed out", true);
    NodeHealth health =
        node.flags.contains("votes") ? new NodeHealth(List.of(vote), List.of()) : NodeHealth.NONE;
    Report report = new Report(millis, reports, new Safeguards(true, null, false), health);
    heard = heard.heartbeat(beat, now()).report(id, report, now());
  }

  private Map<NodeId, NodeProgress> progress() {
    Map<NodeId, NodeProgress> progress = new TreeMap<>();
    nodes.values().stream()
        .filter(node -> !node.flags.contains("silent"))
        .forEach(node -> progress.put(Cast.node(node.name), node.progress()));
    if (drills()) {
      progress.replaceAll((id, each) -> each.with(drill.progress(Cast.letter(id), target.drill())));
    }
    return progress;
  }

  private void act(RolloutAction action) {
    switch (action) {
      case RolloutAction.Install(NodeId id, GroupName group, boolean onMaster) -> {
        PlayedNode node = nodes.get(Cast.letter(id));
        node.begin(group, millis + 2 * TURN);
        RolloutStep step = RolloutRecord.step(new NodeName(node.name), node.plan, group, false);
        say(words(step) + (onMaster ? "" : ", unless it is master"));
      }
      case RolloutAction.Steer(Change.Steered change) -> {
        String to = change.target() == null ? "elect" : "move to " + Cast.letter(change.target());
        String manual = change.target() == null ? "manual mode" : "manual mode, once prepared";
        say(change.group() + ": " + (change.manual() ? manual : to));
        commit(change);
      }
      case RolloutAction.Hold(Holds next) -> {
        holds = next;
        Stream<String> groups =
            next.groups().stream()
                .map(h -> h.group() + " for " + (h.node() == null ? "all" : Cast.letter(h.node())));
        Stream<String> restart =
            Stream.ofNullable(next.restart()).map(r -> "restart of " + Cast.letter(r.node()));
        say("holds " + Stream.concat(groups, restart).collect(joining(", ", "[", "]")));
      }
      case RolloutAction.Advance(Operation next) -> {
        say(PlayedDrill.words(next.drill()));
        store(next);
      }
      case RolloutAction.Fail(RolloutFailure why) when drills() -> {
        say("STOPS: " + why.words());
        store(target.operation().with(PlayedDrill.after(target.drill(), why)));
      }
      case RolloutAction.Fail(RolloutFailure why) -> end("FAILS: " + why.words());
      case RolloutAction.Finish _ ->
          end("done" + (drills() ? DrillSteps.whereabouts(situation(), target.operation()) : ""));
      case RolloutAction.ReturnUnits(UnitTakeover next, List<String> outcomes) -> {
        outcomes.forEach(this::say);
        target = target.with(target.options().takingOver(next));
        scheduler = new RolloutScheduler(target);
        nodes.forEach(
            (name, node) -> node.plan = UnitTakeover.startPlan(next.units(), new NodeName(name)));
      }
      case RolloutAction.Outdate _ -> throw new AssertionError(action);
    }
  }

  private void end(String how) {
    say(how);
    running = false;
    nodes.values().forEach(PlayedNode::forgetSteps);
  }

  private void commit(Change change) {
    agreed = agreed.replay(change);
    term = term.replay(change, now());
    if (change instanceof Change.Granted granted) {
      say(granted.group() + " is granted to " + granted.holder().name());
    }
  }

  private void say(String text) {
    said.add(String.format(Locale.ROOT, "%.2f %s", (millis - began) / 1000.0, text));
  }

  private static String words(RolloutStep step) {
    return step.node()
        + (step.group() == null ? "" : " " + step.group())
        + ": "
        + step.action()
        + (step.note() == null ? "" : " (" + step.note() + ")");
  }

  private void probed(GroupName group) {
    Peer successor = ProbeVotes.successor(situation(), group);
    said.add(successor == null ? "it stays" : "it moves to " + successor.card().name());
  }

  private Situation situation() {
    return new Situation(SETTINGS, agreed, heard, term, true, now(), millis);
  }

  private Moment now() {
    return Moment.ofMillis(millis);
  }

  private Stream<PlayedNode> some(String list) {
    return Stream.of(list.split(",", -1)).map(nodes::get);
  }

  private static List<NodeName> names(String list) {
    return list == null ? List.of() : Stream.of(list.split(",", -1)).map(NodeName::new).toList();
  }

  static String option(String[] w, String key) {
    return Stream.of(w)
        .filter(word -> word.startsWith(key + "="))
        .map(word -> word.substring(key.length() + 1))
        .findFirst()
        .orElse(null);
  }

  static <E extends Enum<E>> E value(Class<E> type, String word) {
    return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
  }
}
