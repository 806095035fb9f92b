package dev.koi.core.runner;

import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.ReplicaFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns the services of a settled group into snapshots, and back. */
public final class RunnerHandover {

  private RunnerHandover() {}

  /**
   * Why the services cannot be handed over now; null if they can. A running {@code status} is no
   * obstacle.
   *
   * @param held the epoch of the lease, null without one
   */
  public static @Nullable HandoverObstacle obstacle(
      GroupName group, RunnerState state, @Nullable Epoch held) {
    for (ServiceRun service : state.services().values()) {
      HandoverObstacle obstacle =
          obstacle("service " + service.name() + " of " + group, service, state, held);
      if (obstacle != null) {
        return obstacle;
      }
    }
    if (!state.found() || state.cleaning()) {
      return HandoverObstacle.busy("the folder of " + group + " has not been read");
    }
    return Objects.equals(held, state.reached())
        ? null
        : HandoverObstacle.busy(group + " is changing its master");
  }

  private static @Nullable HandoverObstacle obstacle(
      String name, ServiceRun service, RunnerState state, @Nullable Epoch held) {
    Promotion promotion = service.promotion();
    ServiceSetup setup = service.spec().setup();
    if (service.failure() != null || (promotion != null && promotion.doubtful())) {
      return HandoverObstacle.lasting(name + " has failed", "fix it and run `koi recover`");
    }
    if (setup.fitness() != ServiceSetup.Fitness.FIT) {
      return HandoverObstacle.lasting(
          "the service.conf of " + name + " cannot be used",
          "correct it; `koi config check` shows the mistake");
    }
    if (setup.pending() != null && promotion != null) {
      return HandoverObstacle.lasting(
          name + " was promoted with other settings than its service.conf has now",
          "undo the edit, or move the master");
    }
    Running running = service.running();
    if (running != null && running.action() != Action.STATUS) {
      return HandoverObstacle.busy("`" + running.action().word() + "` of " + name + " is running");
    }
    if ((service.health().failures() > 0 && !service.ranksOnly())
        || service.findings().evidence().obstacle() != null
        || (running != null && running.fate() == Running.Fate.OVERDUE)) {
      return HandoverObstacle.busy("the last status of " + name + " has failed");
    }
    ServiceSnapshot.State at = stateOf(service);
    boolean settled =
        at != null
            && !service.gone()
            && setup.pending() == null
            && (promotion == null ? held == null : promotion.epoch().equals(held))
            && (at != ServiceSnapshot.State.STOPPED || !state.goal().isUp() || state.failed());
    return settled ? null : HandoverObstacle.busy(name + " is changing its state");
  }

  private static ServiceSnapshot.@Nullable State stateOf(ServiceRun service) {
    Phase.Answer answer = service.ranksOnly() ? Phase.Answer.READY : service.health().answer();
    if (service.promotion() != null) {
      boolean promoted = service.phase() instanceof Phase.Promoted && answer == Phase.Answer.READY;
      return promoted ? ServiceSnapshot.State.PROMOTED : null;
    }
    if (service.phase() instanceof Phase.Stopped) {
      return ServiceSnapshot.State.STOPPED;
    }
    if (!(service.phase() instanceof Phase.Started)) {
      return null;
    }
    return switch (answer) {
      case READY -> ServiceSnapshot.State.READY;
      case LIVE -> ServiceSnapshot.State.NOT_READY;
      case UNKNOWN, RESTED, MASTER, STOPPED -> null;
    };
  }

  /** Whether a script runs. */
  public static boolean isChecking(RunnerState state) {
    return state.services().values().stream().anyMatch(service -> service.running() != null);
  }

  /**
   * The services of a state without an {@link #obstacle}.
   *
   * @param take removes and returns the session of a launch; null if no process of it is left
   */
  public static List<ServiceSnapshot> snapshot(
      RunnerState state, Function<Long, @Nullable Session> take) {
    List<ServiceSnapshot> all = new ArrayList<>();
    for (ServiceRun service : state.services().values()) {
      Promotion promotion = service.promotion();
      List<Session> ofPromote = sessions(promotion == null ? Set.of() : promotion.sessions(), take);
      all.add(
          new ServiceSnapshot(
              service.name(),
              ServiceSnapshot.settingsOf(service.spec()),
              Objects.requireNonNull(stateOf(service)),
              promotion == null ? Map.of() : promotion.scripts(),
              ofPromote,
              sessions(service.sessions(), take),
              service.findings().freezable()));
    }
    return all;
  }

  private static List<Session> sessions(
      Set<Long> launches, Function<Long, @Nullable Session> take) {
    List<Session> sessions = new ArrayList<>();
    for (long launch : launches) {
      Session session = take.apply(launch);
      if (session != null) {
        sessions.add(session);
      }
    }
    return sessions;
  }

  /**
   * A successor's first state, in which every status is due.
   *
   * @param adopted the launch id that each session has from now on
   */
  public record Resumed(RunnerState state, SortedMap<Long, Session> adopted) {}

  /**
   * Continues a group.
   *
   * @param found its folder, without a {@link GroupSnapshot#mismatch}
   */
  public static Resumed resume(GroupSnapshot group, List<ServiceSpec> found) {
    Epoch held = group.lease() == null ? null : group.lease().epoch();
    SortedMap<Long, Session> adopted = new TreeMap<>();
    SortedMap<ServiceName, ServiceRun> services = new TreeMap<>();
    for (ServiceSnapshot snapshot : group.services()) {
      ServiceRun service =
          ServiceRun.found(
              found.stream().filter(snapshot::isDescribedBy).findFirst().orElseThrow());
      Set<Long> ofPromote = adopt(snapshot.promoteSessions(), adopted);
      Set<Long> sessions = adopt(snapshot.sessions(), adopted);
      sessions.addAll(ofPromote);
      ServiceRun resumed =
          switch (snapshot.state()) {
            case STOPPED -> service;
            case READY -> up(service, new Phase.Started(), Phase.Answer.READY);
            case NOT_READY -> up(service, new Phase.Started(), Phase.Answer.LIVE);
            case PROMOTED -> {
              ServiceSpec then = service.spec().withScripts(snapshot.promotedWith());
              Promotion promotion = Promotion.begun(Objects.requireNonNull(held), then);
              yield up(service, new Phase.Promoted(), Phase.Answer.READY)
                  .withPromotion(promotion.withSessions(ofPromote));
            }
          };
      Findings known =
          Findings.NONE.withReported(List.of(), ReplicaFacts.NONE, snapshot.freezable());
      services.put(snapshot.name(), resumed.withSessions(sessions, null).with(known));
    }
    Goal goal = held == null ? new Goal.Up() : new Goal.Master(held, false);
    return new Resumed(
        new RunnerState(
            services,
            true,
            false,
            false,
            goal,
            null,
            null,
            held,
            Failures.NONE,
            adopted.size() + 1L,
            null),
        adopted);
  }

  /** The result of a ranking check is not handed over: the successor finds its own. */
  private static ServiceRun up(ServiceRun service, Phase phase, Phase.Answer answer) {
    Phase.Answer known = service.ranksOnly() ? Phase.Answer.UNKNOWN : answer;
    return service.with(phase).with(new ServiceRun.Health(known, null));
  }

  private static Set<Long> adopt(List<Session> sessions, SortedMap<Long, Session> adopted) {
    Set<Long> ids = new TreeSet<>();
    for (Session session : sessions) {
      long id = adopted.size() + 1L;
      adopted.put(id, session);
      ids.add(id);
    }
    return ids;
  }
}
