package dev.koi.node.runner;

import dev.koi.core.message.ServiceState;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.TypeAdapter;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Scripts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One step of a roll-out on a {@link GroupWorker}. A service is stopped by the scripts and settings
 * that started it; only then are its files replaced.
 */
final class ServiceUpdate {

  enum Phase {
    STOPPING,
    /** The scripts of an operation run. */
    SCRIPTS,
    /** The files are being replaced, and the folder is not watched. */
    WRITING,
    SCANNING,
    /** Earlier failures are being cleared, and reloads run. */
    RESUMING,
    DONE,
  }

  private final GroupChange change;
  private final Map<String, String> variables;
  private final StepScripts scripts;
  private Phase phase = Phase.STOPPING;
  private boolean written;
  private @Nullable String failure;

  ServiceUpdate(GroupChange change, Map<String, String> variables, Scripts port) {
    this.change = change;
    this.variables = variables;
    this.scripts = new StepScripts(change.group(), port);
  }

  Phase phase() {
    return phase;
  }

  @Nullable String failure() {
    return failure == null ? scripts.failure() : failure;
  }

  private boolean keepsServicesDown() {
    return phase != Phase.RESUMING && phase != Phase.DONE;
  }

  boolean stopsGroup() {
    return keepsServicesDown() && change.stopsGroup();
  }

  /** Whether no final position may disturb it: its server may run without koi, or is upgraded. */
  boolean excludesPositions() {
    return stopsGroup()
        && !change
            .names(
                kind -> kind == ServiceChange.Kind.HAND_BACK || kind == ServiceChange.Kind.UPGRADE)
            .isEmpty();
  }

  /** The services whose hand-back has succeeded on this node. */
  Set<ServiceName> handedBack() {
    return written ? change.names(kind -> kind == ServiceChange.Kind.HAND_BACK) : Set.of();
  }

  /** Whether the group lacks a service for now, so that this node must not be granted it. */
  boolean isIncomplete() {
    return keepsServicesDown() && !change.stopped().isEmpty();
  }

  /** Whether it only says that a service has gone from {@link #visible}, or is back. */
  boolean causes(RunnerReason reason) {
    Set<ServiceName> stopped = change.stopped();
    return (reason instanceof RunnerReason.Vanished gone && stopped.contains(gone.service()))
        || (reason instanceof RunnerReason.Forgotten down && stopped.contains(down.service()))
        || (reason instanceof RunnerReason.Joined back && stopped.contains(back.service()));
  }

  /** The services that the runner is told of. It takes down one that is missing. */
  List<ServiceSpec> visible(List<ServiceSpec> folder) {
    Set<ServiceName> hidden = isIncomplete() && !change.stopsGroup() ? change.stopped() : Set.of();
    return folder.stream().filter(service -> !hidden.contains(service.name())).toList();
  }

  /**
   * Goes on to {@link Phase#SCRIPTS} once the services are down. One whose stop has failed counts
   * as down, since the new files may repair it; but it is not removed while it may be promoted.
   *
   * @param groupIsDown whether no script of the group runs
   */
  void checkStopped(RunnerState services, boolean groupIsDown) {
    Set<ServiceName> stopped = change.stopped();
    boolean down =
        groupIsDown
            || (!change.stopsGroup()
                && services.report().stream()
                    .noneMatch(service -> stopped.contains(service.name())));
    if (phase != Phase.STOPPING || !down) {
      return;
    }
    boolean replacesData = !change.names(kind -> kind.stops() && kind.script() != null).isEmpty();
    if (services.unconfirmed() && replacesData) {
      failure =
          "the demotion of " + change.group() + " is not confirmed, so its data is left alone";
    } else if (services.unconfirmed() && !change.names(ServiceChange.Kind::removes).isEmpty()) {
      failure = "the demotion of " + change.group() + " is not confirmed, so no service is removed";
    }
    phase = Phase.SCRIPTS;
  }

  void filesReplaced(boolean success) {
    written = success;
    phase = Phase.SCANNING;
  }

  /** The folder was read again. Returns whether that ends the pause. */
  boolean scanned() {
    boolean resumes = phase == Phase.SCANNING;
    phase = resumes ? Phase.RESUMING : phase;
    return resumes;
  }

  /** Whether a failure of the group's services may have had its cause in the old files. */
  boolean clearsFailures() {
    return written && !change.isPassive();
  }

  /** The services that go on running with new files or settings. */
  Set<ServiceName> changedInPlace() {
    return written
        ? change.names(
            kind -> kind == ServiceChange.Kind.RELOAD || kind == ServiceChange.Kind.UPDATE)
        : Set.of();
  }

  /** Whether the service is to be told of its new files. */
  boolean reloads(ServiceSpec service, RunnerState services) {
    TypeAdapter adapter = service.setup().adapter();
    ServiceRole role = adapter == null ? ServiceRole.ANY : adapter.role();
    boolean up =
        services.report().stream()
            .filter(report -> report.name().equals(service.name()))
            .anyMatch(r -> r.state() == ServiceState.STARTED || r.state() == ServiceState.PROMOTED);
    return written
        && change.names(kind -> kind == ServiceChange.Kind.RELOAD).contains(service.name())
        && up
        && (role == ServiceRole.ANY || (role == ServiceRole.MASTER) == services.isMaster());
  }

  /** Ends the step when the group's report says what its new files do. */
  void checkResumed(RunnerState services, Moment now) {
    scripts.expire(now);
    if (phase == Phase.RESUMING && scripts.isIdle() && (!services.failed() || services.idle())) {
      phase = Phase.DONE;
    }
  }

  /** The script that the step runs for this service while the group waits; null if none. */
  @Nullable String scriptOf(ServiceSpec service) {
    return change.services().stream()
        .filter(one -> one.service().equals(service.name()))
        .flatMap(one -> Stream.ofNullable(one.kind().script()))
        .findFirst()
        .orElse(null);
  }

  /** Goes on to {@link Phase#WRITING} once those scripts have ended. */
  void checkScripts() {
    if (phase == Phase.SCRIPTS && scripts.isIdle()) {
      phase = Phase.WRITING;
    }
  }

  /**
   * The operation is over, so a conversion, or a script that only works beside the service, is of
   * no more use.
   */
  void abandon() {
    if (phase == Phase.SCRIPTS
        && (change.isPassive() || "convert".equals(variables.get("KOI_UPGRADE")))) {
      scripts.interrupt();
    }
  }

  StepScripts scripts() {
    return scripts;
  }

  /** What the operation's scripts get beside the usual variables. */
  Map<String, String> variables() {
    return variables;
  }
}
