package dev.koi.services;

import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.service.ServicePlace;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code database_login} of service.conf, which the definition writes for {@code uses}.
 */
public final class LoginSection {

  private LoginSection() {}

  /** The section's keys and values. */
  public static Map<String, String> write(DatabaseLogin login) {
    Map<String, String> values = new TreeMap<>();
    values.put("server", login.server().name().toLowerCase(Locale.ROOT));
    values.put("port", Integer.toString(login.port()));
    values.put("tls", login.tls().name().toLowerCase(Locale.ROOT));
    values.put("database", login.database());
    values.put("user", login.user());
    values.put("password", login.password());
    if (login.address() != null) {
      values.put("address", login.address());
    }
    return values;
  }

  /**
   * Reads them.
   *
   * @param driver null for the server's usual one
   * @throws IllegalArgumentException if a value is missing or wrong
   */
  static DatabaseLogin read(
      ServicePlace place, Map<String, String> values, @Nullable DatabaseDriver driver) {
    var server = DatabaseLogin.Server.valueOf(required(values, "server").toUpperCase(Locale.ROOT));
    return new DatabaseLogin(
        place,
        server,
        values.get("address"),
        Integer.parseInt(required(values, "port")),
        DatabaseLogin.Tls.valueOf(required(values, "tls").toUpperCase(Locale.ROOT)),
        required(values, "database"),
        required(values, "user"),
        required(values, "password"),
        driver == null ? server.usualDriver() : driver);
  }

  private static String required(Map<String, String> values, String key) {
    String value = values.get(key);
    if (value == null) {
      throw new IllegalArgumentException("it lacks " + key);
    }
    return value;
  }
}
