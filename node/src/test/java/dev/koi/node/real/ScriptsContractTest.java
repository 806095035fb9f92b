package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.runner.Ending;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.node.port.Scripts.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What holds of scripts, whoever begins them. */
@Timeout(30)
abstract class ScriptsContractTest {

  @TempDir Path folder;

  final Inbox inbox = new Inbox();
  final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  final Set<Long> launched = new HashSet<>();
  private long tickets;

  abstract Scripts scripts();

  @Test
  void theExitCodeAndTheLastFiveLinesAreReported() {
    assertThat(run("for i in 1 2 3 4 5 6 7; do echo line $i; done; echo to error >&2; exit 7"))
        .isEqualTo(
            new Ending.Report(
                new Ending.Exited(7), List.of("line 4", "line 5", "line 6", "line 7", "to error")));
  }

  @Test
  void deathBySignalIsNoSuccess() {
    assertThat(run("kill -9 $$").ending()).isEqualTo(new Ending.Signalled(9));
  }

  @Test
  void aScriptGetsItsFolderItsVariablesAndNoInput() {
    String script = "pwd; echo $KOI_STATE; read x || echo no input";
    launch(1, List.of("/bin/sh", "-c", script), Map.of("KOI_STATE", "Slave"));
    assertThat(inbox.ending(1).lastLines()).containsExactly(folder.toString(), "Slave", "no input");
  }

  @Test
  void outputThatIsNoUtf8IsReplaced() {
    assertThat(run("printf 'a\\377b \\303\\244 \\033[2J\\n'").lastLines())
        .containsExactly("a\uFFFDb ä \uFFFD[2J");
  }

  @Test
  void everyLineGoesToTheLogWithItsLabel() throws InterruptedException {
    run("echo one; printf two");
    assertThat(lines.poll(10, TimeUnit.SECONDS)).isEqualTo("service start: one");
    assertThat(lines.poll(10, TimeUnit.SECONDS)).isEqualTo("service start: two");
  }

  @Test
  void terminateReachesTheWholeProcessGroup() throws InterruptedException {
    launchShell(1, "sleep 1000 & echo ready; wait");
    awaitReady();
    scripts().terminate(1);
    assertThat(inbox.ending(1).ending()).isEqualTo(new Ending.Signalled(15));
    assertThat(run("echo gone").lastLines()).containsExactly("gone");
    awaitNobody(1);
  }

  @Test
  void whatIgnoresTerminateIsKilledWithItsGrandchildren() throws InterruptedException {
    launchShell(1, "trap '' TERM; sh -c 'sh -c \"echo ready; sleep 1000\"; :' ; sleep 1000");
    awaitReady();
    scripts().terminate(1);
    assertThat(alive(1)).containsExactly(1L);
    scripts().kill(Set.of(1L));
    awaitNobody(1);
    assertThat(inbox.ending(1).ending()).isEqualTo(new Ending.Signalled(9));
  }

  @Test
  void aBackgroundChildOutlivesItsScriptIsFoundAndKilled() {
    launchShell(1, "sleep 1000 & echo begun");
    assertThat(inbox.ending(1))
        .isEqualTo(new Ending.Report(new Ending.Exited(0), List.of("begun")));
    launchShell(2, "exit 0");
    assertThat(inbox.ending(2).ending()).isEqualTo(new Ending.Exited(0));
    assertThat(alive(1, 2, 3)).containsExactly(1L);
    scripts().kill(Set.of(1L, 2L, 3L));
    awaitNobody(1, 2, 3);
  }

  @Test
  void aChildWithAProcessGroupOfItsOwnStillBelongsToTheScript() {
    launchShell(1, "timeout 1000 sleep 1000 & exit 0"); // it makes a group for itself
    assertThat(inbox.ending(1).ending()).isEqualTo(new Ending.Exited(0));
    assertThat(alive(1)).containsExactly(1L);
    scripts().kill(Set.of(1L));
    awaitNobody(1);
  }

  @Test
  void aScriptWithoutAnInterpreterLineRunsUnderShWithItsArguments() throws IOException {
    launch(1, List.of(script("echo \"$1\"; exit 91\n"), "status"), Map.of());
    assertThat(inbox.ending(1)).isEqualTo(new Ending.Report(new Ending.Exited(91), List.of("status")));
  }

  @Test
  void aScriptSavedOnWindowsIsNotBegunAndTheCauseIsNamed() throws IOException {
    List<String> texts =
        List.of("#!/bin/sh\r\n", "#!/usr/bin/env sh\r\n", "echo done\r\n", "\uFEFF#!/bin/sh\n");
    for (int i = 0; i < texts.size(); i++) {
      launch(i + 1, List.of(script(texts.get(i))), Map.of());
      assertThat(inbox.ending(i + 1).ending())
          .isInstanceOf(Ending.NotBegun.class)
          .asString()
          .contains(texts.get(i).contains("\r") ? "CRLF" : "byte order mark");
    }
  }

  @Test
  void aFloodOfOutputReachesTheLogOnlyInPartAndItsEndIsReported() {
    assertThat(run("yes | head -c 2000000; echo the end").lastLines()).endsWith("y", "the end");
    assertThat(lines.size()).isLessThan(5000);
    assertThat(lines).anyMatch(line -> line.contains("too much output"));
  }

  private String script(String text) throws IOException {
    Path file = Files.writeString(Files.createTempFile(folder, "script", ""), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    return file.toString();
  }

  Ending.Report run(String script) {
    long id = 1L + launched.size();
    launchShell(id, script);
    return inbox.ending(id);
  }

  void launchShell(long id, String script) {
    launch(id, List.of("/bin/sh", "-c", script), Map.of());
  }

  void launch(long id, List<String> command, Map<String, String> environment) {
    launched.add(id);
    scripts().launch(new Launch(id, command, folder.toString(), environment, "service start", null));
  }

  void awaitReady() throws InterruptedException {
    assertThat(lines.poll(10, TimeUnit.SECONDS)).isEqualTo("service start: ready");
  }

  Set<Long> alive(long... ids) {
    long ticket = ++tickets;
    scripts().survey(LongStream.of(ids).boxed().collect(Collectors.toSet()), ticket);
    return inbox.await(Event.Surveyed.class, s -> s.ticket() == ticket).alive();
  }

  /** Whom a signal has reached needs a moment to end: asks again, ten seconds at most. */
  void awaitNobody(long... ids) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
    while (!alive(ids).isEmpty()) {
      assertThat(System.nanoTime()).isLessThan(end);
    }
  }
}
