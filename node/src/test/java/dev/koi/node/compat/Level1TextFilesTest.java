package dev.koi.node.compat;

import static dev.koi.node.compat.Fixtures.LEVEL1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.keys.KeyFile;
import dev.koi.core.name.NodeName;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.KvPair;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The export, and the configuration and key file of {@code koi init}, as the release wrote them.
 */
class Level1TextFilesTest {

  @Test
  void theExportHasEveryPair() throws Exception {
    List<KvPair> pairs = new ArrayList<>();
    for (String line : Files.readAllLines(LEVEL1.resolve("export.jsonl"))) {
      pairs.add(ApiJson.pair(line));
      assertThat(ApiJson.write(pairs.getLast())).isEqualTo(line);
    }
    assertThat(pairs)
        .containsExactly(
            new KvPair("größe/日本語 key", "🐟 鯉"),
            new KvPair("journal/count", "2"),
            new KvPair("journal/lock", "Ångström"),
            new KvPair("journal/set", "naïve"),
            new KvPair("site/city", "Zürich"),
            new KvPair("site/empty", ""),
            new KvPair("site/motd", "two\nlines\twith \"quotes\" and \\"),
            new KvPair("site/price", "12 €"),
            new KvPair("snapshot/count", "2"),
            new KvPair("snapshot/lock", "Ångström"),
            new KvPair("top", " padded "));
  }

  @ParameterizedTest
  @CsvSource({"store, 0, abc", "bully, 2, ''"})
  void theConfigurationLoadsWithoutProblems(String backend, int quorum, String electors)
      throws Exception {
    Loaded loaded =
        Loader.parse("koi.conf", Files.readString(LEVEL1.resolve(backend + "-etc/koi.conf")));
    assertThat(loaded.problems()).isEmpty();
    Configuration configuration = Objects.requireNonNull(loaded.configuration());
    assertThat(configuration.node().elector()).isTrue();
    assertThat(configuration.node().runner()).isTrue();
    assertThat(configuration.node().port()).isEqualTo(42012);
    assertThat(configuration.node().stateDir()).isEqualTo("/var/lib/koi");
    assertThat(configuration.node().runDir()).isEqualTo("/run/koi");
    assertThat(configuration.cluster().id()).isEqualTo(13);
    assertThat(configuration.cluster().transport())
        .extracting(Configuration.Endpoint::text)
        .containsExactly("10.9.0.1:42012", "10.9.0.2:42012", "10.9.0.3:42012");
    assertThat(configuration.cluster().quorum()).isEqualTo(quorum);
    assertThat(
            String.join(
                "", configuration.cluster().electors().stream().map(NodeName::text).toList()))
        .isEqualTo(electors);
    assertThat(configuration.cluster().keyfile()).isEqualTo("/etc/koi/koi.key");
    assertThat(configuration.service().folder()).isEqualTo("/etc/koi/services");
    assertThat(configuration.service().workingDir()).isEqualTo("/etc/koi/services");
    assertThat(configuration.time().profile()).isEqualTo("fast");
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "bully"})
  void theKeyFileIsReadAndWrittenAsBefore(String backend) throws Exception {
    String text = Files.readString(LEVEL1.resolve(backend + "-etc/koi.key"));
    String[] words = text.lines().toList().getLast().split(" ", -1);
    KeyFile file = KeyFile.parse(text);
    assertThat(file.keys()).hasSize(1);
    assertThat(file.sealing().id()).isEqualTo(words[0]);
    assertThat(file.sealing().secret()).isEqualTo(Base64.getDecoder().decode(words[1]));
    assertThat(file.text()).isEqualTo(text);
  }
}
