package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One service: what is known of it and where it is.
 *
 * @param gone not in the folder any more: taken down by what is known of it, then forgotten
 * @param running its one script that runs; null if none
 * @param promotion not null while it may be promoted
 * @param failure not null from a failure until the group recovers
 * @param sessions launches of which processes may live; a cut kills them all
 * @param pruning a survey of sessions that may be forgotten; null while none is under way
 * @param message what went wrong, or what a script said last
 */
record ServiceRun(
    ServiceSpec spec,
    boolean gone,
    Phase phase,
    @Nullable Running running,
    @Nullable Promotion promotion,
    @Nullable Failure failure,
    Health health,
    Set<Long> sessions,
    @Nullable Pruning pruning,
    @Nullable String message,
    StartBackoff backoff,
    Findings findings,
    Dependence dependence) {

  ServiceRun {
    sessions = Collections.unmodifiableSet(new TreeSet<>(sessions));
  }

  /**
   * That it failed.
   *
   * @param told whether the script {@code failed} has run for it
   */
  record Failure(boolean told) {}

  /**
   * What its status said last.
   *
   * @param due when it is asked again; null: at once
   * @param failures checks in a row that failed, fewer than {@code fall}
   * @param passes checks in a row that passed while it was not ready, fewer than {@code rise}; of a unit
   *     that is ready, those since it began, up to {@link #CONFIRMING_PASSES}
   * @param postponed how often a suspension or a pause has put off its check since one last counted
   */
  record Health(Phase.Answer answer, @Nullable Moment due, int failures, int passes, int postponed) {

    Health(Phase.Answer answer, @Nullable Moment due, int failures, int passes) {
      this(answer, due, failures, passes, 0);
    }

    Health(Phase.Answer answer, @Nullable Moment due) {
      this(answer, due, 0, 0);
    }

    /** The first check of a unit comes at once, when even a program that cannot work still runs. */
    static final int CONFIRMING_PASSES = 2;

    static final Health UNKNOWN = new Health(Phase.Answer.UNKNOWN, null);
    static final Health RESTED = new Health(Phase.Answer.RESTED, null);
  }

  /** A survey of {@code ids}, to forget those without a process. */
  record Pruning(long ticket, Set<Long> ids) {}

  static ServiceRun found(ServiceSpec spec) {
    return new ServiceRun(
        spec, false, new Phase.Stopped(), null, null, null, Health.UNKNOWN, Set.of(), null, null,
        StartBackoff.NONE, Findings.NONE, Dependence.NONE);
  }

  ServiceName name() {
    return spec.name();
  }

  /** Its next status does not wait for the interval. */
  ServiceRun dueNow() {
    return with(new Health(health.answer(), null, health.failures(), health.passes(), health.postponed()));
  }

  boolean isReady() {
    return phase.isUp() && (health.answer() == Phase.Answer.READY || ranksOnly());
  }

  /**
   * Whether {@link RankingRule} reads its status. Not while it may be promoted by scripts that it had before
   * its settings changed: that status is needed for safety.
   */
  boolean ranksOnly() {
    return spec.options().ranksOnly()
        && spec.setup().isRunnable()
        && (promotion == null || promotion.bare())
        && !spec.scripts().containsKey(Action.PROMOTE)
        && !spec.scripts().containsKey(Action.DEMOTE);
  }

  /** Whether somebody else promoted it, or may have. */
  boolean isStray() {
    boolean open = phase instanceof Phase.Asked || health.answer() == Phase.Answer.RESTED;
    return promotion == null
        ? !phase.isDown() && open
        : health.answer() == Phase.Answer.MASTER || (open && promotion.epoch().equals(Epoch.NONE));
  }

  /**
   * The same on its way down. Whoever worked on it in maintenance may have promoted it, and it has not said
   * since that it is not: then it goes down as if it were.
   */
  ServiceRun suspected() {
    boolean open = promotion == null && health.answer() == Phase.Answer.RESTED;
    Promotion unknown = Promotion.begun(Epoch.NONE, spec);
    return open && !unknown.bare() ? withPromotion(unknown) : this;
  }

  /** The script as it is now; else, while it may be promoted, as it was then. Null if there is none. */
  @Nullable Script script(Action action) {
    Script now = spec.scripts().get(action);
    return now == null && promotion != null ? promotion.scripts().get(action) : now;
  }

  /** There at promote, and not now: whatever runs in its place proves nothing. */
  boolean lost(Action action) {
    return promotion != null
        && promotion.scripts().containsKey(action)
        && !spec.scripts().containsKey(action);
  }

  /** When the periodic check that runs counts as slow; null if none runs. */
  @Nullable Moment checkIsSlowAt() {
    boolean periodic = phase.isUp() && health.answer() != Phase.Answer.UNKNOWN;
    return running != null && running.action() == Action.STATUS && periodic
        ? running.begun().plus(Running.SLOW_CHECK)
        : null;
  }

  /** Leaves out a periodic check unless it is slow, since each change is sent to all electors. */
  ServiceReport report(Moment now) {
    Moment slow = checkIsSlowAt();
    return slow != null && now.isBefore(slow) ? reportWith(null) : report();
  }

  ServiceReport report() {
    return reportWith(running == null ? null : running.action());
  }

  private ServiceReport reportWith(@Nullable Action action) {
    boolean failed = failure != null || spec.disabled();
    boolean doubtful = promotion != null && promotion.doubtful();
    String cause = message == null ? "" : ": " + message;
    String shown = doubtful ? "may still be promoted" + cause : message;
    return new ServiceReport(name(), phase.shown(), action, failed, shown, null, isUnconfirmed());
  }

  boolean isUnit() {
    return spec.options().type() instanceof ServiceType.Systemd;
  }

  private boolean isUnconfirmed() {
    TypeAdapter adapter = spec.setup().adapter();
    boolean onlyOnMaster = adapter != null && adapter.role() == ServiceRole.MASTER;
    boolean runsHere = onlyOnMaster ? phase instanceof Phase.Promoted : phase.isUp();
    boolean isNew = isUnit() && health.passes() < Health.CONFIRMING_PASSES;
    return runsHere && !ranksOnly() && (isNew || health.failures() > 0);
  }

  /** Other settings may add an archive (SAFETY S3). */
  ServiceRun with(ServiceSpec nextSpec, boolean nextGone) {
    return new ServiceRun(
        nextSpec, nextGone, phase, running, promotion, failure, health, sessions, pruning, message, backoff,
        nextSpec.equals(spec) ? findings : findings.withLocalWrites(false), dependence);
  }

  ServiceRun with(Phase next) {
    return new ServiceRun(
        spec, gone, next, running, promotion, failure, health, sessions, pruning, message, backoff,
        findings, dependence);
  }

  ServiceRun with(Health next) {
    return new ServiceRun(
        spec, gone, phase, running, promotion, failure, next, sessions, pruning, message, backoff,
        findings, dependence);
  }

  ServiceRun with(StartBackoff next) {
    return next.equals(backoff)
        ? this
        : new ServiceRun(
            spec, gone, phase, running, promotion, failure, health, sessions, pruning, message, next,
            findings, dependence);
  }

  ServiceRun with(Findings next) {
    return new ServiceRun(
        spec, gone, phase, running, promotion, failure, health, sessions, pruning, message, backoff, next,
        dependence);
  }

  ServiceRun with(Dependence next) {
    return new ServiceRun(
        spec, gone, phase, running, promotion, failure, health, sessions, pruning, message, backoff,
        findings, next);
  }

  ServiceRun withRunning(@Nullable Running next) {
    return new ServiceRun(
        spec, gone, phase, next, promotion, failure, health, sessions, pruning, message, backoff,
        findings, dependence);
  }

  ServiceRun withPromotion(@Nullable Promotion next) {
    return new ServiceRun(
        spec, gone, phase, running, next, failure, health, sessions, pruning, message, backoff,
        findings, dependence);
  }

  ServiceRun withFailure(@Nullable Failure next) {
    return new ServiceRun(
        spec, gone, phase, running, promotion, next, health, sessions, pruning, message, backoff,
        findings, dependence);
  }

  ServiceRun withSessions(Set<Long> next, @Nullable Pruning nextPruning) {
    return new ServiceRun(
        spec, gone, phase, running, promotion, failure, health, next, nextPruning, message, backoff,
        findings, dependence);
  }

  ServiceRun withMessage(@Nullable String next) {
    return new ServiceRun(
        spec, gone, phase, running, promotion, failure, health, sessions, pruning, next, backoff,
        findings, dependence);
  }
}
