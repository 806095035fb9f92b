package dev.koi.drivers.mariadb.facts;

/**
 * How a primary's commits wait.
 *
 * @param waits every setting is as SAFETY Q1 needs it, and the server has not given up
 * @param unacknowledged counts the commits that ended without an acknowledgement
 * @param acknowledgers how many connected replicas acknowledge
 */
public record CommitFacts(boolean waits, long unacknowledged, long acknowledgers) {
  /** A hundred years. The largest value would overflow the server's deadline. */
  public static final long TIMEOUT_MILLIS = 3_153_600_000_000L;

  public static CommitFacts of(Row variables, Row status) {
    return new CommitFacts(
        variables.flag("enabled")
            && variables.text("timeout").equals(String.valueOf(TIMEOUT_MILLIS))
            && variables.text("point").equals("AFTER_SYNC")
            && variables.flag("alone")
            && status.flag("Rpl_semi_sync_master_status"),
        status.number("Rpl_semi_sync_master_no_tx"),
        status.number("Rpl_semi_sync_master_clients"));
  }
}
