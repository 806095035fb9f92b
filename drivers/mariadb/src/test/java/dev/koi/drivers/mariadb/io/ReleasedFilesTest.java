package dev.koi.drivers.mariadb.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.mariadb.plan.Assignment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The files that the level 4 release left beside a master that it had restored. */
class ReleasedFilesTest {
  private static final Path FIXTURES =
      Path.of("../../test/fixtures/level4/mariadb").toAbsolutePath();

  private final List<String> said = new ArrayList<>();

  private Instance instance(String data) {
    Map<String, String> variables =
        Map.of("MARIADB_DATA", FIXTURES + "/" + data, "BACKUP_FOLDER", FIXTURES + "/repository");
    return new Instance(
        new Invocation("status", FIXTURES.resolve("service"), variables), said::add);
  }

  @Test
  void markersAreFound() {
    Instance db = instance("master");
    assertThat(
            List.of(
                Marker.PID,
                Marker.SOCKET,
                Marker.PROMOTION,
                Marker.KOI_MEMBER,
                Marker.KOI_PRIMARY,
                Marker.KOI_RESTORED))
        .allMatch(db::has);
    assertThat(instance("handed-back").has(Marker.KOI_HANDED_BACK)).isTrue();
  }

  @Test
  void commitsWaitForTheStandby() {
    Assignment assignment = Assignment.parse(instance("master").read(Marker.ASSIGNMENT));
    assertThat(assignment.waits()).isTrue();
    assertThat(assignment.accounts()).hasSize(1);
  }

  @Test
  void theDataFromBeforeTheRestoreDoesNotExpire() {
    new FormerDirectories(instance("master")).report();
    assertThat(said).anyMatch(line -> line.matches("KOI_SOLE_COPY .*old-.*"));
  }

  @Test
  void theRepositoryKeepsItsOwnerAndItsRecords() {
    Repository repository = new Repository(instance("master"));
    assertThat(repository.isClaimed()).isTrue();
    assertThatCode(repository::claim).doesNotThrowAnyException();
    assertThat(repository.backups())
        .isNotEmpty()
        .allSatisfy(
            backup ->
                assertThat(repository.backup(backup.label()).resolve("koi_record"))
                    .hasContent(backup.text()));
    assertThat(repository.terms())
        .hasSizeGreaterThan(1)
        .allSatisfy(
            term ->
                assertThat(repository.term(term.name()).resolve("koi_record"))
                    .hasContent(term.text()));
  }
}
