package dev.koi.drivers.mariadb.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.mariadb.facts.DataVersion;
import dev.koi.drivers.mariadb.facts.LogStart;
import dev.koi.drivers.mariadb.plan.Assignment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that each release left beside a master that it had restored or upgraded. */
class ReleasedFilesTest {
  private final List<String> said = new ArrayList<>();

  private Instance instance(int level, String data) {
    Path folder = Path.of("../../test/fixtures/level" + level, "mariadb").toAbsolutePath();
    Map<String, String> variables =
        Map.of("MARIADB_DATA", folder + "/" + data, "BACKUP_FOLDER", folder + "/repository");
    return new Instance(new Invocation("status", folder.resolve("service"), variables), said::add);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  void markersAreFound(int level) {
    Instance db = instance(level, "master");
    assertThat(
            List.of(
                Marker.PID,
                Marker.SOCKET,
                Marker.PROMOTION,
                Marker.KOI_MEMBER,
                Marker.KOI_PRIMARY,
                Marker.KOI_RESTORED))
        .allMatch(db::has);
    assertThat(instance(level, "handed-back").has(Marker.KOI_HANDED_BACK)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  void commitsWaitForTheStandby(int level) {
    Assignment assignment = Assignment.parse(instance(level, "master").read(Marker.ASSIGNMENT));
    assertThat(assignment.waits()).isTrue();
    assertThat(assignment.accounts()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  void theDataFromBeforeTheRestoreDoesNotExpire(int level) {
    new FormerDirectories(instance(level, "master")).report();
    assertThat(said).anyMatch(line -> line.matches("KOI_SOLE_COPY .*old-.*"));
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  void theRepositoryKeepsItsOwnerAndItsRecords(int level) {
    Repository repository = new Repository(instance(level, "master"));
    assertThat(repository.isClaimed()).isTrue();
    assertThatCode(repository::claim).doesNotThrowAnyException();
    assertThat(repository.backups())
        .isNotEmpty()
        .allSatisfy(backup ->
            assertThat(repository.backup(backup.label()).resolve("koi_record"))
                .hasContent(backup.text()));
    assertThat(repository.terms())
        .hasSizeGreaterThan(1)
        .allSatisfy(term ->
            assertThat(repository.term(term.name()).resolve("koi_record"))
                .hasContent(
                    level == 4 ? term.text() : term.text() + "\n" + repository.lastFile(term)));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void aTermNamesItsLastBinaryLog(int level) {
    Repository repository = new Repository(instance(level, "master"));
    assertThat(repository.terms())
        .map(repository::lastFile)
        .allMatch(name -> name.matches(".+\\.\\d+"));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void theStartOfTheBinaryLogIsRead(int level) {
    String frozen = instance(level, "master").read(Marker.KOI_LOG_START);
    assertThat(LogStart.parse(frozen).text()).isEqualTo(frozen);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7})
  void upgradedDataKeepsItsVersion(int level) {
    String frozen = instance(level, "upgraded").read(Marker.KOI_VERSION);
    DataVersion data = DataVersion.of(frozen, Optional.empty()).orElseThrow();
    assertThat(data.isUpgraded()).isTrue();
    assertThat(data.text()).startsWith("11.8").isEqualTo(frozen);
  }

  @Test
  void theSizingOfTheBufferPoolIsRead() {
    Instance db = instance(6, "master");
    assertThat(db.has(Marker.SIZES_POOL)).isTrue();
    assertThat(new BufferPool(db).share()).hasValue(25276145664L);
  }

  @Test
  void theCertificateInUseIsKnown() {
    IssuedCertificate certificate = new IssuedCertificate(instance(6, "master"));
    assertThat(certificate.isCopied()).isTrue();
    assertThat(certificate.inUse().orElseThrow()).matches("\\p{XDigit}{16}");
  }
}
