package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.service.Probing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests what follows from the declared keys: their reference page, and their digests. */
class ServiceKeysTest {

  private static final Path PAGE = Path.of("../docs/reference/service-conf.md");
  private static final String MARKER = "<!-- ServiceKeysTest writes the rest of this page. -->\n";

  @Test
  void theReferenceHasTheDeclaredKeys() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(page).contains(MARKER);
    String wanted = page.substring(0, page.indexOf(MARKER)) + MARKER + tables();
    if (Boolean.getBoolean("koi.rewrite")) {
      Files.writeString(PAGE, wanted);
    }
    assertThat(PAGE).as("stale: run this test with -Dkoi.rewrite=true").hasContent(wanted);
  }

  @Test
  void everyReleasedKeyHasTheDigestOfTheRelease() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String level : List.of("level4", "level5", "level6", "level7")) {
      lines.addAll(Files.readAllLines(Path.of("../test/fixtures", level, "setting-digests.txt")));
    }
    Set<String> covered = new TreeSet<>();
    for (int i = 0; i < lines.size(); i += 2) {
      ServiceConf conf = ServiceConf.parse("service.conf", lines.get(i));
      assertThat(conf.errors()).isEmpty();
      assertThat(SettingDigests.of(conf.options())).as(lines.get(i)).hasToString(lines.get(i + 1));
      covered.addAll(conf.positions().keySet());
    }
    assertThat(ServiceKeys.ALL)
        .filteredOn(key -> key.level() <= FeatureLevel.DEPENDENCIES)
        .extracting(ServiceKey::name)
        .as("a new key must name its feature level")
        .isSubsetOf(covered);
  }

  @Test
  void theProofOfADrillLeavesOutExactlyTheKeysOfProbes() {
    assertThat(ServiceKeys.NAMES)
        .allMatch(name -> Probing.hasKey(name) == ServiceKeys.has(name, ServiceKey.Trait.PROBING));
  }

  private static String tables() {
    Map<String, String> rows = new LinkedHashMap<>();
    ServiceKeys.ALL.forEach(key -> rows.merge(heading(key), row(key), String::concat));
    StringBuilder text = new StringBuilder();
    rows.forEach((heading, table) ->
        text.append("\n## " + heading + "\n\n")
            .append("| key | value | default | meaning |\n|---|---|---|---|\n")
            .append(table));
    return text.toString();
  }

  private static String heading(ServiceKey<?> key) {
    if (key.has(ServiceKey.Trait.REPLICATION) || key == ServiceKeys.REPLICATED) {
      return "Replicated services";
    }
    if (key.has(ServiceKey.Trait.PROBING)) {
      return "Probes and drills";
    }
    return key.types().isEmpty() ? "All services" : "Built-in types";
  }

  private static String row(ServiceKey<?> key) {
    String types = key.types().isEmpty() ? "" : " (" + String.join(", ", key.types()) + ")";
    String value =
        key.format().description() + (key.has(ServiceKey.Trait.REPEATABLE) ? "; repeatable" : "");
    String notes = key.digest() == null ? " It may differ between nodes." : "";
    return "| `%s`%s | %s | %s | %s%s |\n"
        .formatted(key.name(), types, value, key.shownDefault(), key.meaning(), notes);
  }
}
