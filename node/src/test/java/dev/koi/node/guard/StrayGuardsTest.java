package dev.koi.node.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.port.Scripts.Launch;
import dev.koi.node.port.Scripts.Place;
import dev.koi.node.port.Scripts.Tree;
import dev.koi.node.real.GuardBinary;
import dev.koi.node.real.RealScripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After an upgrade: guards of the run before have armed something, and their cells say nothing any more. */
@Timeout(60)
class StrayGuardsTest {

  private final Path runDir;
  private final Bench bench;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  StrayGuardsTest(@TempDir Path runDir) throws IOException, InterruptedException {
    this.runDir = runDir;
    bench = new Bench(runDir);
    bench.arm(bench.handover(Bench.FIRST, bench.clock.now()));
  }

  @AfterEach
  void nobodyIsLeft() throws IOException {
    bench.close();
  }

  @Test
  void guardsWhoseCellsAreOfAnotherVersionAreEndedAndSoIsAllThatTheirRunLeft() throws Exception {
    RealScripts scripts =
        new RealScripts(new RealScripts.Home(GuardBinary.PATH, runDir), bench.guards.seats(), null,
            bench.inbox, (_, line) -> lines.add(line));
    Place promoted = new Place(Bench.GROUP, Tree.PROMOTED, Bench.FIRST);
    List<String> runsAway = List.of("/bin/sh", "-c", "setsid sleep 1000 & echo $!");
    scripts.launch(new Launch(1, runsAway, "/", Map.of(), "", promoted));
    String pid = lines.poll(20, TimeUnit.SECONDS);
    assertThat(pid).isNotNull();
    scripts.close();
    bench.guards.close();
    byte[] cells = Files.readAllBytes(runDir.resolve(Cells.FILE));
    cells[7] = '0';
    Cells.replace(runDir.resolve(Cells.FILE), cells);
    endedByTheNext("it is of another version");
    assertThat(ProcessHandle.of(Long.parseLong(pid)).filter(ProcessHandle::isAlive)).isEmpty();
  }

  @Test
  void theyAreEndedWhereTheirCellsAreOfAnotherSize() throws Exception {
    bench.guards.close();
    Cells.replace(runDir.resolve(Cells.FILE), new byte[100]);
    endedByTheNext("has 100 bytes");
  }

  @Test
  void theyAreEndedWhereSomebodyRemovedTheirCells() throws Exception {
    bench.guards.close();
    Files.delete(runDir.resolve(Cells.FILE));
    endedByTheNext("it is gone");
  }

  private void endedByTheNext(String why) throws Exception {
    List<ProcessHandle> before = CommandLine.find(CommandLine.GUARD, runDir);
    assertThat(before).hasSize(2);
    try (RealGuards next = RealGuards.begin(Bench.settings(runDir), new TreeMap<>(), null, bench.inbox,
        bench.log::add)) {
      assertThat(before).allMatch(guard -> CommandLine.of(guard, runDir).isEmpty());
      assertThat(next.earlier()).isEmpty();
      next.arm(bench.handover(Bench.SECOND, bench.clock.now()));
      bench.armed(0, Bench.SECOND);
      bench.armed(1, Bench.SECOND);
      next.disarm(Bench.GROUP, Bench.SECOND);
      bench.disarmed(0, Bench.SECOND);
      bench.disarmed(1, Bench.SECOND);
    }
    assertThat(bench.log).singleElement().asString().contains("are ended", why);
  }
}
