package dev.koi.drivers.mariadb.facts;

import java.util.Set;

/** What a node holds when it is told to follow. */
public record LocalData(GtidState state, Set<Trait> traits) {

  /** What the driver's markers and the data directory say. */
  public enum Trait {
    /** There is a database with a schema of a user, or one that koi has used. */
    USED,
    /** It has been koi's master, or has followed one. */
    MEMBER,
    /** It was a replica before koi saw it. */
    WAS_REPLICA,
    /** It was the primary, and its server has not run since. */
    UNRECOVERED,
    /** It has been written to while it was no master. */
    ERRANT,
    /** No client has done that. */
    ONLY_BY_RECOVERY,
    /** It was handed back, and has not been master since. */
    HANDED_BACK,
    /** It may lack transactions that its GTIDs name. */
    INCOMPLETE,
    /** It may have writes of its own that its GTIDs do not show. */
    HIDDEN_WRITES,
    /** The master has longer timestamps than every master that it has followed. */
    SHORT_TIMESTAMPS,
    /** The administrator has ordered a new copy. */
    REINIT
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }
}
