package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.contract.Text;

/**
 * Commits that wait for a standby can use up the connections that this standby needs. MariaDB keeps
 * only one for privileged accounts, so the limit rises whenever that one is taken.
 */
public record ConnectionLimit(long configured, long present) {
  private static final long RESERVE = 20;

  /** Takes an earlier {@link #text}, which no longer counts if somebody else has set the limit. */
  public static ConnectionLimit of(long present, String noted) {
    return new ConnectionLimit(
        noted.endsWith(" " + present)
            ? Text.number("the noted max_connections", Text.before(noted, " "))
            : present,
        present);
  }

  public ConnectionLimit next(long connected) {
    return new ConnectionLimit(configured, Math.clamp(connected, configured, configured + RESERVE));
  }

  public String text() {
    return configured + " " + present;
  }
}
