package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.config.KeyBook;
import dev.koi.config.Loader;
import dev.koi.config.Problem;
import dev.koi.config.info.InfoText;
import dev.koi.core.rollout.Target;
import dev.koi.services.definition.Definition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The definition's settings beside those of koi.conf. */
class SettingsInstallTest {

  private static final String NO_SCRIPTS = "node { cluster_scripts false }\n";

  @TempDir Path folder;

  @Test
  void theDefinitionCountsAndTheLocalLineIsReported() throws Exception {
    TestNode node =
        new TestNode(
            folder,
            "service { start_timeout 7s stop_timeout 8s }\n"
                + "group web { prefer a folder \"@/web\" }");
    node.apply("service { start_timeout 9s }\ngroup web { }");
    assertThat(KeyBook.read(node.files).row("service.start_timeout").value()).isEqualTo("9s");
    assertThat(KeyBook.read(node.files).row("service.stop_timeout").value()).isEqualTo("8s");
    assertThat(Loader.load(node.files).problems().stream().map(Problem::toString))
        .anyMatch(
            p -> p.contains("koi.conf:4:") && p.contains("start_timeout is also in the cluster"))
        .anyMatch(p -> p.contains("koi.conf:5:") && p.contains("group web is also in the cluster"));
  }

  @Test
  void theDefaultProfileThatInitWritesIsNotReported() throws Exception {
    TestNode node = new TestNode(folder, "time { profile normal }");
    node.apply("time { profile relaxed }");
    assertThat(KeyBook.read(node.files).row("time.profile").value()).isEqualTo("relaxed");
    assertThat(Loader.load(node.files).problems().stream().map(Problem::toString))
        .noneMatch(p -> p.contains("is also in the cluster"));
  }

  @Test
  void aPlanNamesTheGroupsWhoseNewTimesNeedAMove() throws IOException {
    TestNode node =
        new TestNode(
            folder,
            "group jobs { folder \"@/jobs\" }\ngroup own { profile fast folder \"@/own\" }");
    assertThat(node.plan("time { profile relaxed }").settings.warnings())
        .filteredOn(line -> line.contains("koi move"))
        .singleElement()
        .asString()
        .contains("of default, jobs apply", "`koi move GROUP NODE`");
    assertThat(node.plan("service { start_timeout 9s }\ngroup added { }").settings.warnings())
        .noneMatch(line -> line.contains("koi move"));
  }

  @Test
  void configSetNamesTheDefinitionForAKeyThatItOverrides() throws Exception {
    TestNode node = new TestNode(folder, "");
    node.apply("service { start_timeout 9s }\ngroup web { }");
    KeyBook book = KeyBook.read(node.files);
    assertThatThrownBy(() -> book.set("service.start_timeout", "5s"))
        .hasMessageContainingAll("cluster definition", "koi apply");
    assertThatThrownBy(() -> book.set("group.web.prefer", "a"))
        .hasMessageContainingAll("cluster definition", "koi apply");
    assertThat(book.set("service.stop_timeout", "5s").text()).contains("stop_timeout 5s");
    assertThat(book.set("group.web.folder", folder + "/groups/web").text()).contains("group web");
  }

  @Test
  void aGroupKeepsItsLocalFolderAndNoOtherGroupsFolderIsMade() throws IOException {
    TestNode node =
        new TestNode(folder, "group web { folder \"@/own\" }\ngroup db { folder \"@/unmounted\" }");
    node.write("own/local/start", "#!/bin/sh\n", "rwxr-xr-x");
    node.apply("group web { service app { type run command /bin/true } }");
    assertThat(node.path("own/app/service.conf")).exists();
    node.apply("group default { }");
    assertThat(node.tree("own")).containsOnlyKeys("local/start");
    assertThat(node.path("unmounted")).doesNotExist();
  }

  @Test
  void aNodeTakesNoLocalKeyFromADefinitionThatNoParserHasChecked() throws IOException {
    TestNode node = new TestNode(folder, NO_SCRIPTS);
    for (String text :
        List.of(
            "node a { node { cluster_scripts true } }",
            "package { folder \"" + folder + "\" }",
            "service { workingdir \"" + folder + "\" }")) {
      Definition unchecked = Definition.of(InfoText.parse("", text).entries());
      assertThat(node.plan(unchecked, Target.Mode.ROLL_OUT, 1).errors)
          .as(text)
          .singleElement()
          .asString()
          .contains("stays in each node's koi.conf");
    }
  }

  @Test
  void aNodeThatRefusesScriptsInstallsNoCommand() throws IOException {
    TestNode node = new TestNode(folder, NO_SCRIPTS);
    CopyPlan plan =
        node.plan(
            """
            fence {
              command /bin/planted
              timeout 9s
              node a { agent /bin/planted }
            }
            node a { notify { folder /planted } }
            service a { script start { text planted } }
            service b { template run command /bin/planted }
            service c { type systemd unit planted.service }
            service d { type ocf agent heartbeat:planted }
            service e { type vip address 198.51.100.1/24 script failed { text planted } }
            service f { template vip address 198.51.100.2/24 environment { LD_PRELOAD planted } }
            service g { template vip address 198.51.100.3/24 leftover planted.service }
            """);
    assertThat(node.install(plan)).isEmpty();
    assertThat(plan.warnings).filteredOn(w -> w.contains("node.cluster_scripts")).hasSize(9);
    assertThat(node.tree("").toString()).contains("timeout 9s").doesNotContain("planted");
  }

  @Test
  void aNodeThatRefusesScriptsStopsOnlyUnitsAndMountsThatItNamesItself() throws IOException {
    TestNode node = new TestNode(folder, NO_SCRIPTS + "group web { leftovers own.service }");
    assertThat(node.errors("group web { leftovers own.service }")).isEmpty();
    for (String text :
        List.of("group web { leftovers other.service }", "group default { leftovers /other }")) {
      assertThat(node.errors(text))
          .singleElement()
          .asString()
          .contains("node.cluster_scripts is false", "other");
    }
  }
}
