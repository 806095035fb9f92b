package dev.koi.drivers.postgresql.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.Serving;
import dev.koi.drivers.postgresql.plan.PeerAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that each release left beside a master that it had restored, or in an upgrade. */
class ReleasedFilesTest {
  @TempDir Path temporary;

  private Instance master(int level) throws IOException {
    return instance(level, "master", "main");
  }

  private Instance instance(int level, String name, String data) throws IOException {
    Path source = Path.of("../../test/fixtures/level" + level, "postgresql", name);
    Path folder = temporary.resolve("copy");
    try (Stream<Path> paths = Files.walk(source)) {
      for (Path path : paths.toList()) {
        Files.copy(path, folder.resolve(source.relativize(path)));
      }
    }
    return new Instance(
        new Invocation("status", folder, Map.of("PGDATA", folder + "/" + data)), _ -> {});
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void markersAreFound(int level) throws IOException {
    Instance pg = master(level);
    assertThat(List.of(Marker.STARTED, Marker.PID, Marker.KOI_PROMOTED)).allMatch(pg::has);
    assertThat(pg.read(Marker.KOI_RESTORED)).matches("-?\\d+");
    assertThat(pg.read(Marker.MEMBERS)).startsWith("koi_");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void theNoteOfTheRepositoryIsRead(int level) throws IOException {
    String frozen = Disk.read(master(level).file(Marker.REPOSITORY));
    assertThat(RepositoryNote.parse(frozen).text()).isEqualToIgnoringWhitespace(frozen);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4, 5, 6, 7})
  void theDataFromBeforeTheRestoreDoesNotExpire(int level) throws IOException {
    Instance pg = master(level);
    new FormerDirectories(pg).limitTo(0);
    assertThat(Disk.names(Disk.parent(pg.data()))).anyMatch(name -> name.startsWith("main.old-"));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void theAddressesOfThePeersAreRead(int level) throws IOException {
    Instance pg = master(level);
    String frozen = Disk.read(pg.file(Marker.PEERS));
    PeerAddresses peers = PeerAddresses.of(pg.call(), frozen);
    assertThat(peers.byNode().values()).anyMatch(each -> each.getFirst().startsWith("10.9.0."));
    assertThat(peers.text()).isEqualTo(frozen);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void aConversionThatAwaitsItsPromotionIsFound(int level) throws IOException {
    Instance next = instance(level, "converted", "17/main");
    assertThat(List.of(Marker.UPGRADING, Marker.CONVERTED)).allMatch(next::has);
    assertThat(next.read(Marker.PREDECESSOR)).isEqualTo("/var/lib/postgresql/15/main");
    assertThat(next.read(Marker.COPIED_CONFIG)).isEqualTo("/etc/postgresql/17/main");
    assertThat(next.read(Marker.SUPERUSER)).isEqualTo("postgres");
    Instance old = next.with(Map.of("PGDATA", temporary + "/copy/15/main"));
    assertThat(old.read(Marker.CONVERTING)).isEqualTo("/var/lib/postgresql/17/main");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void theDataFromBeforeTheUpgradeDoesNotExpire(int level) throws IOException {
    Instance pg = instance(level, "upgraded", "main");
    new FormerDirectories(pg).limitTo(0);
    assertThat(Disk.list(Disk.parent(pg.data())))
        .anyMatch(folder -> Files.exists(Marker.KOI_UPGRADED.in(folder)));
  }

  @Test
  void theAddressesOfThePoolersAreRead() throws IOException {
    Instance pg = master(6);
    String frozen = Disk.read(pg.file(Marker.POOLER_NODES));
    PeerAddresses poolers = PeerAddresses.ofPoolers(pg.call(), frozen);
    assertThat(poolers.byNode()).containsOnlyKeys("pool/a", "pool/b");
    assertThat(poolers.text()).isEqualTo(frozen);
  }

  @Test
  void theSizeOfTheMemoryIsRead() throws IOException {
    Instance pg = master(6);
    assertThat(new SizedMemory(pg).recorded().orElseThrow().megabytes()).isEqualTo(24105);
    assertThat(pg.read(Marker.NODE_MEMORY)).matches("\\d+");
  }

  @Test
  void theNoteOfHowTheMasterServesIsRead() throws IOException {
    Serving serving = new Serving(Disk.read(master(6).file(Marker.KOI_SERVING)));
    assertThat(serving.certificate()).isEqualTo(Serving.Certificate.ISSUED);
    assertThat(serving.definition()).isNotEmpty();
    assertThat(serving.addresses()).isNotEmpty();
    assertThat(serving.rules()).anyMatch(rule -> rule.method().equals("scram-sha-256"));
  }
}
