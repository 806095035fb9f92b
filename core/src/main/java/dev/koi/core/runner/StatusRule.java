package dev.koi.core.runner;

import dev.koi.core.lease.Goal;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.stream.Stream;

/** What the exit code of a status means: 90 to 93 are the truth, whatever was recorded. */
final class StatusRule {

  static final int MASTER = 90;
  static final int SLAVE = 91;
  static final int STOPPED = 92;
  static final int LIVE = 93;

  /** For a virtual IP that waits for its link, which nothing watches then. */
  private static final Duration LINK_CHECK_INTERVAL = Duration.ofSeconds(1);

  private StatusRule() {}

  static boolean saysRunning(int code) {
    return code == 0 || code == MASTER || code == SLAVE || code == LIVE;
  }

  /** The check is repeated, and the last answer stands. It no longer permits a freeze (SAFETY S1). */
  static ServiceRun unchecked(Turn turn, ServiceRun service, Endings.End end, CheckEvidence.Obstacle why) {
    Findings last = service.findings();
    if (why != last.evidence().obstacle()) {
      turn.say(new RunnerReason.NotChecked(service.name(), end.outcome(), end.lastLine(), why.words()));
    }
    ServiceRun.Health health = service.health();
    return service
        .with(last.withReported(last.reported(), last.facts(), false).with(last.evidence().with(why, end)))
        .with(
            new ServiceRun.Health(
                health.answer(), nextCheck(turn, service), health.failures(), health.passes()));
  }

  /** Of a service that is started or promoted. */
  static ServiceRun answered(Turn turn, ServiceRun checked, Endings.End end) {
    boolean answers = saysRunning(end.code()) || end.code() == STOPPED;
    ServiceRun service = answers ? DependencyRules.answered(checked) : checked;
    return switch (end.code()) {
      case 0 -> passed(turn, service);
      case MASTER -> master(turn, service);
      case SLAVE -> slave(turn, service);
      case STOPPED -> {
        String cause =
            service.findings().reported().stream()
                .filter(problem -> problem.finding().endangersFailover())
                .flatMap(problem -> Stream.ofNullable(problem.source()))
                .findFirst()
                .orElse(null);
        turn.say(new RunnerReason.StoppedByItself(service.name(), cause));
        yield interrupted(turn, service).with(ServiceRun.Health.UNKNOWN).with(new Phase.Stopped());
      }
      case LIVE -> live(turn, service);
      default -> failed(turn, service, end);
    };
  }

  private static ServiceRun interrupted(Turn turn, ServiceRun service) {
    Duration interval = service.spec().statusInterval(turn.settings);
    return DependencyRules.obstacle(service) == null
        ? service.with(service.findings().interrupted(turn.now, interval))
        : service;
  }

  private static ServiceRun failed(Turn turn, ServiceRun service, Endings.End end) {
    ServiceRun.Health health = service.health();
    int failures = health.failures() + 1;
    int fall = service.spec().options().fall();
    if (failures >= fall) {
      ServiceRun excused = DependencyRules.afterFailedCheck(turn, service, end);
      return excused != null
          ? excused
          : Endings.takeDown(Endings.fail(turn, DependencyRules.answered(service).suspected(), end));
    }
    turn.say(new RunnerReason.CheckFailed(service.name(), end.outcome(), end.lastLine(), failures, fall));
    return service.with(new ServiceRun.Health(health.answer(), nextCheck(turn, service), failures, 0));
  }

  /** Its status says that it could be promoted. After a start or a 93 it must say so {@code rise} times. */
  private static ServiceRun passed(Turn turn, ServiceRun service) {
    ServiceRun.Health health = service.health();
    boolean rising = health.answer() == Phase.Answer.UNKNOWN || health.answer() == Phase.Answer.LIVE;
    int passes = health.passes() + 1;
    if (rising && service.promotion() == null && passes < service.spec().options().rise()) {
      return service.with(new ServiceRun.Health(health.answer(), nextCheck(turn, service), 0, passes));
    }
    return healthy(turn, service, Phase.Answer.READY);
  }

  static Moment nextCheck(Turn turn, ServiceRun service) {
    return turn.now.plus(service.spec().statusInterval(turn.settings));
  }

  /** Of a service that is down: only one that is promoted all the same is of interest. */
  static ServiceRun answeredFromRest(Turn turn, ServiceRun service, Phase.Asked asked, Endings.End end) {
    return end.code() == MASTER
        ? master(turn, service).with(new Phase.Demoting())
        : service.with(asked.down());
  }

  private static ServiceRun healthy(Turn turn, ServiceRun service, Phase.Answer answer) {
    if (answer == Phase.Answer.READY && service.health().answer() == Phase.Answer.LIVE) {
      turn.say(new RunnerReason.Promotable(service.name()));
    }
    ServiceRun settled = answer == Phase.Answer.MASTER ? service : service.with(StartBackoff.NONE);
    boolean confirms = answer == Phase.Answer.READY && service.isUnit();
    int passes = confirms ? Math.min(service.health().passes() + 1, ServiceRun.Health.CONFIRMING_PASSES) : 0;
    return settled.with(new ServiceRun.Health(answer, nextCheck(turn, service), 0, passes));
  }

  private static ServiceRun master(Turn turn, ServiceRun service) {
    if (service.promotion() == null) {
      turn.say(new RunnerReason.MasterWithoutLease(service.name()));
      return healthy(turn, service, Phase.Answer.MASTER).withPromotion(Promotion.unknown(service.spec()));
    }
    ServiceRun ready = healthy(turn, service, Phase.Answer.READY);
    return turn.wantsPromoted(service) ? ready.with(new Phase.Promoted()) : ready;
  }

  /** It stays marked as promoted: that promote's traces are gone is what only a demotion proves. */
  private static ServiceRun slave(Turn turn, ServiceRun service) {
    ServiceRun ready = passed(turn, service);
    if (service.phase() instanceof Phase.Promoted) {
      turn.say(new RunnerReason.SlaveThoughPromoted(service.name()));
      return interrupted(turn, ready).with(new Phase.Started());
    }
    return ready;
  }

  private static ServiceRun live(Turn turn, ServiceRun service) {
    if (service.health().answer() != Phase.Answer.LIVE) {
      turn.say(new RunnerReason.NotPromotable(service.name()));
    }
    if ((service.promotion() != null || turn.isHalfPromoted())
        && turn.goal instanceof Goal.Master master
        && !master.epoch().equals(turn.surrendered)) {
      turn.surrendered = master.epoch();
      turn.say(new RunnerReason.GivesUp(service.name(), master.epoch()));
    }
    ServiceRun waiting = healthy(turn, service, Phase.Answer.LIVE);
    if (service.spec().options().type() instanceof ServiceType.Vip) {
      Moment soon = nextCheck(turn, service).min(turn.now.plus(LINK_CHECK_INTERVAL));
      return waiting.with(new ServiceRun.Health(Phase.Answer.LIVE, soon));
    }
    return waiting;
  }
}
