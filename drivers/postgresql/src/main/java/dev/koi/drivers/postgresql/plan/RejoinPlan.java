package dev.koi.drivers.postgresql.plan;

/**
 * How a node becomes a standby.
 *
 * @param fetches whether it needs WAL from the archive
 */
public record RejoinPlan(Reason reason, boolean fetches) {

  /** What happens to the data. */
  public enum Step {
    /** It follows as it is. */
    ATTACH,
    /** A clone that is in place is started again. */
    START,
    /** A restored backup gets the WAL that it needs. */
    COMPLETE,
    /** What the master lacks is discarded. */
    REWIND,
    /** It is set aside, and a copy takes its place. */
    CLONE,
    /** Nothing; a person must decide. */
    REFUSE
  }

  /**
   * Each case, with its step and whether the data may hold the only copy of an acknowledged commit.
   */
  public enum Reason {
    NO_DATA(Step.CLONE, true),
    ORDERED(Step.CLONE, true),
    CLONE_IN_PLACE(Step.START, false),
    UNFINISHED(Step.CLONE, true),
    UNFINISHED_AND_REDUNDANT(Step.CLONE, false),
    OTHER_DATABASE(Step.REFUSE, true),
    UNUSED_DATABASE(Step.CLONE, false),
    PROMOTED_BY_HAND(Step.CLONE, true),
    BACKUP_FITS(Step.COMPLETE, true),
    BACKUP_LACKS_WAL(Step.CLONE, true),
    RESTORED_BY_HAND(Step.REFUSE, true),
    OTHER_HISTORY(Step.CLONE, true),
    IN_HISTORY(Step.ATTACH, false),
    MASTER_RESTORED(Step.CLONE, true),
    AHEAD_AND_ACKNOWLEDGED(Step.CLONE, true),
    WAL_GONE(Step.CLONE, false),
    WAL_GONE_AGAIN(Step.REFUSE, true),
    AHEAD(Step.REWIND, false);

    private final Step step;
    private final boolean keeps;

    Reason(Step step, boolean keeps) {
      this.step = step;
      this.keeps = keeps;
    }
  }

  public Step step() {
    return reason.step;
  }

  /** Whether only an order may delete the data, once it is set aside. */
  public boolean keeps() {
    return reason.keeps;
  }

  /** The reason as a sentence for the administrator. */
  public String explain(String node, String master, String data, long timeline) {
    String leftAlone =
        ". It is left as it is. To replace it with a clone, run `koi stop "
            + node
            + "`, move it away, and run `koi start "
            + node
            + "`.";
    return switch (reason) {
      case NO_DATA -> "This node has no data yet";
      case ORDERED -> "A new copy was ordered";
      case CLONE_IN_PLACE -> "A complete copy of " + master + " is in place";
      case UNFINISHED, UNFINISHED_AND_REDUNDANT -> "An earlier clone or rewind did not finish";
      case OTHER_DATABASE ->
          data + " holds user data and is not a replica of the database on " + master + leftAlone;
      case UNUSED_DATABASE -> "This node has another database, without user data";
      case PROMOTED_BY_HAND -> "This node was promoted outside koi";
      case BACKUP_FITS -> "This restored backup is in the history of " + master;
      case BACKUP_LACKS_WAL -> master + " does not have the WAL that this restored backup needs";
      case RESTORED_BY_HAND ->
          data
              + " was restored to a point in time, and the master "
              + master
              + " was not"
              + leftAlone;
      case OTHER_HISTORY ->
          "Timeline " + timeline + " of this node is not in the history of " + master;
      case IN_HISTORY -> "This node's data is in the history of " + master;
      case MASTER_RESTORED ->
          master + " was restored to an earlier time, so this node's data is kept";
      case AHEAD_AND_ACKNOWLEDGED ->
          "This node may hold acknowledged commits that " + master + " lacks, so its data is kept";
      case WAL_GONE -> master + " no longer has the WAL that this node needs";
      case WAL_GONE_AGAIN ->
          master
              + " has twice removed WAL before a new clone could stream it."
              + " Raise the setting max_slot_wal_keep_size, or try again with `koi replica reinit "
              + node
              + "`.";
      case AHEAD -> "This node has WAL that " + master + " lacks, without an acknowledged commit";
    };
  }
}
