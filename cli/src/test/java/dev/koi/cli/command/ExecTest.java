package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.NodeState;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The cases in which {@code koi exec} starts nothing. test/cluster/daemon/test_exec.py has the
 * others.
 */
class ExecTest {

  @TempDir Path folder;

  @Test
  void aStandbyEndsWith75AndCanBeQuiet() throws IOException {
    LeaseView standby = new LeaseView("db", null, "db is not promoted on this node", true);
    assertThat(exec(standby, "exec --if-master db -- true"))
        .isEqualTo(new Run(75, "", "koi exec: not started: db is not promoted on this node\n"));
    for (String line :
        List.of("exec -q --if-master db -- ls -q", "exec --if-master=db --quiet ls -l")) {
      assertThat(exec(standby, line)).as(line).isEqualTo(new Run(75, "", ""));
    }
  }

  @Test
  void anUnguardedMasterAndAnOlderDaemonAreRefused() throws IOException {
    Run unguarded = exec(new LeaseView("db", 7L, null, false), "exec --if-master db -- true");
    assertThat(unguarded.code()).isEqualTo(ExitCode.FAILED);
    assertThat(unguarded.err()).contains("node.guard off");
    Run older = exec(null, "exec --if-master db -- true");
    assertThat(older.code()).isEqualTo(ExitCode.FAILED);
    assertThat(older.err()).contains("older koi");
  }

  @Test
  void wrongArgumentsEndWith2() throws IOException {
    for (String line :
        List.of(
            "exec -- true",
            "exec --if-master db --",
            "exec --if-master a/b -- true",
            "-H b exec --if-master db -- true")) {
      assertThat(exec(null, line).code()).as(line).isEqualTo(ExitCode.USAGE);
    }
  }

  @Test
  void theUsualLineNeedsNoPicocli() {
    Exec exec = Exec.read("-f a.conf exec --if-master db -- tail -f -- x".split(" ", -1));
    assertThat(exec.command()).containsExactly("tail", "-f", "--", "x");
    assertThat(exec.options().files).containsExactly(Path.of("a.conf"));
    assertThat(Exec.read("kv set exec --if-master db -- x".split(" ", -1))).isNull();
  }

  private Run exec(@Nullable LeaseView lease, String line) throws IOException {
    Path conf =
        Files.writeString(folder.resolve("koi.conf"), "node {\n  run_dir " + folder + "\n}\n");
    Files.deleteIfExists(folder.resolve("koi.sock"));
    LocalView local =
        new LocalView(
            1,
            "0a",
            "a",
            42012,
            false,
            true,
            true,
            Instant.EPOCH,
            "0.1.0",
            NodeState.SLAVE,
            13,
            "a",
            1,
            1,
            List.of("a"),
            lease,
            List.of());
    try (FakeDaemon _ = new FakeDaemon(folder, List.of(ApiJson.write(Response.local(local))))) {
      return Run.koi(("-f " + conf + " " + line).split(" ", -1));
    }
  }
}
