package dev.koi.node.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.replication.ReplicaSet.Part;
import dev.koi.node.http.PatroniRoutes.Database;
import dev.koi.wire.api.LeaseView;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PatroniRoutesTest {

  private static final String STANDBYS = "sync quorum leaving async behind unmeasured cut";

  private final Map<String, Database> nodes = new LinkedHashMap<>();

  PatroniRoutesTest() {
    nodes.put("primary", new Database(Part.MASTER, null, true));
    nodes.put("sync", new Database(Part.SYNC, 0L, true));
    nodes.put("quorum", new Database(Part.QUORUM, 0L, true));
    nodes.put("leaving", new Database(Part.LEAVING, 0L, true));
    nodes.put("async", new Database(Part.ASYNC, 1024L, true));
    nodes.put("behind", new Database(Part.ASYNC, 2L << 20, true));
    nodes.put("unmeasured", new Database(Part.SYNC, null, true));
    nodes.put("cut", new Database(Part.SYNC, 0L, false));
    nodes.put("down", Database.UNKNOWN);
  }

  @ParameterizedTest
  @CsvSource({
    "/ /primary /primary/ /master /leader /read-write OPTIONS/master /?tag_a=b /leader?lag=1,"
        + " primary",
    "/standby-leader /standby_leader /replica?tag_a=b /read-only?tag_a=b /health?tag_a=b, ''",
    "/replica?replication_state=in+archive+recovery /replica?lag=-1, ''",
    "/replica /replica/ /replicas /replica?lag= /replica?lag=1mb /replica?tag_a= /replica?x=y, "
        + STANDBYS,
    "/replica?lag=1023 /replica?lag=0&lag=1GB, sync quorum leaving cut",
    "/replica?lag=1kB /replica?lag=1024 /replica?lag=1MB, sync quorum leaving async cut",
    "/replica?lag=2MB /replica?replication_state=streaming, sync quorum leaving async behind cut",
    "/read-only /read-only/ /health, primary " + STANDBYS,
    "/read-only?lag=1MB /readiness /readiness?mode=write, primary sync quorum leaving async cut",
    "/readiness?lag=1GB, primary sync quorum leaving async behind cut",
    "/liveness, primary " + STANDBYS + " down",
    "/sync /synchronous /sync/, sync",
    "/read-only-sync /read-only-synchronous, primary sync",
    "/quorum, sync quorum",
    "/read-only-quorum, primary sync quorum",
    "/async /asynchronous, async behind",
    "/async?lag=1MB, async",
  })
  void onlyTheseNodesPass(String checks, String expected) {
    for (String check : checks.split(" ", -1)) {
      QueryStringDecoder uri = new QueryStringDecoder(check);
      PatroniRoutes.Route route = requireNonNull(PatroniRoutes.route(uri.path()), check);
      String passing =
          nodes.entrySet().stream()
              .filter(node -> PatroniRoutes.passes(route, uri.parameters(), node.getValue()))
              .map(Map.Entry::getKey)
              .collect(Collectors.joining(" "));
      assertThat(passing).as(check).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "100B, 100",
    "16 kB, 16384",
    "1.5MB, 1572864",
    "1e3, 1000",
    "2TB, 2199023255552",
    "0x1B, 27",
    "010kB, 8192",
    "99999999999999999999999TB, 9223372036854775807",
    "1KB,",
    "MB,",
    "NaN,",
  })
  void aLagHasPatronisUnits(String text, Long bytes) {
    assertThat(PatroniRoutes.bytes(text)).isEqualTo(bytes);
  }

  @Test
  void aRoleInAGroupWithoutADatabaseCountsForNothing() {
    assertThat(database(LeaseView.MASTER, "master").isPrimary()).isTrue();
    assertThat(database(LeaseView.STANDBY, "quorum").part()).isEqualTo(Part.QUORUM);
    assertThat(database(LeaseView.MASTER, null)).isEqualTo(Database.UNKNOWN);
    assertThat(database(LeaseView.STANDBY, null)).isEqualTo(Database.UNKNOWN);
    assertThat(database(LeaseView.STANDBY, "master")).isEqualTo(Database.UNKNOWN);
    assertThat(database(null, "master")).isEqualTo(Database.UNKNOWN);
  }

  @Test
  void theBodyIsSpelledAsPatronis() {
    assertThat(body("primary")).isEqualTo("{'state': 'running', 'role': 'primary'}");
    assertThat(body("sync"))
        .isEqualTo("{'state': 'running', 'role': 'replica', 'replication_state': 'streaming'}");
    assertThat(body("down")).isEqualTo("{'state': 'unknown', 'role': 'unknown'}");
  }

  private static Database database(String role, String replica) {
    return Database.of(new LeaseView("db", null, null, true, role, null, null, replica), true);
  }

  private String body(String node) {
    byte[] body = PatroniRoutes.answer(true, nodes.get(node)).body();
    return new String(body, StandardCharsets.UTF_8).replace('"', '\'');
  }
}
