package dev.koi.services.units;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.services.units.ServiceUnits.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.tukaani.xz.XZInputStream;

class UnitBlockTest {

  private static final Path STATE = Path.of("/var/lib/koi");
  private static final Path PROGRAM = Path.of("/opt/koi/bin/koi-unblock-units");

  /** What exists in each situation, besides koi and the service. */
  private static final Map<String, String> FILES =
      Map.of(
          "master", "/run/koi-units/master-of-g",
          "other-master", "/run/koi-units/master-of-h",
          "new-role", "/run/koi-units/any-node/a.service",
          "maintenance", "/run/koi-units/maintenance-of-g",
          "dpkg", "/var/lib/dpkg/updates");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MASTER_ONLY | a.service | boot               | fails
          MASTER_ONLY | a.service | other-master       | fails
          MASTER_ONLY | a.service | dpkg               | skipped
          MASTER_ONLY | a.service | master             | starts
          MASTER_ONLY | a.service | master dpkg        | starts
          MASTER_ONLY | a.service | new-role           | starts
          MASTER_ONLY | a.service | maintenance        | starts
          MASTER_ONLY | a.service | maintenance dpkg   | skipped
          MASTER_ONLY | a.service | no-service dpkg    | starts
          MASTER_ONLY | a.service | no-koi             | starts
          MASTER_ONLY | a.mount   | boot               | skipped
          MASTER_ONLY | a.mount   | master             | starts
          MASTER_ONLY | a.timer   | maintenance        | starts
          SERVER      | a.service | master             | skipped
          SERVER      | a.service | maintenance        | starts
          DATABASE    | a.service | master maintenance | skipped
          DATABASE    | a.service | no-service         | starts
          DATABASE    | a.service | no-koi             | starts
          """)
  void whatBecomesOfAStart(Kind kind, String unit, String situation, String outcome) {
    String text = UnitBlock.of(List.of(service("g", kind, unit))).getFirst().text(STATE, PROGRAM);
    List<String> words = List.of(situation.split(" ", -1));
    Set<String> files = new HashSet<>();
    words.stream().filter(FILES::containsKey).map(FILES::get).forEach(files::add);
    if (!words.contains("no-service")) {
      files.add("/etc/koi/g/s");
    }
    if (!words.contains("no-koi")) {
      files.add(PROGRAM.toString());
    }
    boolean asserted = isMet(text, "Assert", files);

    assertThat(!isMet(text, "Condition", files) ? "skipped" : asserted ? "starts" : "fails")
        .isEqualTo(outcome);
    if (!words.contains("dpkg")) {
      assertThat(asserted).as("if its own condition is met").isEqualTo(outcome.equals("starts"));
    }
  }

  @Test
  void aUnitFollowsTheServiceThatNamesItAndADatabaseOutranksThat() {
    List<UnitBlock> blocks =
        UnitBlock.of(
            List.of(
                service("g", Kind.MASTER_ONLY, "a.target", "b.service", "c.service", "d.service"),
                service("h", Kind.MASTER_ONLY, "b.service"),
                service("h", Kind.OTHER_ROLE, "c.service", "c.timer"),
                service("h", Kind.SERVER, "c.timer"),
                service("h", Kind.SERVER),
                service("h", Kind.DATABASE, "d.service")));

    assertThat(blocks.stream().map(block -> UnitBlock.UNIT_FOLDER.relativize(block.file()) + ""))
        .containsExactlyInAnyOrder(
            "a.target.d/zz-koi-runs-it-only-on-the-master-of-g.conf",
            "b.service.d/zz-koi-runs-it-only-on-the-master-of-h.conf",
            "d.service.d/zz-koi-runs-this-database-itself.conf");
  }

  @Test
  void aDropInIsRecognisedByItsFolderWhoseNameStaysText() {
    Path folder = Path.of("/etc/100%h koi/web");
    UnitFacts unit = UnitFacts.parse("a.service", List.of());
    var service = new ServiceUnits(GroupName.DEFAULT, folder, Kind.SERVER, "", List.of(unit));
    String text = new UnitBlock(unit, service).text(STATE, PROGRAM);

    assertThat(text).contains("=|!/etc/100%%h koi/web\n");
    assertThat(UnitBlock.isFor(text, folder)).isTrue();
    assertThat(UnitBlock.isFor(text, folder.getParent())).isTrue();
    assertThat(UnitBlock.isFor(text, folder.resolveSibling("we"))).isFalse();
  }

  @Test
  void aDropInOfLevel7IsRecognised(@TempDir Path folder) throws Exception {
    Path frozen = Path.of("../test/fixtures/level7/application/files.tar.xz");
    try (var in = new XZInputStream(Files.newInputStream(frozen))) {
      Files.copy(in, folder.resolve("files.tar"));
    }
    var tar = new ProcessBuilder("tar", "-xof", "files.tar", "a/shop.service.d");
    assertThat(tar.directory(folder.toFile()).start().waitFor()).isZero();
    String name = UnitBlock.FILE_PREFIX + "it-only-on-the-master-of-web.conf";
    String text = Files.readString(folder.resolve("a/shop.service.d").resolve(name));

    assertThat(text)
        .startsWith(UnitBlock.header(STATE))
        .contains(UnitBlock.loginFile("shop.service") + "\n");
    assertThat(UnitBlock.isFor(text, Path.of("/etc/koi/groups/web/60-shop"))).isTrue();
  }

  @Test
  void anAliasIsResolvedAndTheInstancesOfASocketAreNotRelated() {
    List<String> shown =
        List.of("Id=b.socket", "Triggers=b@1.service", "ConsistsOf=\"c\\\\x2dd.mount\" e.service");
    assertThat(UnitFacts.parse("a.socket", shown).id()).isEqualTo("b.socket");
    assertThat(UnitFacts.parse("a.socket", shown).related()).contains("b@1.service");
    List<String> accepting = Stream.concat(shown.stream(), Stream.of("Accept=yes")).toList();
    assertThat(UnitFacts.parse("a.socket", accepting).related())
        .containsExactly("c\\x2dd.mount", "e.service");
  }

  @Test
  void theServicesOfAUnitWithALoginReadItsFileInEveryRole() {
    for (Kind kind : List.of(Kind.MASTER_ONLY, Kind.OTHER_ROLE)) {
      ServiceUnits plain = service("web", kind, "my-job.timer", "my-job.service");
      var service =
          new ServiceUnits(
              plain.group(), plain.folder(), kind, plain.named(), plain.units(), true, false);
      List<String> texts = texts(service);

      assertThat(texts).hasSize(kind == Kind.MASTER_ONLY ? 2 : 1);
      assertThat(texts)
          .filteredOn(text -> text.contains("EnvironmentFile"))
          .singleElement()
          .asString()
          .endsWith("[Service]\nEnvironmentFile=-/run/koi-logins/my_2djob.timer\n");
      assertThat(texts.getLast().contains("Assert")).isEqualTo(kind == Kind.MASTER_ONLY);
      assertThat(UnitBlock.isFor(texts.getLast(), plain.folder())).isTrue();
    }
  }

  @Test
  void allUnitsOfAServiceThatMayBeFrozenShareASliceThatRefusesAStop() {
    ServiceUnits plain = service("web", Kind.MASTER_ONLY, "a-b.service", "a.socket", "a.timer");
    var service =
        new ServiceUnits(
            plain.group(), plain.folder(), plain.kind(), plain.named(), plain.units(), false, true);
    String slice = "system-koi_a_2db.service.slice";
    String wants = "Wants=" + slice + "\nAfter=" + slice + "\n";

    assertThat(texts(service).get(0)).endsWith(wants + "[Service]\nSlice=" + slice + "\n");
    assertThat(texts(service).get(1)).endsWith(wants + "[Socket]\nSlice=" + slice + "\n");
    assertThat(texts(service).get(2)).endsWith(wants);
    assertThat(
            UnitBlock.of(List.of(service))
                .getFirst()
                .files(Path.of("/state"), Path.of("/program"))
                .get(UnitBlock.UNIT_FOLDER.resolve(slice + ".d/zz-koi-runs-its-units.conf")))
        .contains("RefuseManualStop=yes");
    assertThat(texts(plain)).noneMatch(text -> text.contains(slice));
  }

  @Test
  void withoutTheKeyAUnitKeepsItsSliceUntilItHasStopped() {
    for (String state : List.of("active", "inactive")) {
      List<String> shown = List.of("ActiveState=" + state, "Wants=system-koi_a.service.slice");
      List<UnitFacts> units = List.of(UnitFacts.parse("a.service", shown));
      var service =
          new ServiceUnits(GroupName.DEFAULT, Path.of("/s"), Kind.MASTER_ONLY, "a.service", units);
      assertThat(texts(service).getFirst().contains("Slice=")).isEqualTo(state.equals("active"));
    }
  }

  private static List<String> texts(ServiceUnits service) {
    return UnitBlock.of(List.of(service)).stream()
        .map(block -> block.text(Path.of("/state"), Path.of("/program")))
        .toList();
  }

  /** As systemd decides for lines that all have a {@code |}. */
  private static boolean isMet(String text, String prefix, Set<String> files) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(line.indexOf("=|") + 2))
        .anyMatch(path ->
            path.startsWith("!") ? !files.contains(path.substring(1)) : files.contains(path));
  }

  private static ServiceUnits service(String group, Kind kind, String... units) {
    return new ServiceUnits(
        new GroupName(group),
        Path.of("/etc/koi", group, "s"),
        kind,
        kind == Kind.MASTER_ONLY || kind == Kind.OTHER_ROLE ? units[0] : "",
        Stream.of(units).map(unit -> UnitFacts.parse(unit, List.of())).toList());
  }
}
