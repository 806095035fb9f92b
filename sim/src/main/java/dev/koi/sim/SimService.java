package dev.koi.sim;

import dev.koi.core.guard.Leftover;
import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One service on one machine, as it really is. It is promoted from the instant at which a promote
 * script begins, since the first thing that this does may be all it takes, until a demote or stop
 * ended with 0, or no process is left that carries the effect, if any does. While all of those are
 * frozen, the oracle does not count it.
 */
final class SimService {

  private final Scene scene;
  private final String node;
  private final Shape.Service shape;
  private final ServiceSpec spec;
  private final Set<SimProcess> carriers = new HashSet<>();
  private boolean started;
  private boolean frozen;

  /** It was told to be no master, and what it does not know of still is. */
  private boolean hidden;

  /** What should have taken it down did nothing, and said that all is well. */
  private boolean deceived;

  private Oracle.@Nullable Master master;
  private GroupName group;

  /** When it was last started or checked, plus the time for which its group was suspended since. */
  private long checked;

  private boolean suspended;
  private long suspendedSince;

  SimService(Scene scene, String node, Shape.Service shape, GroupName group, String folder) {
    this.group = group;
    this.scene = scene;
    this.node = node;
    this.shape = shape;
    Integer priority = shape.priority();
    String path = folder + "/" + (priority == null ? "" : priority + "-") + shape.name();
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    for (Action action : shape.scripts()) {
      String file = shape.single() ? path : path + "/" + action.word();
      scripts.put(action, new Script(file, 1, Integer.toUnsignedLong(file.hashCode()), "00"));
    }
    ServiceSpec plain =
        new ServiceSpec(
            new ServiceName(shape.name()),
            priority,
            shape.single(),
            shape.single() ? folder + "/" : path,
            scripts,
            false);
    Shape.Replication replication = shape.replication();
    if (shape.name().equals(SimSegment.SERVICE)) {
      ServiceType vip = new ServiceType.Vip(SimSegment.ADDRESS, null, null);
      plain =
          plain.with(new ServiceOptions(vip, null, Map.of(), null, Map.of(), null, 1, 1, null, List.of()));
    }
    if (shape.name().equals(SimCertificates.SERVICE)) {
      plain = plain.with(withTls(plain.options()));
    }
    plain = replication == null ? plain : plain.with(options(replication));
    Shape.Suspendable kind = shape.suspendable();
    spec = kind == null ? plain : plain.with(suspendable(plain.options(), kind));
  }

  private static ServiceOptions withTls(ServiceOptions plain) {
    return new ServiceOptions(
        plain.type(), plain.user(), plain.environment(), plain.role(), plain.timeouts(),
        plain.statusInterval(), plain.fall(), plain.rise(), plain.replication(), plain.leftovers(),
        Map.of("koi.tls", "offer"), plain.standbyOf(), plain.ranksOnly(), plain.probing(), null,
        plain.dependencies());
  }

  private static ServiceOptions suspendable(ServiceOptions plain, Shape.Suspendable kind) {
    boolean address = kind == Shape.Suspendable.ADDRESS;
    ServiceOptions.Replicated replicated = plain.replication();
    return new ServiceOptions(
        address ? new ServiceType.Vip(SimSegment.ADDRESS, null, null) : plain.type(),
        plain.user(),
        plain.environment(),
        plain.role(),
        plain.timeouts(),
        plain.statusInterval(),
        plain.fall(),
        plain.rise(),
        replicated != null && kind == Shape.Suspendable.DATABASE ? replicated.asDatabase() : replicated,
        address ? List.of(Leftover.vip(SimSegment.ADDRESS)) : List.of(),
        plain.settings(),
        plain.standbyOf(),
        plain.ranksOnly(),
        plain.probing(),
        kind == Shape.Suspendable.DECLARED ? Boolean.TRUE : null,
        plain.dependencies());
  }

  private static ServiceOptions options(Shape.Replication replication) {
    List<ReplicaAction> scripts =
        Stream.of(ReplicaAction.values())
            .filter(action -> action != ReplicaAction.SYNC || replication.syncScript())
            .toList();
    ServiceOptions options =
        replication.prepares()
            ? ServiceOptions.DEFAULT
                .withDefaultTimeout(ServiceOptions.PREPARE, Duration.ofSeconds(10))
                .withDefaultTimeout("promote", Duration.ofMinutes(2))
            : ServiceOptions.DEFAULT;
    return options.withReplication(
        new ServiceOptions.Replicated(replication.syncReplicas(), replication.blocks(), scripts)
            .with(replication.otherZone()));
  }

  boolean isStarted() {
    return started;
  }

  /** Whether it is a virtual IP that koi removes as a leftover. */
  boolean isAddress() {
    return shape.suspendable() == Shape.Suspendable.ADDRESS;
  }

  boolean isFrozen() {
    return frozen;
  }

  /** How long it has run since {@code status} last did. */
  long uncheckedFor() {
    return started && !suspended && !isAddress() ? scene.now() - checked : 0;
  }

  /** A tree was frozen or thawed. */
  void updateFrozen(Predicate<SimProcess> isFrozen, boolean groupSuspended) {
    checked += suspended ? scene.now() - Math.max(checked, suspendedSince) : 0;
    suspended = groupSuspended;
    suspendedSince = scene.now();
    boolean was = frozen;
    frozen =
        shape.carrier() != Shape.Carrier.NONE && !carriers.isEmpty() && carriers.stream().allMatch(isFrozen);
    if (master != null && frozen && !was) {
      scene.oracle().demoted(scene.now(), group, master);
    } else if (master != null && was && !frozen) {
      scene.oracle().begun(scene.now(), group, master);
      scene.oracle().promoted(scene.now(), group, master);
    }
  }

  ServiceSpec spec() {
    return spec;
  }

  GroupName group() {
    return group;
  }

  boolean isPromoted() {
    return master != null;
  }

  boolean isPromotedIn(GroupName of) {
    return master != null && group.equals(of);
  }

  boolean isPromotable() {
    return shape.scripts().contains(Action.PROMOTE);
  }

  /** A script of it begins. */
  void begins(SimProcess process) {
    if (process.action() == Action.PROMOTE) {
      lose();
      SimProcess.Order order = process.order();
      Oracle.Master now = new Oracle.Master(node, shape.name(), order.epoch());
      master = now;
      group = order.group();
      carriers.add(process);
      scene.oracle().promoted(scene.now(), group, now);
    } else if (process.action() == Action.START && shape.carrier() == Shape.Carrier.START) {
      carriers.add(process);
    }
  }

  /** A person promotes it, and no daemon knows. */
  void promotedByHand() {
    lose();
    Oracle.Master now = new Oracle.Master(node, shape.name(), 0);
    master = now;
    scene.oracle().promoted(scene.now(), group, now);
  }

  /** Where no process carries the effect nothing but demote and stop could end it, if they wanted. */
  boolean bearsLies() {
    return shape.carrier() != Shape.Carrier.NONE;
  }

  /** What takes it down has ended with 0 and done nothing. */
  void isLiedTo() {
    deceived = true;
  }

  /** Then its status tells the truth: where that lies too, nobody can know. */
  boolean isDeceived() {
    return deceived;
  }

  /** A script of it ended by itself, with 0. */
  void succeeds(Action action) {
    checked = action == Action.START || action == Action.STATUS ? scene.now() : checked;
    switch (action) {
      case START -> started = true;
      case STOP -> {
        started = false;
        yields();
      }
      case DEMOTE -> yields();
      case PROMOTE, STATUS, FAILED -> {}
    }
  }

  /** The whole session of a script is gone. */
  void gone(SimProcess process) {
    if (process.action() == Action.START) {
      started = false;
    }
    boolean carried = carriers.remove(process) && shape.carrier() != Shape.Carrier.NONE;
    frozen &= !carriers.isEmpty();
    if (carried && (carriers.isEmpty() || (hidden && !hasEscaped()))) {
      lose();
    }
  }

  /** The machine loses power. */
  void powerOff() {
    suspended = false;
    started = false;
    frozen = false;
    carriers.clear();
    lose();
  }

  /** What {@code status} exits with. */
  int truth() {
    if (!isPromotable()) {
      return 0;
    }
    if (master != null && !hidden) {
      return 90;
    }
    return started ? 91 : 92;
  }

  /** All that hears it obeys; what promote has let escape does not. */
  private void yields() {
    hidden = master != null && hasEscaped() && shape.carrier() != Shape.Carrier.NONE;
    if (!hidden) {
      lose();
    }
  }

  private boolean hasEscaped() {
    return carriers.stream().anyMatch(c -> c.action() == Action.PROMOTE && c.behaviour().escapes());
  }

  private void lose() {
    Oracle.Master was = master;
    hidden = false;
    deceived = false;
    if (was != null) {
      master = null;
      scene.oracle().demoted(scene.now(), group, was);
      scene.trace().say(node, () -> "service " + was + " is promoted no more");
    }
  }
}
