package dev.koi.core.service;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes a login as a URL, with the time-outs of docs/how-to/connect-applications.md. */
public final class ConnectionString {

  private static final String HEX = "0123456789ABCDEF";

  private ConnectionString() {}

  /** Whether the driver picks the master from a list. */
  public static boolean takesSeveralHosts(DatabaseLogin.Server server, DatabaseDriver driver) {
    return server != DatabaseLogin.Server.MARIADB
        && (driver == DatabaseDriver.LIBPQ || driver == DatabaseDriver.JDBC);
  }

  /** Why the driver cannot use this login; empty if it can. */
  public static Optional<String> objection(DatabaseLogin login) {
    DatabaseDriver driver = login.driver();
    boolean mariadb = login.server() == DatabaseLogin.Server.MARIADB;
    boolean fits =
        switch (driver) {
          case LIBPQ, PQ -> !mariadb;
          case MARIADB -> mariadb;
          case JDBC, PLAIN -> true;
        };
    if (!fits) {
      return Optional.of(
          driver.word() + " is no driver for " + (mariadb ? "MariaDB" : "PostgreSQL"));
    }
    if (login.address() == null && !takesSeveralHosts(login.server(), driver)) {
      return Optional.of(
          "the driver %s needs one address; give the group %s a virtual IP or a DNS name"
              .formatted(driver.word(), login.place().group()));
    }
    // Connector/J decodes nothing in its URL.
    if (mariadb
        && driver != DatabaseDriver.PLAIN
        && ((login.user() + login.password()).contains("&") || login.database().contains("?"))) {
      return Optional.of(
          "MariaDB's driver cannot have & in the user or password of its URL, nor ? in the"
              + " database");
    }
    return Optional.empty();
  }

  /**
   * The URL, with the password.
   *
   * @param nodes the addresses of the service's nodes, for a login without an address
   * @param authority the file with which the server is verified; null if it cannot be
   */
  public static String of(DatabaseLogin login, List<String> nodes, @Nullable String authority) {
    String hosts =
        (login.address() == null ? nodes : List.of(login.address().split(",", -1)))
            .stream()
                .map(host -> host.contains(":") ? "[" + host.replace("%", "%25") + "]" : host)
                .map(host -> host + ":" + login.port())
                .collect(Collectors.joining(","));
    boolean mariadb = login.server() == DatabaseLogin.Server.MARIADB;
    if (mariadb && login.driver() != DatabaseDriver.PLAIN) {
      // Version 2 of the driver, which Debian has, knows only useSsl.
      return "jdbc:mariadb://%s/%s?user=%s&password=%s&connectTimeout=3000&socketTimeout=30000%s"
          .formatted(
              hosts,
              login.database(),
              login.user(),
              login.password(),
              authority == null
                  ? ""
                  : "&sslMode=verify-full&useSsl=true&serverSslCert=" + authority);
    }
    String place = hosts + "/" + encoded(login.database());
    String user = encoded(login.user());
    String password = encoded(login.password());
    String options = mariadb ? "" : postgresqlOptions(login, authority);
    if (login.driver() == DatabaseDriver.JDBC) {
      return "jdbc:postgresql://%s?user=%s&password=%s&%s"
          .formatted(place, user, password, options);
    }
    return "%s://%s:%s@%s%s"
        .formatted(
            mariadb ? "mysql" : "postgresql",
            user,
            password,
            place,
            options.isEmpty() ? "" : "?" + options);
  }

  private static String postgresqlOptions(DatabaseLogin login, @Nullable String authority) {
    boolean pooled = login.server() == DatabaseLogin.Server.PGBOUNCER;
    List<String> options = new ArrayList<>();
    switch (login.driver()) {
      case LIBPQ ->
          options.add(
              pooled
                  ? "connect_timeout=30&keepalives_idle=2&keepalives_interval=1&tcp_user_timeout=5000"
                  : "target_session_attrs=read-write&connect_timeout=3&keepalives_idle=5"
                      + "&keepalives_interval=1&tcp_user_timeout=10000");
      case PQ ->
          options.add(pooled ? "connect_timeout=30&binary_parameters=yes" : "connect_timeout=3");
      case JDBC ->
          options.add(
              (pooled ? "prepareThreshold=0" : "targetServerType=primary&hostRecheckSeconds=1")
                  + "&connectTimeout=3&socketTimeout=30");
      case MARIADB, PLAIN -> {}
    }
    if (authority != null) {
      options.add("sslmode=verify-full&sslrootcert=" + encoded(authority).replace("%2F", "/"));
    } else if (login.driver() == DatabaseDriver.PQ) { // it has no mode that tries both
      options.add(login.tls() == DatabaseLogin.Tls.OFF ? "sslmode=disable" : "sslmode=require");
    }
    return String.join("&", options);
  }

  /** As it stands in a URL. */
  public static String encoded(String text) {
    StringBuilder result = new StringBuilder();
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      if (each > 0 && (Character.isLetterOrDigit(each) || "-._~".indexOf(each) >= 0)) {
        result.append((char) each);
      } else {
        result.append('%').append(HEX.charAt((each >> 4) & 15)).append(HEX.charAt(each & 15));
      }
    }
    return result.toString();
  }
}
