package dev.koi.drivers.mariadb.plan;

/** Writes values into statements, for a session with an empty sql_mode. */
public final class Sql {
  private Sql() {}

  public static String text(Object value) {
    return "'" + value.toString().replace("\\", "\\\\").replace("'", "''") + "'";
  }

  public static String name(String identifier) {
    return "`" + identifier.replace("`", "``") + "`";
  }

  public static String account(String user) {
    return text(user) + "@'%'";
  }
}
