package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.NodeName;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Section store with backend etcd. */
class EtcdSettingsTest {

  private static final String CLUSTER =
      "cluster { password a-long-password electors \"a b\" transport \"a b\" }\n";
  private static final String ETCD = "store { backend etcd endpoints \"http://e1\" }\n";

  @Test
  void theEmbeddedStoreIsTheDefault() {
    assertThat(configuration("").cluster().etcd()).isNull();
  }

  @Test
  void endpointsAndPrefixAreNormalized() {
    String store =
        "store { backend etcd prefix /db endpoints \"http://e1 http://[::1]:9/ http://e1:2379\" }";
    assertThat(Loader.parse("c", CLUSTER + store).problems()).isEmpty();
    assertThat(configuration(store).cluster().etcd())
        .isEqualTo(
            EtcdConfig.of(
                List.of(URI.create("http://e1:2379"), URI.create("http://[::1]:9")), "/db/"));
  }

  @Test
  void thePeersFileKeepsTheBackend() {
    PeersFile peers = new PeersFile(List.of(new NodeName("a")), List.of());
    assertThat(peers.applyTo(configuration(ETCD)).cluster().etcd()).isNotNull();
  }

  @Test
  void aRunnerNeedsNoEndpoints() {
    assertThat(configuration("node { elector false }\nstore { backend etcd }").cluster().etcd())
        .isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backend etcd | error: store.endpoints is missing
          backend zk | one of raft, etcd
          endpoints http://e1 | error: store.endpoints: write `backend etcd`
          backend raft endpoints http://e1 | warning: store.endpoints: not used
          backend etcd endpoints e1:2379 | begin with http:// or https://
          backend etcd endpoints http://e1/v3 | only a host and a port
          backend etcd endpoints http://u:hunter2@e1 | without a user
          backend etcd endpoints "http://e1 https://e2" | mixes http:// and https://
          backend etcd endpoints http://e1 prefix / | expected a prefix
          backend etcd endpoints http://e1 tls_ca ca | store.tls_ca needs store.endpoints that begin
          backend etcd endpoints https://e1 tls_cert c | store.tls_cert needs store.tls_key
          backend etcd endpoints https://e1 user u | store.user needs store.password_file
          backend etcd endpoints http://e1 user u password_file p | crosses the network unencrypted
          backend etcd endpoints http://e1 leader_ttl 2500 | whole seconds
          backend etcd endpoints http://e1 etcd_election_timeout 3s | must be at least 5s
          """)
  void mistakesAreNamed(String keys, String expected) {
    List<Problem> problems = Loader.parse("c", CLUSTER + "store { " + keys + " }").problems();
    assertThat(problems.toString()).contains(expected).doesNotContain("hunter2");
  }

  @Test
  void etcdNeedsElectors() {
    assertThat(
            Loader.parse("c", "cluster { password a-long-password }\n" + ETCD)
                .problems()
                .toString())
        .contains("error: store.backend etcd needs cluster.electors");
  }

  @Test
  void profilesThatAnEtcdElectionOutlastsAreNamed() {
    String relaxed = ETCD + "time { profile relaxed }\n";
    assertThat(Bounds.describe(configuration(relaxed)))
        .anyMatch(line -> line.contains("(4520ms to elect a leader)"))
        .anyMatch(line -> line.endsWith("up to 3520ms, and no master notices"));
    assertThat(Bounds.describe(configuration(relaxed + "group web { profile fast }")))
        .anyMatch(
            line -> line.startsWith("warning: etcd loses") && line.contains("demotes group web:"));
  }

  private static Configuration configuration(String more) {
    Loaded loaded = Loader.parse("c", CLUSTER + more);
    return Objects.requireNonNull(loaded.configuration(), loaded.problems().toString());
  }
}
