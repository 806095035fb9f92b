package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.ApiConfig;
import dev.koi.config.Configuration;
import dev.koi.config.NotifyConfig;
import dev.koi.config.WitnessLayout;
import dev.koi.config.keys.KeyFile;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The folders for which a witness starts no elector. Running ones are in slow_witness.py. */
class WitnessHostTest {

  @TempDir private Path root;

  private final List<String> log = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "runner false, runner true, a witness needs",
    "priority -1000, priority 0, a witness needs",
    "cluster_scripts false, cluster_scripts true, a witness needs",
    "shop/state, mail/state, is outside this cluster's folder",
    "shop/run, shop/../mail/run, is outside this cluster's folder",
    "shop/state, shop/link/state, is outside this cluster's folder",
    "shop/koi.key, mail/koi.key, is outside this cluster's folder",
    "shop/koi.key, shop/none.key, cluster.keyfile",
    "name w, port x, node.port",
  })
  void aBadConfigurationIsNamedWithItsCluster(String good, String bad, String cause)
      throws Exception {
    write("mail");
    Files.createFile(layout().disabled("mail"));
    Path file = write("shop");
    Files.createSymbolicLink(root.resolve("shop/link"), root.resolve("mail"));
    Files.writeString(file, Files.readString(file).replace(good, bad));

    List<Response> answers = reconcile("shop", "mail");
    assertThat(answers.getFirst().refusal()).isEqualTo(Refusal.FAILED);
    assertThat(answers.getFirst().message()).contains(cause);
    assertThat(answers.getLast().refusal()).isEqualTo(Refusal.UNKNOWN_GROUP);
    assertThat(log)
        .singleElement()
        .asString()
        .startsWith("[shop] The elector is stopped")
        .contains(cause);
  }

  @Test
  void neitherOfTwoFoldersOfOneClusterStarts() throws Exception {
    write("copy");
    write("shop");
    assertThat(reconcile("copy", "shop"))
        .allSatisfy(answer -> assertThat(answer.message()).contains("belong to the same cluster"));
    assertThat(root.resolve("copy/state")).doesNotExist();
    assertThat(root.resolve("shop/state")).doesNotExist();
  }

  @Test
  void fenceAgentsHooksAndHttpAreIgnoredAndClassFenceNeedsNoAgent() throws Exception {
    Path file = write("shop");
    String base = Files.readString(file) + "group db {\nclass fence\n}\n";
    Files.writeString(file, base);
    assertThat(used(file).groups().named()).hasSize(1);

    String programs =
        """
        fence {
          command /bin/true
        }
        notify {
          folder /tmp
        }
        api {
          listen 127.0.0.1:4280
        }
        """;
    Files.writeString(file, base + programs);
    Configuration used = used(file);
    assertThat(used.fence()).isNull();
    assertThat(used.api()).isEqualTo(ApiConfig.OFF);
    assertThat(used.notifications()).isEqualTo(NotifyConfig.OFF);
  }

  private static Configuration used(Path file) {
    Reread read =
        new Reader(options(List.of(file)), fresh -> WitnessRules.apply(file, fresh)).read();
    assertThat(read).isInstanceOf(Reread.Fresh.class);
    return ((Reread.Fresh) read).configuration();
  }

  private List<Response> reconcile(String... names) throws IOException {
    try (Logging.Open open = Logging.openShared(options(List.of()))) {
      WitnessHost host =
          new WitnessHost(layout(), options(List.of()), open, (_, text) -> log.add(text));
      host.reconcile();
      host.reconcile();
      List<Response> answers = new ArrayList<>();
      for (String name : names) {
        answers.add(host.answer(Request.ofGroup(Command.STATUS, name, null)));
      }
      return answers;
    }
  }

  private Path write(String name) throws IOException {
    Path folder = Files.createDirectory(root.resolve(name));
    KeyFile.generate(new byte[32], "test").writeNew(folder.resolve("koi.key"));
    String text =
        """
        node {
          name w
          runner false
          priority -1000
          cluster_scripts false
          state_dir FOLDER/state
          run_dir FOLDER/run
        }
        cluster {
          electors "a, b, w"
          transport 127.0.0.1
          keyfile FOLDER/koi.key
        }
        """;
    return Files.writeString(
        layout().configuration(name), text.replace("FOLDER", folder.toString()));
  }

  private WitnessLayout layout() {
    return new WitnessLayout(root);
  }

  private static Options options(List<Path> files) {
    return new Options(files, null, EnumSet.noneOf(Options.Log.class), null, true, false, false);
  }
}
