package dev.koi.core.rollout;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The revisions of the cluster definition and the state of their roll-out. It is one value of the
 * store, replaced only by compare-and-set, so that no change overwrites another.
 *
 * @param current the revision that the nodes shall have; 0 if there is none
 * @param revisions newest first
 * @param rollout null before the first
 */
public record DefinitionLog(
    long current, List<Revision> revisions, @Nullable Rollout rollout, Holds holds) {

  public static final DefinitionLog EMPTY = new DefinitionLog(0, List.of(), null, Holds.NONE);

  public static final int MAX_REVISIONS = 20;

  /** Of all revisions together: under a quarter of what the store holds. */
  private static final int MAX_PIECES = 128;

  /** Of each text in the log, so that all revisions fit into one value. */
  private static final int MAX_TEXT = 200;

  private static final int MAX_FAILURE = 400;
  private static final int MAX_OUTCOMES = 2_000;

  public DefinitionLog {
    revisions = List.copyOf(revisions);
  }

  /** Null if it is not kept any more. */
  public @Nullable Revision revision(long number) {
    return number == 0
        ? Revision.NONE
        : revisions.stream().filter(r -> r.number() == number).findFirst().orElse(null);
  }

  public Revision currentRevision() {
    return Objects.requireNonNull(revision(current));
  }

  public long highest() {
    return revisions.isEmpty() ? 0 : revisions.getFirst().number();
  }

  public boolean isRollingOut() {
    return rollout != null && rollout.isUnderWay();
  }

  /** That of the latest roll-out, which must exist. */
  public Procedure procedure() {
    return Procedure.of(Objects.requireNonNull(rollout).operation());
  }

  /** What the leader works towards; null if it must leave the nodes as they are. */
  public @Nullable Target target() {
    if (rollout != null && rollout.isUnderWay()) {
      RolloutOptions options = rollout.options();
      return rollout.phase() == Rollout.Phase.RUNNING || !procedure().installsRevision()
          ? procedure().target(rollout.id(), currentRevision(), highest(), options)
          : Target.of(
              Target.Mode.TAKE_BACK,
              -rollout.id(),
              currentRevision(),
              highest(),
              options.forTakingBack());
    }
    return revisions.isEmpty() || currentRevision().failure() != null
        ? null
        : Target.of(Target.Mode.CATCH_UP, 0, currentRevision(), highest(), RolloutOptions.DEFAULT);
  }

  /**
   * Begins the roll-out of a revision, which may be the current one.
   *
   * @param restorable whether every node has had the current revision or an earlier one
   */
  public DefinitionLog begin(Revision next, Rollout.Start start, boolean restorable) {
    boolean isNew = next.number() != current;
    List<Revision> kept = new ArrayList<>(revisions);
    if (isNew) {
      kept.addFirst(shortened(next));
    }
    while (kept.size() > 2
        && (kept.size() > MAX_REVISIONS
            || kept.stream().mapToInt(Revision::pieces).sum() > MAX_PIECES)) {
      kept.remove(kept.size() - (kept.getLast().number() == current ? 2 : 1));
    }
    long former = restores(next.number(), restorable) ? current : Rollout.NO_FORMER;
    return new DefinitionLog(
        next.number(), kept, running(start, next.number(), former, null), holds);
  }

  /** Whether a failed roll-out of the revision with this number would be taken back. */
  public boolean restores(long number, boolean restorable) {
    return number != current && restorable && currentRevision().failure() == null;
  }

  /** The units that the latest roll-out took over, if it has failed and was not taken back. */
  List<RunningUnit> unitsOfFailedChange() {
    UnitTakeover takeover =
        rollout != null && rollout.phase() == Rollout.Phase.FAILED
            ? rollout.options().takeover()
            : null;
    return takeover == null ? List.of() : takeover.units();
  }

  /** Begins a conversion, which rolls out this revision. */
  public DefinitionLog begin(Revision next, Operation conversion, Rollout.Start start) {
    return begin(next, start, true).with(conversion);
  }

  /** Begins an operation on a service. */
  public DefinitionLog begin(Operation operation, Rollout.Start start) {
    return new DefinitionLog(
        current, revisions, running(start, current, Rollout.NO_FORMER, operation), holds);
  }

  private static Rollout running(
      Rollout.Start start, long revision, long former, @Nullable Operation operation) {
    return new Rollout(
        start.id(),
        Rollout.Phase.RUNNING,
        revision,
        former,
        operation,
        start.options(),
        start.timeMillis(),
        cut(start.by(), MAX_TEXT),
        null,
        start.faults(),
        operation == null || operation.drill() == null ? null : cut(start.reason(), MAX_TEXT));
  }

  /** The scheduler has stopped the running operation. */
  public DefinitionLog failed(RolloutFailure why) {
    return procedure().onFailure(this, why);
  }

  /** The operation has failed, and undoes its own work in this stage. */
  DefinitionLog takingBack(Operation next, String why) {
    Rollout was = Objects.requireNonNull(rollout);
    String earlier = was.failure() == null ? "" : was.failure() + "; ";
    Rollout back = was.with(next).in(Rollout.Phase.TAKING_BACK, earlier + cut(why, MAX_FAILURE));
    return new DefinitionLog(current, revisions, back, holds);
  }

  /** The running drill is over; {@code whereabouts} continues the cause of a failure. */
  public DefinitionLog drilled(String whereabouts) {
    Rollout was = Objects.requireNonNull(rollout);
    return was.failure() == null
        ? finished()
        : new DefinitionLog(
            current, revisions, was.in(Rollout.Phase.FAILED, was.failure() + whereabouts), holds);
  }

  /** The running operation has failed or was cancelled. */
  public DefinitionLog failed(String why) {
    return procedure().onStop(this, why);
  }

  /** The operation has failed, but only this stage can tell how it ends. */
  DefinitionLog continuing(Operation next, String why) {
    Rollout open =
        Objects.requireNonNull(rollout).with(next).in(Rollout.Phase.RUNNING, cut(why, MAX_FAILURE));
    return new DefinitionLog(current, revisions, open, holds);
  }

  /** With {@code blamesRevision}, a revision that it rolls out has failed, and is taken back. */
  DefinitionLog stopped(String why, boolean blamesRevision) {
    Rollout was = Objects.requireNonNull(rollout);
    String text = Objects.requireNonNull(cut(why, MAX_FAILURE));
    boolean isNew = blamesRevision && currentRevision().timeMillis() == was.startedMillis();

    List<Revision> marked =
        revisions.stream().map(r -> isNew && r.number() == current ? r.failed(text) : r).toList();
    UnitTakeover takeover = was.options().takeover();
    String advice = takeover == null ? "" : continuation(takeover.recoveryAdvice());
    return was.former() == Rollout.NO_FORMER || !blamesRevision
        ? new DefinitionLog(current, marked, was.in(Rollout.Phase.FAILED, text + advice), holds)
        : new DefinitionLog(was.former(), marked, was.in(Rollout.Phase.TAKING_BACK, text), holds);
  }

  /** Every node that is heard has reached the target, or has failed to take it back. */
  public DefinitionLog finished() {
    Rollout was = Objects.requireNonNull(rollout);
    boolean forward = was.phase() == Rollout.Phase.RUNNING;
    Rollout.Phase next = forward ? Rollout.Phase.DONE : Rollout.Phase.TAKEN_BACK;
    return new DefinitionLog(
        current, revisions, was.in(next, forward ? null : was.failure()), holds);
  }

  /** The running operation has reached its next stage. */
  public DefinitionLog with(Operation next) {
    return new DefinitionLog(current, revisions, Objects.requireNonNull(rollout).with(next), holds);
  }

  /** What has become of the units continues the cause of the failure. */
  public DefinitionLog with(RolloutAction.ReturnUnits units) {
    Rollout was = Objects.requireNonNull(rollout);
    Rollout next =
        was.with(was.options().takingOver(units.next()))
            .in(was.phase(), was.failure() + continuation(units.outcomes()));
    return new DefinitionLog(current, revisions, next, holds);
  }

  private static String continuation(List<String> texts) {
    String all =
        texts.stream().map(text -> "; " + cut(text, MAX_FAILURE)).collect(Collectors.joining());
    return Objects.requireNonNull(cut(all, MAX_OUTCOMES));
  }

  public DefinitionLog with(Holds next) {
    return new DefinitionLog(current, revisions, rollout, next);
  }

  /** The latest revision before the current one that did not fail; null if it is not kept. */
  public @Nullable Revision previous() {
    return before(current);
  }

  @Nullable Revision before(long number) {
    for (Revision revision : revisions) {
      if (revision.number() < number && revision.failure() == null) {
        return revision;
      }
    }
    return number > 0 && revisions.getLast().number() == 1 ? Revision.NONE : null;
  }

  private static Revision shortened(Revision r) {
    return new Revision(
        r.number(),
        r.origin(),
        r.bundle(),
        r.pieces(),
        r.timeMillis(),
        cut(r.by(), MAX_TEXT),
        cut(r.reason(), MAX_TEXT),
        Objects.requireNonNull(cut(r.summary(), MAX_TEXT)),
        null);
  }

  /** Cuts to so many bytes of JSON. */
  private static @Nullable String cut(@Nullable String text, int max) {
    if (text == null) {
      return null;
    }
    StringBuilder out = new StringBuilder();
    int bytes = 0;
    for (int point : text.codePoints().toArray()) {
      bytes += point == '"' || point == '\\' ? 2 : point < 0x80 ? 1 : 4;
      if (bytes > max) {
        return out + "...";
      }
      out.appendCodePoint(Character.isISOControl(point) ? ' ' : point);
    }
    return out.toString();
  }
}
