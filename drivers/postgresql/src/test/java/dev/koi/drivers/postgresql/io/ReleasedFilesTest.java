package dev.koi.drivers.postgresql.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that each release left beside a master that it had restored. */
class ReleasedFilesTest {
  @TempDir Path temporary;

  private Instance master(int level) throws IOException {
    Path source = Path.of("../../test/fixtures/level" + level, "postgresql/master");
    Path folder = temporary.resolve("copy");
    try (Stream<Path> paths = Files.walk(source)) {
      for (Path path : paths.toList()) {
        Files.copy(path, folder.resolve(source.relativize(path)));
      }
    }
    return new Instance(
        new Invocation("status", folder, Map.of("PGDATA", folder + "/main")), _ -> {});
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void markersAreFound(int level) throws IOException {
    Instance pg = master(level);
    assertThat(List.of(Marker.STARTED, Marker.PID, Marker.KOI_PROMOTED)).allMatch(pg::has);
    assertThat(pg.read(Marker.KOI_RESTORED)).matches("-?\\d+");
    assertThat(pg.read(Marker.MEMBERS)).startsWith("koi_");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void theNoteOfTheRepositoryIsRead(int level) throws IOException {
    String frozen = Disk.read(master(level).file(Marker.REPOSITORY));
    assertThat(RepositoryNote.parse(frozen).text()).isEqualToIgnoringWhitespace(frozen);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void theDataFromBeforeTheRestoreDoesNotExpire(int level) throws IOException {
    Instance pg = master(level);
    new FormerDirectories(pg).limitTo(0);
    assertThat(Disk.names(Disk.parent(pg.data()))).anyMatch(name -> name.startsWith("main.old-"));
  }
}
