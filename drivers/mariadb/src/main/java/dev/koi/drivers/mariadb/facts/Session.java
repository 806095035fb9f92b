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

  public boolean receivesLog() {
    return command.equals("Slave_IO");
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
}
