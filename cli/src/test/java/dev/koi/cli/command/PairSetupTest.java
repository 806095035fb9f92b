package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.TiebreakText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code koi init --tiebreak} and {@code koi apply --local}. */
class PairSetupTest {
  private static final String BOTH = "--address a=10.9.0.1,b=10.9.0.2";
  private static final String GATEWAY = BOTH + " --tiebreak gateway 10.9.0.254";
  private static final String WEB =
      "group web {\nprefer a\nservice one {\ntype run\ncommand /bin/true\n}\n}\n";

  @TempDir private Path folder;

  private Run init(String options) {
    return Run.koi(("init --name a --folder " + folder + " " + options).split(" ", -1));
  }

  private Run apply(String definition, String options) throws IOException {
    Path file = Files.writeString(folder.resolve("cluster.conf"), definition);
    return Run.koi(
        ("apply " + file + " --local -f " + folder.resolve("koi.conf") + options).split(" ", -1));
  }

  private Run add(String words) {
    return Run.koi(("service add " + words + " -f " + folder.resolve("koi.conf")).split(" ", -1));
  }

  private String conf() throws IOException {
    return Files.readString(folder.resolve("koi.conf"));
  }

  @Test
  void twoMachinesAreToldTheChoices() {
    assertThat(init(BOTH).out()).contains(TiebreakText.choices());
  }

  @Test
  void theFirstOfAPairPrintsOneToken() throws IOException {
    assertThat(init("--address 10.9.0.1 --tiebreak fence").out())
        .containsOnlyOnce("koi join koi1-");
    assertThat(conf()).contains("tiebreak fence");
    assertThat(apply(WEB, "").err()).contains("omit --local");
  }

  @Test
  void aTiebreakThatCannotWorkWritesNothing() {
    for (String options :
        List.of(
            BOTH + " --tiebreak gateway",
            BOTH + " --tiebreak manual --no-store",
            BOTH + ",c=10.9.0.3 --tiebreak fence",
            "--address 10.9.0.1 --tiebreak gateway 10.9.0.254")) {
      assertThat(init(options).code()).as(options).isEqualTo(2);
    }
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aDefinitionIsAddedOnceAndReplacesNothing() throws IOException {
    assertThat(init(GATEWAY).out()).contains("Two masters are possible");
    assertThat(apply(WEB, " --dry-run").out()).contains("would write");
    assertThat(folder.resolve("groups")).doesNotExist();
    assertThat(apply(WEB, "").err()).isEmpty();
    assertThat(folder.resolve("groups/web/one/service.conf")).content().contains("/bin/true");
    assertThat(apply(WEB, "").out()).contains("nothing changed");
    assertThat(apply(WEB.replace("true", "false"), "").err()).contains("differs: service.conf");
    assertThat(apply(WEB.replace("prefer a", "prefer b"), "").err()).contains("another value");
    assertThat(conf()).containsOnlyOnce("group web").contains("tiebreak gateway 10.9.0.254");
  }

  @Test
  void aServiceWithValuesOfOneNodeMayDiffer() throws IOException {
    init(GATEWAY);
    apply(WEB.replace("type run", "type run\nnode a { fall 2 }"), "");
    assertThat(folder.resolve("groups/web/.node-specific")).hasContent("one");
  }

  @Test
  void aDatabaseIsRefusedBeforeItsProgramIsAskedFor() {
    init(GATEWAY);
    assertThat(add("redis server=/nowhere/redis-server").err())
        .contains("does not allow a replicated service")
        .doesNotContain("/nowhere");
  }

  @Test
  void dataIsRefusedWithAGateway() throws IOException {
    init(GATEWAY);
    String before = conf();
    for (String key : List.of("replicated true", "leftover /srv/data")) {
      Run run = apply(WEB + "group zz {\nservice data {\n" + key + "\n}\n}\n", "");
      assertThat(run.err()).contains("cluster.conf:9", "tiebreak gateway does not allow");
    }
    assertThat(conf()).isEqualTo(before);
    assertThat(folder.resolve("groups")).doesNotExist();
  }
}
