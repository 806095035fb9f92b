package dev.koi.node.quorum;

/**
 * What is wrong with an external store.
 *
 * @param detail the store's own message, or a clause that says what was found; may be empty
 */
public record StoreTrouble(Cause cause, String detail) {

  /** The kinds, by what an administrator must do. */
  public enum Cause {
    UNREACHABLE,
    /** etcd answers, and has no leader of its own. */
    NO_LEADER,
    TIMEOUT,
    QUOTA,
    /** A request is too large, or a transaction has too many operations. */
    LIMITS,
    AUTHENTICATION,
    PERMISSION,
    TLS,
    /** etcd went back to an older state. */
    RESTORED,
    /** The prefix is empty, and this elector may not begin a new store. */
    EMPTY,
    /** A restore found data under the prefix, and may not overwrite it. */
    OCCUPIED,
    /** The prefix belongs to another cluster, or to a newer format. */
    FOREIGN,
    /** Keys under the prefix are missing or unreadable. */
    DAMAGED,
  }
}
