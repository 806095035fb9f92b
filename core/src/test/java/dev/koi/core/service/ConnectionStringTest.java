package dev.koi.core.service;

import static dev.koi.core.service.DatabaseDriver.JDBC;
import static dev.koi.core.service.DatabaseDriver.LIBPQ;
import static dev.koi.core.service.DatabaseDriver.PLAIN;
import static dev.koi.core.service.DatabaseDriver.PQ;
import static dev.koi.core.service.DatabaseLogin.Server.MARIADB;
import static dev.koi.core.service.DatabaseLogin.Server.PGBOUNCER;
import static dev.koi.core.service.DatabaseLogin.Server.POSTGRESQL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.service.DatabaseLogin.Server;
import dev.koi.core.service.DatabaseLogin.Tls;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The expected options are those of docs/how-to/connect-applications.md and tls.md. */
class ConnectionStringTest {

  private @Nullable String address = "db";
  private @Nullable String authority;
  private Tls tls = Tls.OFF;
  private String database = "shop";
  private String password = "pw";

  private DatabaseLogin login(Server server, DatabaseDriver driver) {
    ServicePlace place = ServicePlace.parse("data/sql");
    return new DatabaseLogin(place, server, address, 5000, tls, database, "app", password, driver);
  }

  private String url(Server server, DatabaseDriver driver) {
    return ConnectionString.of(login(server, driver), List.of("a", "2001:db8::2"), authority);
  }

  private Optional<String> objection(Server server, DatabaseDriver driver) {
    return ConnectionString.objection(login(server, driver));
  }

  @Test
  void eachDriverGetsTheTimeoutsOfTheManual() {
    assertThat(url(POSTGRESQL, LIBPQ))
        .isEqualTo(
            "postgresql://app:pw@db:5000/shop?target_session_attrs=read-write&connect_timeout=3"
                + "&keepalives_idle=5&keepalives_interval=1&tcp_user_timeout=10000");
    assertThat(url(POSTGRESQL, JDBC))
        .isEqualTo(
            "jdbc:postgresql://db:5000/shop?user=app&password=pw&targetServerType=primary"
                + "&hostRecheckSeconds=1&connectTimeout=3&socketTimeout=30");
    assertThat(url(MARIADB, DatabaseDriver.MARIADB))
        .isEqualTo(
            "jdbc:mariadb://db:5000/shop?user=app&password=pw"
                + "&connectTimeout=3000&socketTimeout=30000");
    assertThat(url(POSTGRESQL, PLAIN)).isEqualTo("postgresql://app:pw@db:5000/shop");
    assertThat(url(MARIADB, PLAIN)).isEqualTo("mysql://app:pw@db:5000/shop");
  }

  @Test
  void clientsOfPgBouncerGetTheOptionsForTransactionPooling() {
    assertThat(url(PGBOUNCER, LIBPQ))
        .endsWith(
            "?connect_timeout=30&keepalives_idle=2&keepalives_interval=1&tcp_user_timeout=5000");
    assertThat(url(PGBOUNCER, PQ)).contains("connect_timeout=30", "binary_parameters=yes");
    assertThat(url(PGBOUNCER, JDBC))
        .endsWith("=pw&prepareThreshold=0&connectTimeout=3&socketTimeout=30");
  }

  @Test
  void theServerIsVerifiedWithAnAuthorityAndLibPqIsAlwaysToldWhetherToUseTls() {
    assertThat(url(POSTGRESQL, PQ)).endsWith("&sslmode=disable");
    tls = Tls.ISSUED;
    assertThat(url(POSTGRESQL, PQ)).endsWith("&sslmode=require");
    authority = "/my ca.crt";
    assertThat(url(POSTGRESQL, PQ)).endsWith("&sslmode=verify-full&sslrootcert=/my%20ca.crt");
    assertThat(url(MARIADB, JDBC))
        .endsWith("&sslMode=verify-full&useSsl=true&serverSslCert=/my ca.crt");
  }

  @Test
  void withoutAnAddressTheNodesAreListedForTheDriversThatCanPickTheMaster() {
    address = null;
    assertThat(url(POSTGRESQL, LIBPQ)).contains("@a:5000,[2001:db8::2]:5000/");
    assertThat(objection(POSTGRESQL, LIBPQ)).isEmpty();
    assertThat(objection(PGBOUNCER, JDBC)).isEmpty();
    assertThat(objection(POSTGRESQL, PQ).orElseThrow()).contains("group data a virtual IP");
    assertThat(objection(MARIADB, JDBC).orElseThrow()).contains("needs one address");
  }

  @Test
  void aDriverForAnotherDatabaseIsRefused() {
    assertThat(objection(MARIADB, LIBPQ)).hasValue("libpq is no driver for MariaDB");
    assertThat(objection(PGBOUNCER, DatabaseDriver.MARIADB))
        .hasValue("mariadb is no driver for PostgreSQL");
  }

  @Test
  void allButTheUnreservedCharactersOfRfc3986ArePercentEncoded() {
    password = "aZ9-._~ @:/+%&\u00e9";
    database = "a?b";
    assertThat(objection(POSTGRESQL, LIBPQ)).isEmpty();
    assertThat(url(POSTGRESQL, PLAIN))
        .isEqualTo("postgresql://app:aZ9-._~%20%40%3A%2F%2B%25%26%C3%A9@db:5000/a%3Fb");
  }

  @Test
  void connectorJDecodesNothingSoItsSeparatorsAreRefused() {
    password = "p@ss%";
    assertThat(objection(MARIADB, JDBC)).isEmpty();
    assertThat(url(MARIADB, JDBC)).contains("&password=p@ss%&");
    database = "a?b";
    assertThat(objection(MARIADB, JDBC)).isPresent();
    database = "shop";
    password = "p&ss";
    assertThat(objection(MARIADB, JDBC)).isPresent();
    assertThat(objection(MARIADB, PLAIN)).isEmpty();
  }
}
