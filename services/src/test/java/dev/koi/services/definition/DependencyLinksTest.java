package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.config.info.Entries;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.ConnectionString;
import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.service.Dependencies;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServicePlace;
import dev.koi.services.ServiceConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DependencyLinksTest {

  private static final String DATABASE =
      """
      defaults 2
      service postgresql { template postgresql  database shop }
      service vip { template vip  address 192.0.2.10/24 }
      group pool { service pgbouncer { template pgbouncer  database postgresql } }
      """;
  private static final String SHOP =
      DATABASE + "group web { service shop { type run  command shop  uses postgresql } }\n";

  private static Definition parse(String text) {
    DefinitionParser.Result result = DefinitionParser.parse("cluster.conf", text);
    assertThat(result.mistakes()).isEmpty();
    return result.definition();
  }

  private static Definition applied(String text, Definition current) {
    return DatabaseState.carriedOver(parse(text), current, false);
  }

  private static ServiceDefinition service(Definition definition, String name, String node) {
    return definition.services(new NodeName(node)).stream()
        .filter(each -> each.name().text().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static Dependencies needs(Definition definition, String node) {
    ServiceConf conf =
        ServiceConf.parse("", Entries.write(service(definition, "shop", node).keys()));
    assertThat(conf.errors()).isEmpty();
    return conf.options().dependencies();
  }

  private static String password(Definition definition) {
    return DeclaredDatabases.of(definition).login(null, null).password();
  }

  private static String url(
      String text, @Nullable String name, String driver, @Nullable String file) {
    DatabaseLogin login =
        DeclaredDatabases.of(parse(text)).login(name, DatabaseDriver.parse(driver));
    return ConnectionString.of(login, List.of("192.0.2.1", "2001:db8::2"), file);
  }

  @Test
  void anApplicationGetsTheLoginAndWaitsForExactlyThat() {
    Definition definition = applied(SHOP, Definition.EMPTY);
    Dependencies needs = needs(definition, "a");
    String token = Entries.find(service(definition, "postgresql", "a").keys(), "login_id");
    assertThat(needs.after()).containsExactly(Dependency.parse("default/postgresql@" + token));
    assertThat(needs.login()).isEqualTo(DeclaredDatabases.of(definition).login(null, null));
    assertThat(service(definition, "shop", "a").hasSecrets()).isTrue();
    // A secret value would be hidden in what the database's status prints.
    assertThat(service(definition, "postgresql", "a").hasSecrets()).isFalse();
    assertThat(password(definition)).matches("[0-9a-f]{48}");
    ServiceOptions options =
        ServiceConf.parse("", Entries.write(service(definition, "shop", "a").keys())).options();
    assertThat(Redaction.of(options).apply("failed: " + password(definition)))
        .doesNotContain(password(definition));
    assertThat(needs.toString()).doesNotContain(password(definition));
    assertThat(new DefinitionCipher(new byte[32]).hide(definition).text())
        .doesNotContain(password(definition));
    assertThat(definition.newestFeature().orElseThrow().level()).isEqualTo(7);
  }

  @Test
  void whatTheNodesHaveInstalledCanBeAppliedAgain() {
    Definition effective =
        applied(SHOP.replaceAll("group pool.*", ""), Definition.EMPTY).effective();
    assertThat(parse(effective.text()).effective().text()).isEqualTo(effective.text());
  }

  @Test
  void aPoolerIsAwaitedWithItsDatabase() {
    Definition definition = parse(SHOP.replace("uses postgresql", "after pgbouncer"));
    assertThat(needs(definition, "a").after())
        .containsExactly(
            Dependency.parse("default/postgresql@-"), Dependency.parse("pool/pgbouncer"));
    assertThat(needs(definition, "a").login()).isNull();
  }

  @Test
  void eachNodeTriesTheAddressOfItsOwnSiteFirst() {
    Definition definition =
        parse(SHOP.replace("192.0.2.10/24", "192.0.2.10/24  node d { address 198.51.100.10/24 }"));
    assertThat(needs(definition, "a").login())
        .extracting("address")
        .isEqualTo("192.0.2.10,198.51.100.10");
    assertThat(needs(definition, "d").login())
        .extracting("address")
        .isEqualTo("198.51.100.10,192.0.2.10");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          uses postgresql | uses postgres | 5:57: uses: the definition has no service postgres; did you mean
          uses postgresql | uses vip | uses: vip is no service of PostgreSQL or MariaDB
          uses postgresql | uses shop | uses: shop is the name of a database; write its service, postgresql
          defaults 2 | api { patroni_listen 0.0.0.0:6432 } | patroni_listen: that is the port of pgbouncer
          uses postgresql | after shop | after: shop is in the same group
          database shop | port 5433 | uses: postgresql declares no database
          uses postgresql | uses postgresql  database_driver mariadb | mariadb is no driver for PostgreSQL
          uses postgresql | uses postgresql  database_driver go | database_driver: expected one of libpq
          uses postgresql | database_driver jdbc | database_driver: it needs `uses SERVICE`
          uses postgresql | node a { uses postgresql } | uses is the same on all nodes
          uses postgresql | uses postgresql  environment { DATABASE_URL x } | remove DATABASE_URL
          template vip | template vip  after shop | a cycle: the group default waits for web, which waits for
          """)
  void aMistakeIsRefusedWithItsPlace(String from, String to, String error) {
    assertThat(DefinitionParser.parse("cluster.conf", SHOP.replace(from, to)).mistakes())
        .singleElement()
        .asString()
        .startsWith("cluster.conf:")
        .contains(error);
  }

  @Test
  void thePasswordStaysUntilItIsReplaced() {
    Definition first = applied(SHOP, Definition.EMPTY);
    assertThat(applied(SHOP, first).text()).isEqualTo(first.text());
    Definition rotated = DatabaseState.withNewPassword(first, "pgbouncer");
    assertThat(password(rotated)).isNotEqualTo(password(first));
    assertThat(needs(rotated, "a").after()).isNotEmpty();
    assertThat(applied(first.text(), rotated).text()).isEqualTo(rotated.text());
    assertThat(DatabaseState.keptFor(first, rotated).text()).isEqualTo(rotated.text());
  }

  @Test
  void aPasswordOfTheUserIsNeitherGeneratedNorReplaced() {
    String text =
        SHOP.replace("database shop", "database shop  secret secrets/owner { text mine }");
    Definition definition = applied(text, applied(SHOP, Definition.EMPTY));
    assertThat(password(definition)).isEqualTo("mine");
    assertThat(definition.text()).doesNotContain("generated");
    assertThatThrownBy(() -> DatabaseState.withNewPassword(definition, null))
        .hasMessageContaining("secrets/owner");
  }

  @Test
  void anExportWaitsOnANewClusterUntilItIsRestoredOrBegun() {
    Definition old = applied(SHOP, Definition.EMPTY);
    assertThat(DatabaseState.awaitingRestore(old)).isEmpty();
    Definition waiting = DatabaseState.carriedOver(old, Definition.EMPTY, true);
    assertThat(password(waiting)).isEqualTo(password(old));
    assertThat(DatabaseState.awaitingRestore(applied(SHOP, waiting)))
        .containsExactly("default/postgresql");

    Definition restored = DatabaseState.restored(waiting, GroupName.DEFAULT).orElseThrow();
    assertThat(restored.text()).isEqualTo(old.text());
    assertThat(DatabaseState.carriedOver(waiting, restored, true).text()).isEqualTo(old.text());
    Definition begun = DatabaseState.begun(waiting, ServicePlace.parse("default/postgresql"));
    assertThat(applied(SHOP, begun).text()).contains("await_restore false");
    assertThat(
            DatabaseState.awaitingRestore(DatabaseState.carriedOver(begun, Definition.EMPTY, true)))
        .hasSize(1);
  }

  @Test
  void anExportWithoutSecretsGetsANewPassword() {
    Definition hidden = new DefinitionCipher(new byte[32]).hide(applied(SHOP, Definition.EMPTY));
    Definition waiting = applied(hidden.text(), Definition.EMPTY);
    assertThat(DefinitionCipher.unresolved(waiting)).isEmpty();
    assertThat(DatabaseState.awaitingRestore(waiting)).hasSize(1);
  }

  @Test
  void theChoiceToBeginEmptyDoesNotReachAnotherCluster() {
    String own = SHOP.replace("database shop", "database shop  secret secrets/owner { text mine }");
    Definition begun =
        DatabaseState.begun(
            applied(own, Definition.EMPTY), ServicePlace.parse("default/postgresql"));
    assertThat(DatabaseState.awaitingRestore(applied(begun.text(), Definition.EMPTY))).hasSize(1);
  }

  @Test
  void anotherNameForTheDatabaseIsPointedOut() {
    assertThat(
            DatabaseState.renamings(
                parse(SHOP), parse(SHOP.replace("database shop", "database new"))))
        .singleElement()
        .asString()
        .endsWith("the data stays in shop");
    assertThat(DatabaseState.renamings(parse(SHOP), parse(SHOP))).isEmpty();
  }

  @Test
  void aFileWithoutTheNewKeysIsNotChanged() {
    Definition plain = parse(DATABASE.replace("  database shop", ""));
    assertThat(DatabaseState.concerns(plain)).isFalse();
    assertThat(DatabaseState.carriedOver(plain, Definition.EMPTY, true).text())
        .isEqualTo(plain.text());
  }

  @Test
  void eachDriverGetsItsOwnSpelling() {
    assertThat(url(SHOP, null, "libpq", "/run/my ca.crt"))
        .isEqualTo(
            "postgresql://shop:none@192.0.2.10:5432/shop?target_session_attrs=read-write&connect_timeout=3"
                + "&keepalives_idle=5&keepalives_interval=1&tcp_user_timeout=10000"
                + "&sslmode=verify-full&sslrootcert=/run/my%20ca.crt");
    assertThat(url(SHOP, "pgbouncer", "lib/pq", null))
        .isEqualTo(
            "postgresql://shop:none@127.0.0.1:6432/shop?connect_timeout=30&binary_parameters=yes"
                + "&sslmode=require");
    assertThat(url(SHOP, "pgbouncer", "JDBC", null))
        .isEqualTo(
            "jdbc:postgresql://192.0.2.1:6432,[2001:db8::2]:6432/shop?user=shop&password=none"
                + "&prepareThreshold=0&connectTimeout=3&socketTimeout=30");
    String mariadb =
        "service db { template mariadb  database shop  port 3307 }\n"
            + "service vip { template vip  address 192.0.2.10/24 }";
    assertThat(url(mariadb, null, "mariadb", "ca.crt"))
        .isEqualTo(
            "jdbc:mariadb://192.0.2.10:3307/shop?user=shop&password=none&connectTimeout=3000"
                + "&socketTimeout=30000&sslMode=verify-full&useSsl=true&serverSslCert=ca.crt");
    assertThat(url(mariadb, "db", "plain", null))
        .isEqualTo("mysql://shop:none@192.0.2.10:3307/shop");
    assertThatThrownBy(() -> url(mariadb.lines().findFirst().orElseThrow(), null, "jdbc", null))
        .hasMessageContaining("needs one address");
  }

  @Test
  void namesAndPasswordsStayText() {
    String keys = "database \"a/b?é\"  owner \"x@y\"  secret secrets/owner { text \"p&w:%+ \" }";
    assertThat(url(SHOP.replace("database shop", keys), null, "plain", null))
        .isEqualTo("postgresql://x%40y:p%26w%3A%25%2B%20@192.0.2.10:5432/a%2Fb%3F%C3%A9");
  }

  @Test
  void theFirstFileOfTheReadmeGivesItsApplicationALogin() throws IOException {
    String file = Files.readString(Path.of("../README.md")).split("```\n", -1)[1];
    Definition definition = applied(file, Definition.EMPTY);
    assertThat(Entries.write(service(definition, "shop", "a").keys()))
        .contains(password(definition));
  }
}
