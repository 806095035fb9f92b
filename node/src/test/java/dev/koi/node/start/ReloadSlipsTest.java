package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.keys.KeyFile;
import dev.koi.config.recovery.RecoveryRequest;
import dev.koi.node.port.Reread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a reload refuses although a node starts with it. */
class ReloadSlipsTest {

  private static final String FILE =
      """
      node {
        name a
        runner true
      }
      cluster {
        transport "10.0.0.1, 10.0.0.2, 10.0.0.3"
        electors "a, b, node-c"
        keyfile HOME/key
      }
      time {
        status_interval 5s
      }
      service {
        start_timeout 30s
      }
      ; The groups.
      group web1 {
        prefer a
      }
      group web2 {
        prefer b
      }
      api {
        hosts example.org
      }
      ; The database.
      group db {
        folder HOME/db
        runners "a, b, node-c"
        failback after 5m
      }
      """;

  @TempDir Path home;
  private static Logging.Open log;
  private Rereading files;

  @BeforeEach
  void makeFiles() throws IOException {
    Files.createDirectories(home.resolve("db"));
    KeyFile.generate(new byte[32], "test").writeNew(home.resolve("key"));
  }

  @AfterEach
  void stop() {
    if (files != null) {
      files.close();
    }
  }

  @AfterAll
  static void closeLog() {
    log.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          group db | grup db | 27:1 | did you mean group?
          group db | Group db | 27:1 | did you mean group?
          group db | groupdb | 27:1 | group NAME
          group db | resource db | 27:1 | did you mean group?
          time { | tiem { | 10:1 | did you mean time?
          runners | runers | 29:3 | did you mean group.runners?
          prefer a | start_timeout 5s | 18:3 | did you mean service.start_timeout?
          prefer a | prefer=a | 18:3 | write `prefer VALUE`
          prefer a | prefer: a | 18:3 | write `prefer VALUE`
          prefer a | prefer a\\n  group x { } | 19:3 | '}' is missing
          prefer a | include "x" | 18:3 | #include
          HOME/db | HOME/dv | 28:10 | did you mean HOME/db?
          start_timeout 30s | workingdir HOME/none | 14:14 | does not exist
          start_timeout 30s | start_timeout 30 | 14:17 | did you mean 30s?
          start_timeout 30s | start_timeout 3600 | 14:17 | did you mean 3600s?
          start_timeout 30s | start_timeout 30ms | 14:17 | did you mean 30s or 30m?
          start_timeout 30s | status_timeout 30h | 14:18 | write 108000s
          status_interval 5s | status_interval 10 | 11:19 | did you mean 10s?
          status_interval 5s | status_interval 500m | 11:19 | did you mean 500ms?
          status_interval 5s | guard_budget 30m | 11:16 | did you mean 30ms?
          status_interval 5s | lease_hard 1600s | 11:14 | did you mean 1600ms?
          after 5m | after 5 | 30:12 | did you mean 5s?
          node-c"\\n  failback | nodec"\\n  failback | 29:11 | did you mean node-c?
          failback after 5m | type vip | 30:8 | is not run
          ; The groups. | backup { at night } | 16:1 | unknown section 'backup'
          """)
  void aSlipIsRefusedByAReloadAndStillStarts(String right, String wrong, String at, String hint)
      throws IOException {
    start(FILE);
    write(FILE.replace(right.translateEscapes(), wrong.translateEscapes()));
    assertThat(refusal())
        .contains("koi.conf:" + at + ": error: ", hint.replace("HOME", home.toString()));
    assertThat(new Reader(options()).readAtStart())
        .isInstanceOfSatisfying(
            Reread.Fresh.class,
            fresh -> assertThat(fresh.warnings().toString()).contains(at + ": warning: "));
  }

  @Test
  void aPasswordBehindAnEqualsSignIsNotRepeated() throws IOException {
    start(FILE);
    write(FILE + "cluster { password=hunter2hunter2 }\n");
    assertThat(refusal()).contains("write `password VALUE`").doesNotContain("hunter2");
  }

  @Test
  void whatTheNodeStartedWithDoesNotBlockAReload() throws IOException {
    String old = FILE.replace("30s", "30") + "backup { port 80 }\ngroup x { owner dba }\n";
    start(old);
    write("# moved down\n" + old.replace("prefer b", "prefer a"));
    assertThat(files.readForReload()).isInstanceOf(Reread.Fresh.class);
  }

  @ParameterizedTest
  @CsvSource({"group db, grup db", "runners, runers"})
  void anOldSlipInAGroupIsNotPassedToTheCluster(String right, String wrong) throws IOException {
    start(FILE.replace(right, wrong));
    assertThat(refusal()).contains("did you mean group");
  }

  @Test
  void anOldSlipDoesNotBlockTheRecoveryOfTheStore() throws IOException {
    start(FILE.replace("runners", "runers").replace("name a", "name a state_dir HOME"));
    new RecoveryRequest(RecoveryRequest.Kind.REJOIN, Instant.now(), false).write(home, null);
    assertThat(files.readForReload()).isInstanceOf(Reread.Fresh.class);
  }

  @Test
  void aMissingRelativeFolderIsNoSlipSinceOnlyTheDaemonKnowsItsStart() throws IOException {
    start(FILE.replace("HOME/db", "elsewhere/db"));
    assertThat(files.review().slips()).isEmpty();
  }

  @Test
  void aTruncatedFileIsRefused() throws IOException {
    start(FILE);
    for (String end : List.of("; The gro", "; The data", "prefer b\n}\n")) {
      write(FILE.substring(0, FILE.indexOf(end) + end.length()));
      assertThat(refusal()).contains("looks truncated", "group db");
    }
  }

  @Test
  void aGroupThatGotTheNameOfAnotherIsRefused() throws IOException {
    start(FILE);
    write(FILE.replace("web2", "web1"));
    assertThat(refusal()).contains("koi.conf:20:1: error: ", "did you mean web2?");
  }

  @Test
  void aLostFolderLineIsRefused() throws IOException {
    start(FILE);
    write(FILE.replace("  folder", "# folder"));
    assertThat(refusal()).contains("koi.conf:27:1: error: ", "/etc/koi/groups/db");
  }

  @Test
  void whatIsMeantIsAccepted() throws IOException {
    start(FILE);
    Files.createDirectory(home.resolve("empty"));
    for (String text :
        List.of(
            FILE.substring(0, FILE.indexOf("group db")),
            FILE.replaceAll("group \\w+ \\{[^}]*}", ""),
            FILE.replace("HOME/db", "HOME/empty"),
            FILE.replace("HOME/db", "HOME/none").replace("runners \"a, ", "runners \""),
            FILE.replace("30s", "360000").replace("5s", "1800s"),
            FILE.replace("30s", "100m").replace("5s", "15m"),
            FILE.replace("status_interval 5s", "lease_soft 30s lease_hard 1m"),
            FILE.replace("start_timeout 30s", "status_timeout 800"),
            FILE + "group later { }\ngroup db { prefer a }",
            FILE.strip())) {
      write(text);
      assertThat(files.readForReload()).as(text).isInstanceOf(Reread.Fresh.class);
    }
  }

  @Test
  void nodesThatJoinedAreKnown() throws IOException {
    String first =
        """
        node { name a runner true }
        cluster { transport 10.0.0.1 electors a keyfile HOME/key }
        """;
    start(first);
    String peers = "elector a\nelector second\naddress 10.0.0.1:42012\naddress 10.0.0.2:42012\n";
    Files.writeString(home.resolve("koi.conf.peers"), peers);
    write(first + "group db { runners \"a, second\" prefer second }");
    assertThat(files.readForReload()).isInstanceOf(Reread.Fresh.class);
    write(first + "group db { prefer secnd }");
    assertThat(refusal()).contains("did you mean second?");

    write(first + "group db { class fence }\nfence { node a { agent /bin/true } }");
    assertThat(((Reread.Fresh) files.readForReload()).warnings().toString())
        .contains("second has no fence agent");

    Files.writeString(home.resolve("koi.conf.peers"), peers + "address 10.0.0.3:42012\n");
    write(first + "group db { prefer joined-runner }");
    assertThat(files.readForReload()).isInstanceOf(Reread.Fresh.class);
  }

  private String refusal() {
    Reread read = files.readForReload();
    assertThat(read).isInstanceOf(Reread.Mistakes.class);
    return String.join("\n", ((Reread.Mistakes) read).lines());
  }

  private void start(String text) throws IOException {
    write(text);
    Reader reader = new Reader(options());
    Reread.Fresh first = (Reread.Fresh) reader.readAtStart();
    if (log == null) {
      log = Logging.open(options(), first.configuration(), first.name());
    }
    files = new Rereading(reader, first, _ -> {}, (_, _) -> {}, log);
  }

  private void write(String text) throws IOException {
    Files.writeString(home.resolve("koi.conf"), text.replace("HOME", home.toString()));
  }

  private Options options() {
    List<Path> named = List.of(home.resolve("koi.conf"));
    return new Options(named, null, EnumSet.noneOf(Options.Log.class), null, true, false, false);
  }
}
