package dev.koi.sim;

import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.Session;
import dev.koi.core.service.ReplicaAction;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts;
import dev.koi.sim.guard.Machine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The processes of a machine: scripts, what they leave behind, and the services that these make up. */
final class SimScripts {

  private static final String FLAT_FOLDER = "/etc/koi/services";
  private static final int SIGKILL = 9;
  private static final int SIGTERM = 15;

  private final Scene scene;
  private final int node;
  private final String name;
  private final Chance chance;
  private final Habits habits;
  private final Installation installation;

  /** The launches of promote that add the address: decided when the daemon asks for them. */
  private final Set<Long> addingAddress = new HashSet<>();

  private final List<SimService> services = new ArrayList<>();
  private final Map<String, List<ServiceSpec>> folders = new HashMap<>();
  private final Map<String, Target> targets = new HashMap<>();
  private final List<SimProcess> processes = new ArrayList<>();
  private final FrozenTrees frozen = new FrozenTrees();
  private final @Nullable SimLeftover leftover;
  private @Nullable SimReplica replica;
  private long boots;
  private long changes;

  /** The sessions that a daemon has named last, by their numbers less one. */
  private List<SimProcess> named = List.of();

  private @Nullable Ambush ambush;

  /** Whether the removal of a virtual IP fails. */
  boolean removalFails;

  SimScripts(Scene scene, int node, Installation installation, Chance chance) {
    this.scene = scene;
    this.node = node;
    this.chance = chance;
    this.installation = installation;
    Shape.Machine machine = scene.shape().machines().get(node);
    name = machine.name();
    habits = new Habits(scene.shape(), chance.fork());
    boolean hasAddress = scene.shape().leftover() || scene.shape().groups() != null;
    leftover = hasAddress ? new SimLeftover(scene, name, chance.fork()) : null;
    if (machine.runner()) {
      specs();
    }
  }

  /** What the services folder holds. */
  List<ServiceSpec> specs() {
    return specs(GroupName.DEFAULT, FLAT_FOLDER);
  }

  /** What a group's folder holds: on a runner, every folder has the services of the shape. */
  List<ServiceSpec> specs(GroupName group, String folder) {
    boolean runner = scene.shape().machines().get(node).runner();
    List<Shape.Service> shapes = runner ? scene.shape().services() : List.of();
    List<ServiceSpec> all =
        folders.computeIfAbsent(
            folder, _ -> shapes.stream().map(shape -> install(shape, group, folder)).toList());
    return installation.copy == null ? all : installation.copy.files(group).select(all);
  }

  /** Whether the group's first service is started. */
  boolean isStarted(GroupName group) {
    return services.stream().anyMatch(s -> s.group().equals(group) && isFirst(s) && s.isStarted());
  }

  private boolean isFirst(SimService service) {
    return service.spec().name().text().equals(scene.shape().services().getFirst().name());
  }

  /** The data of its replicated service; null if it has none. */
  @Nullable SimReplica replica() {
    return replica;
  }

  Habits habits() {
    return habits;
  }

  /** Whether every service that can be promoted is, and runs. */
  boolean isMaster() {
    List<SimService> flat = services.stream().filter(s -> s.group().equals(GroupName.DEFAULT)).toList();
    return !flat.isEmpty()
        && flat.stream().noneMatch(SimService::isFrozen)
        && flat.stream().filter(SimService::isPromotable).allMatch(SimService::isPromoted);
  }

  List<SimService> services() {
    return List.copyOf(services);
  }

  boolean isServiceRunning(String service) {
    return services.stream()
        .anyMatch(s -> s.isStarted() && !s.isFrozen() && s.spec().name().text().equals(service));
  }

  boolean isServicePromoted(String service) {
    return services.stream().anyMatch(s -> s.isPromoted() && s.spec().name().text().equals(service));
  }

  /** Whether any service of this group is promoted. */
  boolean isPromoted(GroupName group) {
    return services.stream().anyMatch(service -> service.isPromotedIn(group));
  }

  /** Whether every service of this group that can be promoted is. */
  boolean isMaster(GroupName group) {
    long promotable =
        scene.shape().services().stream().filter(s -> s.scripts().contains(Action.PROMOTE)).count();
    return services.stream().filter(service -> service.isPromotedIn(group)).count() == promotable;
  }

  /** Whether the machine has the address, from a promote of this group. */
  boolean hasAddressOf(GroupName group) {
    return leftover != null && leftover.isOf(group);
  }

  /**
   * What awaits the next promote.
   *
   * @param late how long the launcher needs to begin it
   * @param then what happens as soon as it is asked for
   */
  record Ambush(long late, Runnable then) {}

  /** Lays one; null: takes it away. */
  void lay(@Nullable Ambush next) {
    ambush = next;
  }

  /** A promote is asked for. How late the launcher will be because of what awaited it. */
  long ambush() {
    Ambush laid = ambush;
    ambush = null;
    if (laid == null) {
      return 0;
    }
    scene.timeline().after(1, laid.then()); // the daemon is in the middle of something
    return laid.late();
  }

  void say(String what) {
    scene.trace().say(name, () -> what);
  }

  /** Of the machine: what was asked before it lost power is not done after. */
  long boots() {
    return boots;
  }

  /** The machine loses power. */
  void powerOff() {
    boots++;
    List<SimProcess> all = List.copyOf(processes);
    processes.clear();
    frozen.remove(_ -> true);
    for (SimProcess process : all) {
      process.scriptEnds();
      process.childrenEnd();
    }
    services.forEach(SimService::powerOff);
    if (leftover != null) {
      leftover.goes();
    }
  }

  /** A person promotes or demotes all services, with their address, and no daemon knows. */
  void byHand(boolean promoted) {
    if (leftover != null) {
      leftover.byHand(promoted);
    }
    for (SimService service : services) {
      if (promoted) {
        service.promotedByHand();
      } else {
        service.succeeds(Action.DEMOTE);
        endChildren(service, false);
      }
    }
  }

  /** A service dies by itself: what start and promote left behind ends. */
  void serviceDies() {
    if (services.isEmpty()) {
      return;
    }
    SimService victim = chance.pick(services);
    scene.trace().say(name, () -> "service " + victim.spec().name() + " dies");
    for (SimProcess process : List.copyOf(processes)) {
      if (process.service() == victim) {
        process.childrenEnd();
        bury(process);
      }
    }
  }

  private ServiceSpec install(Shape.Service shape, GroupName group, String folder) {
    SimService service = new SimService(scene, name, shape, group, folder);
    services.add(service);
    service
        .spec()
        .scripts()
        .forEach((action, script) -> targets.put(script.path(), new Target(service, action)));
    targets.put(service.spec().folder() + "/reload", new Target(service, Action.FAILED));
    targets.put(service.spec().folder() + "/restore", new Target(service, Action.FAILED));
    targets.put(service.spec().folder() + "/upgrade", new Target(service, Action.FAILED));
    if (shape.replication() != null) {
      replica = new SimReplica(scene, name, service, shape.replication(), chance.fork());
      for (ReplicaAction action : ReplicaAction.values()) {
        // Like `failed`, these neither start nor promote anything; the replica gives them their effect.
        targets.put(service.spec().folder() + "/" + action.word(), new Target(service, Action.FAILED));
      }
    }
    return service.spec();
  }

  private record Target(SimService service, Action action) {}

  // Beginning.

  /** What a daemon asks for. */
  SimProcess.Order order(SimProcess.Parent parent, Scripts.Launch launch) {
    Command command = new Command(launch.command(), launch.environment());
    SimProcess.Order order = order(parent, launch.id(), command, launch.place());
    if (order.action() == Action.PROMOTE && installation.promoteAddsAddress(order.group())) {
      addingAddress.add(order.launch());
    }
    return order;
  }

  private record Command(List<String> words, Map<String, String> environment) {}

  private SimProcess.Order order(
      SimProcess.Parent parent,
      long id,
      Command command,
      Scripts.@Nullable Place place) {
    Target target = targets.get(command.words.getFirst());
    if (target == null) {
      throw new IllegalArgumentException("no such script: " + command.words);
    }
    Action action =
        target.service.spec().single() ? action(command.words.get(1)) : target.action;
    GroupName group =
        new GroupName(command.environment.getOrDefault("KOI_GROUP", GroupName.DEFAULT.text()));
    long epoch = Long.parseLong(command.environment.getOrDefault("KOI_EPOCH", "0"));
    return new SimProcess.Order(parent, id, target.service, action, group, epoch, place, command.environment);
  }

  private static Action action(String word) {
    for (Action action : Action.values()) {
      if (action.word().equals(word)) {
        return action;
      }
    }
    throw new IllegalArgumentException("no such action: " + word);
  }

  /** Begins a script, if it can be begun. */
  SimProcess begin(SimProcess.Order order, String label) {
    Habits.Behaviour behaviour = habits.next(order.action());
    if (replica != null && replica.service() == order.service() && behaviour.begins()) {
      behaviour = replica.begins(order.variables(), behaviour);
    }
    String word = order.variables().get("KOI_ACTION");
    SimCopy copy = installation.copy;
    if (copy != null && isFirst(order.service()) && copy.fails(order.group(), word)) {
      behaviour = new Habits.Behaviour(behaviour.nanos(), 1, false, false, true, false, false);
    }
    SimProcess process = new SimProcess(order, behaviour);
    changes += "status".equals(word) || "monitor".equals(order.variables().get("KOI_POSITION")) ? 0 : 1;
    scene.trace().fold(node, "launch", order.launch() * 31 + label.hashCode());
    scene.trace().say(name, () -> "script " + label + " begins, epoch " + order.epoch() + ", "
        + process.behaviour());
    if (!process.behaviour().begins()) {
      Ending failed = new Ending.NotBegun("simulated: exec format error");
      scene.timeline().after(chance.micros(100, 2_000), () -> process.report(failed));
      return process;
    }
    processes.add(process);
    if (order.action() == Action.PROMOTE) {
      scene.oracle().begun(scene.now(), order.group(), order.master(name));
      if (addingAddress.remove(order.launch()) && leftover != null) {
        leftover.added(order);
      }
    }
    order.service().begins(process);
    if (!process.behaviour().hangs()) {
      scene.timeline().after(process.behaviour().nanos(), () -> exit(process));
    }
    return process;
  }

  // Ending.

  private void exit(SimProcess process) {
    if (!process.runs() || frozen.defers(process, () -> exit(process))) {
      return;
    }
    int code = process.behaviour().code();
    Action action = process.action();
    SimService service = process.service();
    if (code == 0 && process.behaviour().lies() && service.bearsLies()) {
      service.isLiedTo();
    } else if (code == 0) {
      if (action == Action.PROMOTE && service.isAddress() && !service.isPromoted()) {
        service.begins(process); // it may add the address as its last step, after a removal
      }
      service.succeeds(action);
      if (action == Action.DEMOTE || action == Action.STOP) {
        endChildren(service, action == Action.STOP);
      }
    }
    boolean tellsTruth = action == Action.STATUS && (code == 0 || service.isDeceived());
    int exit = tellsTruth ? service.truth() : code;
    SimCertificates certificates = installation.certificates;
    if (replica != null && replica.service() == service) {
      Ending.Report report = replica.ends(process.order().variables(), exit);
      process.scriptEnds();
      bury(process);
      say(process.order().variables().get("KOI_ACTION") + " ends: " + report);
      process.report(report);
    } else if (certificates != null && code == 0) {
      process.scriptEnds();
      bury(process);
      process.report(certificates.ends(service, action, exit));
    } else {
      scriptEnds(process, new Ending.Exited(exit));
    }
  }

  /** What promote left behind ends, and what start left if all of it shall; but what has escaped. */
  private void endChildren(SimService service, boolean all) {
    for (SimProcess process : List.copyOf(processes)) {
      boolean concerned = process.action() == Action.PROMOTE || all;
      if (process.service() == service && concerned && !process.behaviour().escapes()) {
        process.childrenEnd();
        bury(process);
      }
    }
  }

  private void scriptEnds(SimProcess process, Ending ending) {
    process.scriptEnds();
    bury(process);
    scene.trace().say(name, () -> "script of launch " + Long.toHexString(process.order().launch())
        + " " + process.action().word() + " ends: " + ending);
    process.report(ending);
  }

  private void bury(SimProcess process) {
    if (!process.lives() && processes.remove(process)) {
      process.service().gone(process);
    }
  }

  /** SIGTERM. */
  void terminate(SimProcess.Parent parent, long id) {
    scene.trace().fold(node, "terminate", id);
    scene.trace().say(name, () -> "SIGTERM for launch " + Long.toHexString(id));
    for (SimProcess process : of(parent, Set.of(id))) {
      if (process.runs() && !process.behaviour().deaf()) {
        Ending terminated = new Ending.Signalled(SIGTERM);
        scene.timeline().after(chance.micros(200, 20_000), () -> obey(process, terminated));
      }
    }
  }

  private void obey(SimProcess process, Ending ending) {
    if (process.runs() && !frozen.defers(process, () -> obey(process, ending))) {
      scriptEnds(process, ending);
    }
  }

  /** SIGKILL to whole sessions. */
  void kill(SimProcess.Parent parent, Set<Long> ids) {
    for (SimProcess process : of(parent, ids)) {
      long id = process.order().launch();
      scene.trace().fold(node, "kill", id);
      scene.trace().say(name, () -> "SIGKILL for launch " + Long.toHexString(id));
      boolean ran = process.runs();
      process.sessionEnds();
      bury(process);
      if (ran) {
        reportKilled(process);
      }
    }
  }

  private void reportKilled(SimProcess process) {
    Ending killed = new Ending.Signalled(SIGKILL);
    scene.timeline().after(chance.micros(50, 2_000), () -> process.report(killed));
  }

  /** Those of a parent's that have someone left in their sessions. */
  List<SimProcess> of(SimProcess.Parent parent, Set<Long> launches) {
    return processes.stream()
        .filter(p -> p.isOwnedBy(parent) && launches.contains(p.launch()))
        .filter(SimProcess::isSessionAlive)
        .toList();
  }

  /** How many scripts were begun that are no checks. */
  long changes() {
    return changes;
  }

  /** A daemon's sessions, by launch. */
  SortedMap<Long, Session> sessions(SimProcess.Parent parent) {
    named = processes.stream().filter(p -> p.isOwnedBy(parent) && p.isSessionAlive()).toList();
    SortedMap<Long, Session> sessions = new TreeMap<>();
    for (int i = 0; i < named.size(); i++) {
      sessions.put(named.get(i).launch(), new Session(i + 1, named.get(i).action().word()));
    }
    return sessions;
  }

  /** A successor takes one of them; a check that still runs is ended, as the real launcher does. */
  void adopt(SimProcess.Parent successor, long id, Session session) {
    SimProcess process = named.get(session.number() - 1);
    process.adopt(successor, id);
    if (process.runs()) {
      terminate(successor, id);
    }
  }

  // Trees.

  /** Whether anyone is in some of a group's trees. */
  boolean isAnyoneIn(GroupName group, Predicate<Scripts.Place> trees) {
    return !in(group, trees).isEmpty();
  }

  /** Whether a promote of a group is at work. */
  boolean isPromoting(GroupName group) {
    return in(group, place -> place.tree() == Scripts.Tree.PROMOTED).stream().anyMatch(SimProcess::runs);
  }

  boolean isServiceFrozen(String service) {
    return services.stream().anyMatch(s -> s.isFrozen() && s.spec().name().text().equals(service));
  }

  boolean hasFrozenTree() {
    return !frozen.isEmpty();
  }

  void setFrozen(Scripts.Place tree, boolean freezes) {
    if (!frozen.set(tree, freezes)) {
      return;
    }
    scene.trace().fold(node, freezes ? "freeze" : "thaw", tree.number().number());
    say("tree " + tree.tree() + (freezes ? " is frozen" : " is thawed"));
    if (tree.tree() == Scripts.Tree.PROMOTED) {
      scene.tally().suspensions += freezes ? 1 : 0;
      scene.tally().resumptions += freezes ? 0 : 1;
    }
    services.forEach(service -> service.updateFrozen(frozen::contains, hasFrozenTree()));
    frozen.takeDeferred().forEach(step -> scene.timeline().after(chance.micros(50, 20_000), step));
  }

  /** Kills all in some of a group's trees; they need a moment to die. */
  void empty(GroupName group, Predicate<Scripts.Place> trees) {
    frozen.remove(
        tree ->
            tree.group().equals(group)
                && trees.test(tree)
                && !isAnyoneIn(group, place -> FrozenTrees.isSameTree(place, tree)));
    for (SimProcess process : in(group, trees)) {
      if (process.isDoomed()) {
        continue;
      }
      process.doom();
      scene.trace().fold(node, "empty", process.order().launch());
      scene.timeline().after(chance.micros(30, 3_000), () -> slay(process));
    }
  }

  private List<SimProcess> in(GroupName group, Predicate<Scripts.Place> trees) {
    return processes.stream()
        .filter(
            process -> {
              Scripts.Place place = process.order().place();
              return place != null && place.group().equals(group) && trees.test(place);
            })
        .toList();
  }

  private void slay(SimProcess process) {
    boolean ran = process.runs();
    process.scriptEnds();
    process.childrenEnd();
    bury(process);
    if (ran) {
      scene.trace().say(name, () -> "killed with its tree: " + process.action().word());
      reportKilled(process);
    }
  }

  /** The program that removes the leftover begins; what is returned kills it. */
  Runnable remove(Consumer<Ending.Report> ended) {
    return leftover == null ? removeVirtualIp(ended) : leftover.remove(ended);
  }

  private Runnable removeVirtualIp(Consumer<Ending.Report> ended) {
    SimService address =
        services.stream()
            .filter(SimService::isAddress)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("this world has no leftovers"));
    AtomicBoolean killed = new AtomicBoolean();
    Runnable exit =
        () -> {
          if (killed.get()) {
            return;
          }
          if (!removalFails) {
            address.succeeds(Action.DEMOTE);
          }
          ended.accept(new Ending.Report(new Ending.Exited(removalFails ? 1 : 0), List.of()));
        };
    scene.timeline().after(chance.micros(500, 20_000), exit);
    return () -> killed.set(true);
  }

  /** A guard's own program. */
  Runnable run(Guards.Program program, Scripts.@Nullable Place place, IntConsumer ended) {
    SimProcess.Parent guard = (_, report) -> ended.accept(guardCode(report.ending()));
    if (program.use() == Guards.Use.LEFTOVER) {
      return remove(report -> guard.ended(0, report));
    }
    long id = chance.draw();
    Command command = new Command(program.command(), program.environment());
    begin(order(guard, id, command, place), "of a guard: " + program.use());
    return () -> kill(guard, Set.of(id));
  }

  private static int guardCode(Ending ending) {
    if (ending instanceof Ending.Exited(int code)) {
      return code;
    }
    return ending instanceof Ending.NotBegun ? Machine.NOT_STARTED : Machine.KILLED;
  }
}
