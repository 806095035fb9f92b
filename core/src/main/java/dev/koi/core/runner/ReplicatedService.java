package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.service.ServiceOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * A service with {@code replicated true}, as its group's runner sees it.
 *
 * @param busy whether one of its scripts is running
 * @param starting whether that script is {@code start}
 * @param facts what its last status said
 */
public record ReplicatedService(
    ServiceSpec spec,
    ServiceOptions.Replicated settings,
    Stage stage,
    boolean busy,
    boolean starting,
    ReplicaFacts facts) {

  /** Where the service is. */
  public enum Stage {
    /** It is stopped or has failed, or is being started or stopped. */
    DOWN,
    /** Its status is not known yet. */
    CHECKING,
    /** It is a standby that can be promoted. */
    READY,
    /** It is a standby whose status says 93. */
    NOT_READY,
    PROMOTING,
    PROMOTED,
    /** It is master no more, but its demotion is not confirmed. */
    DEMOTING,
  }

  /** The replicated services in the folder; more than one is a mistake. */
  public static List<ReplicatedService> of(RunnerState state) {
    List<ReplicatedService> found = new ArrayList<>();
    for (ServiceRun service : state.services().values()) {
      ServiceOptions.Replicated settings = service.spec().options().replication();
      if (settings != null && !service.gone() && service.spec().setup().isRunnable()) {
        Running running = service.running();
        found.add(
            new ReplicatedService(
                service.spec(),
                settings,
                stage(service),
                running != null,
                running != null && running.action() == Action.START,
                service.findings().facts()));
      }
    }
    return found;
  }

  private static Stage stage(ServiceRun service) {
    Phase phase = service.phase();
    if (phase instanceof Phase.Promoted) {
      return Stage.PROMOTED;
    }
    if (service.promotion() != null) {
      return phase instanceof Phase.Promoting ? Stage.PROMOTING : Stage.DEMOTING;
    }
    if (!phase.isUp()) {
      return service.isStray() ? Stage.CHECKING : Stage.DOWN;
    }
    if (service.isReady()) {
      return Stage.READY;
    }
    return service.health().answer() == Phase.Answer.LIVE ? Stage.NOT_READY : Stage.CHECKING;
  }

  /** Whether it runs as a standby, and its status has said so. */
  public boolean isStandby() {
    return stage == Stage.READY || stage == Stage.NOT_READY;
  }

  public boolean mayBePromoted() {
    return stage == Stage.PROMOTING || stage == Stage.PROMOTED || stage == Stage.DEMOTING;
  }
}
