package dev.koi.core.lease;

import org.jspecify.annotations.Nullable;

/**
 * The word of a cell by which daemon and guards agree on a suspension (SAFETY S1). guard/README.md
 * has its layout.
 */
public record Suspension(long word) {

  /** Of a group that runs, and is demoted when its lease lapses. */
  public static final Suspension NONE = new Suspension(0);

  private static final long STATE_BITS = 0b11;
  private static final long SCOPE_BITS = 0b1100;
  private static final long PERMIT = 1 << 4;
  private static final long NO_COMMANDS = 1 << 5;
  private static final long LOCAL_WRITES = 1 << 6;
  private static final long NEEDS_ANSWER = 1 << 7;
  private static final long ONE_CHANGE = 1 << 8;

  /** How far the guards are. */
  public enum State {
    RUNNING(0),
    SUSPENDING(1),
    SUSPENDED(2),
    RESUMING(3);

    private final long bits;

    State(long bits) {
      this.bits = bits;
    }
  }

  /** What the guards freeze. */
  public enum Scope {
    /** Only what was started under the epoch, because the group has nothing else but addresses. */
    EPOCH_TREE(0b0100, 1),
    /** Also the base tree, with databases that all say that they write only to their own files. */
    LOCAL_DATABASES(0b1000, 2),
    /** The same with any other database, so the guards wait until every system call has ended. */
    BASE_TREE(0b1000, 3),
    /** The same by a user's declaration, so no process may have left the trees. */
    DECLARED_TREES(0b1100, 4);

    private final long bits;
    private final int width;

    Scope(long bits, int width) {
      this.bits = bits;
      this.width = width;
    }

    /** Whether it asks more of the guards than the other does. */
    public boolean isWiderThan(Scope other) {
      return width > other.width;
    }
  }

  public State state() {
    return State.values()[(int) (word & STATE_BITS)];
  }

  public boolean isPermitted() {
    return (word & PERMIT) != 0;
  }

  /** Whether the group may be frozen now. */
  public boolean isActive() {
    return (word & STATE_BITS) != State.RUNNING.bits;
  }

  /** Whether the guards, and not a demotion, deal with a lapse of the lease. */
  public boolean coversLapse() {
    return isPermitted() || isActive();
  }

  public boolean freezesBaseTree() {
    return (word & SCOPE_BITS) >= Scope.BASE_TREE.bits;
  }

  /** Whether the guards end a suspension at Lhard, since the daemon has not seen it (SAFETY S9). */
  public boolean needsAnswer() {
    return (word & NEEDS_ANSWER) != 0;
  }

  /**
   * Completes a {@link #requested} word. In class fence the daemon sets that bit before each
   * suspension, so its first store during one is its answer.
   */
  public Suspension forClass(GroupClass kind) {
    boolean mayBegin = isActive() ? state() == State.RESUMING : isPermitted();
    return kind == GroupClass.FENCE && mayBegin ? new Suspension(word | NEEDS_ANSWER) : this;
  }

  /** The next state. */
  public Suspension in(State next) {
    return new Suspension((word & ~STATE_BITS) + next.bits + ONE_CHANGE);
  }

  /** For the next epoch of the cell. */
  public Suspension cleared() {
    return in(State.RUNNING).requested(null, false);
  }

  /** For an epoch that no command of {@code koi exec} can have joined yet (SAFETY S3). */
  public Suspension withoutCommands() {
    return new Suspension(word | NO_COMMANDS);
  }

  /** For a word of a predecessor: 0.5.0 keeps these bits without keeping them true (SAFETY S3). */
  public Suspension inherited() {
    return new Suspension(word & ~(NO_COMMANDS | LOCAL_WRITES));
  }

  /**
   * The word that the daemon stores. The scope stays while trees may be frozen, because the thaw
   * needs it.
   *
   * @param permit null withdraws it
   * @param resume whether a promotion could begin now (SAFETY S4)
   */
  public Suspension requested(@Nullable Scope permit, boolean resume) {
    long next = word & ~(PERMIT | LOCAL_WRITES | NEEDS_ANSWER);
    if (permit != null && (!isActive() || (word & SCOPE_BITS) == permit.bits)) {
      next = (next & ~SCOPE_BITS) | permit.bits | PERMIT;
      next |= permit == Scope.LOCAL_DATABASES ? LOCAL_WRITES : 0;
    }
    Suspension permitted = new Suspension(next);
    return resume && isActive() && state() != State.RESUMING
        ? permitted.in(State.RESUMING)
        : permitted;
  }
}
