package dev.koi.drivers.kit.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdaptersTest {
  @TempDir Path folder;

  private Command shell(String script) {
    return new Command(
        new Invocation("test", folder, Map.of("PATH", "/usr/bin:/bin")), "sh", "-c", script);
  }

  @Test
  void aWarningIsNoPartOfTheAnswer() {
    assertThat(shell("echo w >&2; cat; exit 3").input("7\n").run())
        .isEqualTo(new Command.Result(3, "7", "w"));
  }

  @Test
  void aLateAnswerIsNotTakenForTheNextOne() {
    try (Dialogue dialogue = shell("exec cat").converse()) {
      assertThat(dialogue.ask("1\nend\n", "end", 60).out()).isEqualTo("1");
      assertThat(dialogue.ask("2\n", "end", 0).timedOut()).isTrue();
      assertThat(dialogue.ask("end\n", "end", 60).ok()).isFalse();
    }
  }

  @Test
  void aUsersFileKeepsItsBytesItsModeAndItsLink() throws IOException {
    Path file = Files.write(folder.resolve("file"), new byte[] {(byte) 0xE9, '\r'});
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), file);
    Disk.rewriteRaw(link, Disk.readRaw(link) + "x");
    assertThat(file).hasBinaryContent(new byte[] {(byte) 0xE9, '\r', 'x'});
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("r--r-----");
    assertThat(Disk.names(folder)).containsExactly("file", "link");
  }

  @Test
  void deletingATreeFollowsNoLink() {
    Disk.makeFolder(folder.resolve("kept/inner"));
    Disk.makeFolder(folder.resolve("tree"));
    Disk.link(folder.resolve("tree/link"), folder.resolve("kept"));
    Disk.deleteTree(folder.resolve("tree"));
    assertThat(folder.resolve("kept/inner")).exists();
    assertThat(folder.resolve("tree")).doesNotExist();
  }
}
