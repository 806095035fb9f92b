package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.core.runner.Ending;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.node.port.Scripts.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RealScriptsTest extends ScriptsContractTest {

  private RealScripts scripts;

  RealScriptsTest(@TempDir Path runDir) throws IOException {
    scripts =
        new RealScripts(new RealScripts.Home(GuardBinary.PATH, runDir), null, null, inbox, (label, line) ->
            lines.add(label + ": " + line));
  }

  @Override
  Scripts scripts() {
    return scripts;
  }

  @AfterEach
  void nobodyIsLeft() {
    scripts.kill(launched);
    scripts.close();
  }

  @Test
  void aScriptHasThreeDescriptorsAndNoSignalBlockedOrIgnored() {
    assertThat(run("ls /proc/$$/fd; exit 0").lastLines()).containsExactly("0", "1", "2");
    List<String> masks = run("grep -E '^Sig(Blk|Ign)' /proc/self/status; exit 0").lastLines();
    assertThat(masks).hasSize(2);
    for (String mask : masks) {
      // But 32 and 33, which the C library keeps for itself: as whoever began us left them.
      assertThat(Long.parseUnsignedLong(mask.substring(8), 16) & ~(3L << 31)).as(mask).isZero();
    }
  }

  @Test
  void aMissingFileIsNotBegun() {
    launch(1, List.of(folder.resolve("start").toString()), Map.of());
    assertThat(inbox.ending(1).ending())
        .isEqualTo(new Ending.NotBegun("cannot execute it: No such file or directory"));
  }

  @Test
  void aMissingFolderIsNotBegun() {
    scripts.launch(new Launch(1, List.of("/bin/true"), "/nowhere", Map.of(), "a", null));
    assertThat(inbox.ending(1).ending())
        .isEqualTo(new Ending.NotBegun("cannot enter its folder: No such file or directory"));
  }

  @Test
  void aBadInterpreterIsNotBegunAndSaysSo() throws IOException {
    launch(1, List.of(executable("start", "#!/no/such/shell\n")), Map.of());
    assertThat(inbox.ending(1).ending().toString()).contains("interpreter", "No such file");
    launch(2, List.of(executable("stop", "#!/bin/sh\r\n")), Map.of());
    assertThat(inbox.ending(2).ending().toString()).contains("CRLF line endings");
  }

  @Test
  void whatCannotBeSaidToTheLauncherIsNotBegun() {
    launch(1, List.of("/bin/echo", "a\0b"), Map.of());
    assertThat(inbox.ending(1).ending().toString()).contains("zero character");
    launch(2, List.of("/bin/echo", "x".repeat(300_000)), Map.of());
    assertThat(inbox.ending(2).ending().toString()).contains("too long");
    launch(3, List.of("/bin/echo", "x".repeat(200_000)), Map.of());
    assertThat(inbox.ending(3).ending().toString()).contains("Argument list too long");
  }

  @Test
  void fiveMegabytesOfOutputDoNotBlockAndTheLastLinesAreRight() {
    assertThat(run("seq 100000 850000").lastLines())
        .containsExactly("849996", "849997", "849998", "849999", "850000");
  }

  @Test
  void twoHundredScriptsLeaveNoZombieAndNoDescriptor() throws IOException {
    run("exit 0");
    long launcher = scripts.launcherPid().orElseThrow();
    int descriptors = descriptorsOf(launcher);
    IntStream.rangeClosed(2, 201).forEach(id -> launchShell(id, "(exit 3) & echo " + id));
    for (int id = 2; id <= 201; id++) {
      assertThat(inbox.ending(id))
          .isEqualTo(new Ending.Report(new Ending.Exited(0), List.of(String.valueOf(id))));
    }
    awaitNobody(IntStream.rangeClosed(1, 201).mapToLong(i -> i).toArray());
    assertThat(childrenOf(launcher)).isEmpty();
    // The launcher also opens files for a moment, so only a descriptor that stays counts.
    long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (descriptorsOf(launcher) > descriptors) {
      assertThat(System.nanoTime()).as("a descriptor stays open").isLessThan(end);
    }
  }

  @Test
  void aMissingLauncherIsSaidByName() {
    Path missing = folder.resolve("koi-guard");
    RealScripts.Home home = new RealScripts.Home(missing, folder);
    assertThatThrownBy(() -> new RealScripts(home, null, null, inbox, (_, _) -> {}))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("the launcher " + missing + " cannot be started");
  }

  @Test
  void theLauncherHasASessionOfItsOwn() {
    long launcher = scripts.launcherPid().orElseThrow();
    run("exit 0"); // by now it has begun
    assertThat(fieldsOf(launcher)[3]).isEqualTo(String.valueOf(launcher));
  }

  @Test
  void aLostLauncherIsBegunAgainAndWhatItLeftIsStillKilled() throws InterruptedException {
    launchShell(1, "sleep 1000 & echo ready; wait");
    awaitReady();
    killLauncher();
    inbox.await(Event.LauncherLost.class);
    assertThat(inbox.ending(1).ending().toString()).contains("launcher was lost while it ran", "137");
    assertThat(alive(1)).containsExactly(1L);
    scripts.kill(Set.of(1L));
    awaitNobody(1);
    launchShell(2, "exit 0");
    assertThat(inbox.ending(2).ending()).isEqualTo(new Ending.Exited(0));
  }

  @Test
  void aLauncherThatDiesAgainAndAgainIsBegunAgainAndAgain() throws InterruptedException {
    launchShell(1, "echo ready; exec sleep 1000");
    awaitReady();
    for (int i = 0; i < 3; i++) {
      killLauncher();
      assertThat(inbox.await(Event.LauncherLost.class).why()).doesNotContain("waits");
    }
    killLauncher();
    assertThat(inbox.await(Event.LauncherLost.class).why()).contains("the next one waits 100 ms");
    awaitLauncher();
    assertThat(alive(1)).as("adopted by each in turn").containsExactly(1L);
    assertThat(run("exit 0").ending()).isEqualTo(new Ending.Exited(0));
  }

  @Test
  void whileNoLauncherCanBeBegunNoScriptRunsAndAfterwardsTheyDo() throws Exception {
    scripts.close();
    Path binary = Files.createSymbolicLink(folder.resolve("koi-guard"), GuardBinary.PATH);
    scripts =
        new RealScripts(new RealScripts.Home(binary, folder), null, null, inbox, (label, line) ->
            lines.add(label + ": " + line));
    launchShell(1, "echo ready; exec sleep 1000");
    awaitReady();
    Files.delete(binary);
    killLauncher();
    assertThat(inbox.await(Event.LauncherLost.class).why()).contains("a replacement cannot be started",
        "koi-guard");
    assertThat(run("exit 0").ending().toString()).contains("the launcher is gone; a replacement cannot be"
        + " started");
    assertThat(alive(1)).as("nobody can say that it is gone").containsExactly(1L);
    Files.createSymbolicLink(binary, GuardBinary.PATH);
    awaitLauncher();
    assertThat(run("exit 0").ending()).isEqualTo(new Ending.Exited(0));
  }

  private void awaitLauncher() throws InterruptedException {
    assertThat(lines.poll(20, TimeUnit.SECONDS)).isEqualTo("launcher: there is one again");
  }

  private void killLauncher() {
    ProcessHandle.of(scripts.launcherPid().orElseThrow()).orElseThrow().destroyForcibly();
  }

  private String executable(String name, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    return file.toString();
  }

  private static int descriptorsOf(long pid) throws IOException {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
      return (int) descriptors.count();
    }
  }

  /** What follows the name in /proc/PID/stat: state, parent, group, session; nothing if it is gone. */
  private static String[] fieldsOf(long pid) {
    String stat;
    try {
      stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
    } catch (IOException _) {
      return new String[0];
    }
    return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
  }

  private static List<String> childrenOf(long pid) throws IOException {
    List<String> children = new ArrayList<>();
    try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
      for (Path process : processes.filter(p -> p.getFileName().toString().matches("\\d+")).toList()) {
        String[] fields = fieldsOf(Long.parseLong(process.getFileName().toString()));
        if (fields.length > 1 && fields[1].equals(String.valueOf(pid))) {
          children.add(process + " " + fields[0]);
        }
      }
    }
    return children;
  }
}
