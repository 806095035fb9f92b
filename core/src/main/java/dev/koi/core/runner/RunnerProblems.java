package dev.koi.core.runner;

import dev.koi.core.lease.Goal;
import dev.koi.core.message.Action;
import dev.koi.core.message.RankingCheck;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceProblem.Impact;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an administrator should know about a group's scripts on this node. A text stays the same
 * while its cause lasts, since every change is sent to the electors.
 *
 * @param validUntil when the list changes by time alone; null if it does not
 */
public record RunnerProblems(List<ServiceProblem> list, @Nullable Moment validUntil) {

  private static final int HUNG_AFTER_INTERVALS = 3;

  /** With a short interval, a check that is merely slow must not count as hung. */
  private static final Duration MIN_HUNG_AFTER = Duration.ofSeconds(3);

  /** Any other script that runs this long without reporting progress is named. */
  private static final Duration STALLED_AFTER = Duration.ofSeconds(10);

  /** One failed check is what {@code fall} is meant to pass over. */
  private static final int FAILING_FROM = 2;

  public RunnerProblems {
    list = List.copyOf(list);
  }

  /** The problems as of now, those that block a failover first. */
  public static RunnerProblems of(
      RunnerState state, RunnerSettings settings, String node, Moment now) {
    List<ServiceProblem> problems = blocking(state, settings, node);
    Duration intervals = settings.statusInterval().multipliedBy(HUNG_AFTER_INTERVALS);
    Duration limit = intervals.compareTo(MIN_HUNG_AFTER) < 0 ? MIN_HUNG_AFTER : intervals;
    Moment validUntil = null;
    for (ServiceRun service : state.services().values()) {
      Running running = service.running();
      if (running != null && running.fate() != Running.Fate.DROPPED) {
        boolean check = running.action() == Action.STATUS;
        Moment hungAt = running.begun().plus(check ? limit : STALLED_AFTER);
        if (now.isBefore(hungAt)) {
          validUntil = earlier(validUntil, hungAt);
          if (running.action() == Action.START && running.progress() != null) {
            problems.add(starting(service, running.progress()));
          }
        } else {
          problems.add(check ? hung(service, running, limit) : stalled(service, running));
        }
      }
      if (service.phase() instanceof Phase.RescueSurvey survey && survey.awaitUntil() != null) {
        problems.add(awaited(service, settings));
      }
      Moment unstableUntil = service.findings().unstableUntil(now);
      ServiceProblem waiting = DependencyRules.problem(state, service);
      if (waiting != null) {
        problems.add(waiting);
      } else if (service.backoff().isLooping() && service.failure() == null) {
        problems.add(looping(service));
      } else if (unstableUntil != null && service.failure() == null) {
        problems.add(unstable(service));
        validUntil = earlier(validUntil, unstableUntil);
      } else if (isUnpromotedOnMaster(state, service) && !hasWaitingService(state)) {
        problems.add(unpromoted(service));
      }
      if (service.phase().isUp() && !(state.goal() instanceof Goal.Rest)) {
        for (ServiceProblem reported : service.findings().reported()) {
          problems.add(state.isMaster() ? reported : reported.withoutClients());
        }
        CheckEvidence.Obstacle obstacle = service.findings().evidence().obstacle();
        if (obstacle != null) {
          problems.add(unchecked(service, obstacle));
        } else if (RankingRule.isFailing(service, state.goal())) {
          problems.add(RankingCheck.problem(service.name()));
        } else if (service.health().failures() >= FAILING_FROM && !service.ranksOnly()) {
          problems.add(failing(service));
        }
      }
      if (service.spec().setup().pending() != null && service.promotion() != null) {
        problems.add(outdated(service));
      }
    }
    return new RunnerProblems(problems, validUntil);
  }

  /**
   * The same while a killed process of the group waits for a disk. That is then why no demotion is
   * confirmed, however its scripts have ended.
   */
  public RunnerProblems withStalledDisk(GroupName group, String node) {
    List<ServiceProblem> problems = new ArrayList<>(list);
    if (problems.removeIf(problem -> problem.is(ProblemKind.DEMOTION_UNCONFIRMED))) {
      problems.addFirst(
          blocked(
              group,
              "a process on " + node + " waits for a stalled disk, and cannot be killed",
              "see `dmesg` on %s, and check its storage; koi goes on when the disk answers or %s is rebooted"
                  .formatted(node, node)));
    }
    return new RunnerProblems(problems, validUntil);
  }

  private static Moment earlier(@Nullable Moment one, Moment other) {
    return one == null ? other : one.min(other);
  }

  /** It joined late or is restarted in place, while the group as a whole counts as promoted. */
  private static boolean isUnpromotedOnMaster(RunnerState state, ServiceRun service) {
    return state.isMaster()
        && state.goal() instanceof Goal.Master
        && !state.goal().isSuspended()
        && !service.gone()
        && service.spec().setup().isRunnable()
        && !(service.phase() instanceof Phase.Promoted);
  }

  /** That one's problem is the cause for those behind it too. */
  private static boolean hasWaitingService(RunnerState state) {
    return state.services().values().stream()
        .anyMatch(service -> DependencyRules.problem(state, service) != null);
  }

  private static ServiceProblem unpromoted(ServiceRun service) {
    return ServiceProblem.of(
        ProblemKind.SERVICE_NOT_PROMOTED
            .of(
                service.name() + " is not promoted, although this node is the master",
                "wait: it is promoted once it has started and its status passes; see the log there")
            .ofService(service.name()));
  }

  private static ServiceProblem starting(ServiceRun service, String progress) {
    return ServiceProblem.of(
        ProblemKind.SCRIPT_IN_PROGRESS
            .of(service.name() + "/start is in progress: " + progress, "wait")
            .ofService(service.name()));
  }

  private static ServiceProblem stalled(ServiceRun service, Running running) {
    return ServiceProblem.of(
        ProblemKind.SCRIPT_STALLED
            .of(
                "%s/%s has been running for more than %s s without reporting progress"
                    .formatted(service.name(), running.action().word(), STALLED_AFTER.toSeconds()),
                "wait, or see in the log there what it waits for; it is ended after %s s"
                    .formatted(running.given().toSeconds()))
            .ofService(service.name()));
  }

  private static ServiceProblem awaited(ServiceRun service, RunnerSettings settings) {
    return ServiceProblem.of(
        ProblemKind.DEMOTION_RUNNING
            .of(
                service.name()
                    + "/demote was killed, but a process of it still runs and may wait for a disk",
                "wait, and see dmesg there; after stop_timeout (%s s) the demotion is unconfirmed"
                    .formatted(service.spec().timeout(Action.STOP, settings).toSeconds()))
            .ofService(service.name()));
  }

  private static ServiceProblem unstable(ServiceRun service) {
    return ServiceProblem.of(
        ProblemKind.SERVICE_UNSTABLE
            .of(
                service.name()
                    + " is unstable: it keeps stopping, or leaving the master's role, by itself",
                "see the log there and the service's own; this ends when it has run for a minute")
            .ofService(service.name()));
  }

  private static ServiceProblem failing(ServiceRun service) {
    return ServiceProblem.of(
        ProblemKind.STATUS_FAILING
            .of(
                service.name() + "/status keeps failing",
                "see the log there; after %s failures in a row (`fall`) the service counts as failed"
                    .formatted(service.spec().options().fall()))
            .ofService(service.name()));
  }

  private static ServiceProblem unchecked(ServiceRun service, CheckEvidence.Obstacle obstacle) {
    return ServiceProblem.of(
        ProblemKind.STATUS_CANNOT_RUN
            .of(
                "%s/status cannot check the service: %s"
                    .formatted(service.name(), obstacle.words()),
                "correct that; the log there has the error. koi leaves the service running"
                    + " meanwhile")
            .ofService(service.name()));
  }

  private static ServiceProblem hung(ServiceRun service, Running check, Duration limit) {
    return ServiceProblem.of(
        ProblemKind.STATUS_HANGING
            .of(
                "%s/status hangs: it has not answered for more than %s s, so a failure would go unnoticed"
                    .formatted(service.name(), limit.toSeconds()),
                "see what %s waits for; after service.status_timeout (%s s) the %s counts as failed%s"
                    .formatted(
                        check.script().path(),
                        check.given().toSeconds(),
                        service.ranksOnly() ? "check" : "service",
                        service.findings().evidence().server() == null
                            ? ""
                            : ", if the check waits for its server or a disk"))
            .ofService(service.name()));
  }

  private static ServiceProblem outdated(ServiceRun service) {
    return ServiceProblem.of(
        ProblemKind.SERVICE_SETTINGS_PENDING
            .of(
                service.name()
                    + " runs with its earlier settings: its service.conf changed while it is"
                    + " promoted",
                "move the group to another node with `koi move GROUP NODE`; the change applies"
                    + " after the demotion")
            .ofService(service.name()));
  }

  private static ServiceProblem looping(ServiceRun service) {
    return ServiceProblem.of(
        ProblemKind.SERVICE_UNSTABLE
            .of(
                "%s is started again and again: after each start, %s/status says stopped (92) or master (90)"
                    .formatted(service.name(), service.name()),
                "see the log there, and check the start and status scripts; the starts are slowed"
                    + " down")
            .ofService(service.name()));
  }

  /**
   * The guards do not say which service they failed to demote, so without a known cause all are
   * named.
   */
  private static List<ServiceProblem> blocking(
      RunnerState state, RunnerSettings settings, String node) {
    List<String> causes = new ArrayList<>();
    List<String> suspects = new ArrayList<>();
    for (ServiceRun service : state.services().values()) {
      Promotion promotion = service.promotion();
      if (promotion == null || !promotion.doubtful() || promotion.bare()) {
        continue;
      }
      Promotion.Obstacle obstacle = promotion.obstacle();
      if (obstacle == null) {
        suspects.add(service.name() + "/demote");
      } else {
        causes.add(
            "%s/%s %s on %s (%s), so %s may still be promoted"
                .formatted(
                    service.name(),
                    obstacle.action().word(),
                    obstacle.verb(),
                    node,
                    obstacle.detail(),
                    service.name()));
      }
    }
    if (causes.isEmpty() && !suspects.isEmpty()) {
      causes.add(
          "the guards on %s could not confirm %s, so it may still be promoted"
              .formatted(node, String.join(", ", suspects)));
    }
    String advice = "fix the script, then run `koi recover " + node + "`";
    List<ServiceProblem> problems = new ArrayList<>();
    for (String cause : causes) {
      problems.add(blocked(settings.group(), cause, advice));
    }
    return problems;
  }

  private static ServiceProblem blocked(GroupName group, String cause, String advice) {
    String text = "Failover of " + group + " is blocked: " + cause;
    return new ServiceProblem(
        Impact.BLOCKS_FAILOVER, ProblemKind.DEMOTION_UNCONFIRMED.of(text, advice));
  }
}
