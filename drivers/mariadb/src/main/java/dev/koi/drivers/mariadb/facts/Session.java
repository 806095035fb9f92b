package dev.koi.drivers.mariadb.facts;

/** A row of SHOW PROCESSLIST. */
public record Session(long id, String user, String command, String state, String statement) {

  public static Session of(Row row) {
    return new Session(
        row.number("Id"),
        row.text("User"),
        row.text("Command"),
        row.text("State"),
        row.text("Info"));
  }

  public boolean isClient() {
    return !user.equals("system user") && !command.equals("Daemon");
  }

  public boolean sendsLog() {
    return command.startsWith("Binlog Dump");
  }

  /** A receiver gets its own command only after its first connection. */
  public boolean receivesLog() {
    return command.equals("Slave_IO")
        || (!isClient() && command.equals("Connect") && state.contains("master"));
  }

  public boolean writesRelayLog() {
    return receivesLog() && state.startsWith("Queueing");
  }

  public boolean awaitsAcknowledgement() {
    return state.startsWith("Waiting for semi-sync ACK");
  }

  public boolean awaitsBackupLock() {
    return statement.startsWith("BACKUP STAGE") && state.equals("Waiting for backup lock");
  }

  /** A statement such as GRANT keeps the accounts locked while it waits for its acknowledgement. */
  public boolean readsAccounts() {
    return statement.startsWith("SELECT User FROM mysql.global_priv WHERE User");
  }

  public boolean isLoggedIn() {
    return isClient() && !user.equals("unauthenticated user");
  }
}
