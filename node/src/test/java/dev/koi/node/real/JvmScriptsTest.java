package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.runner.Ending;
import dev.koi.node.port.Scripts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JvmScriptsTest extends ScriptsContractTest {

  private final JvmScripts scripts = new JvmScripts(inbox, (label, line) -> lines.add(label + ": " + line));

  @Override
  Scripts scripts() {
    return scripts;
  }

  @AfterEach
  void nobodyIsLeft() {
    scripts.kill(launched);
    awaitNobody(launched.stream().mapToLong(id -> id).toArray());
    scripts.close();
  }

  @Test
  void neitherAMissingFileIsBegunNorWhatNeedsTheLauncher() {
    launch(1, List.of(folder.resolve("start").toString()), Map.of());
    launch(2, List.of(Scripts.LAUNCHER, "true"), Map.of());
    assertThat(inbox.ending(1).ending()).isInstanceOf(Ending.NotBegun.class);
    assertThat(inbox.ending(2).ending()).isInstanceOf(Ending.NotBegun.class);
  }

  @Test
  void aBackgroundChildIsHeardAfterItsScriptHasEnded() throws InterruptedException {
    run("mkfifo go; (read x <go; echo ready) &");
    run("echo >go");
    awaitReady();
  }
}
