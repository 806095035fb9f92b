package dev.koi.drivers.kit.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.policy.ProgramLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailureLogsTest {
  private final List<String> printed = new ArrayList<>();

  private FailureLogs logs(Path state, String step) {
    Invocation call = new Invocation("copy", state, Map.of("KOI_COPY", step));
    return new FailureLogs(call, state, printed::add);
  }

  private static ProgramLog log(String text) {
    return new ProgramLog(Pattern.compile("ERROR: (.*)")).addAll(text);
  }

  @Test
  void aLongLogKeepsItsFirstErrorInASmallPrivateFile(@TempDir Path state) throws IOException {
    String noise = ("€".repeat(3000) + "\n").repeat(200);
    ProgramLog log = log("begin\n" + noise + "a\nERROR: first\nb\n" + noise + "ERROR: second");
    Path file = state.resolve("failed/tool.log");
    assertThat(logs(state, "create").keep("tool", log)).isEqualTo("first (see " + file + ")");
    assertThat(Disk.read(file)).startsWith("begin\n").contains("a\nERROR: first\nb\n", "left out");
    assertThat(Files.size(file)).isLessThan(1_000_000);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void retriesDisplaceOnlyTheirOwnLogs(@TempDir Path state) {
    FailureLogs logs = logs(state, "create");
    logs.keep("other", log("once"));
    for (int i = 1; i <= 5; i++) {
      logs.keep("tool", log("try " + i));
    }
    assertThat(Disk.list(state.resolve("failed")))
        .map(Disk::firstLine)
        .containsExactly("once", "try 5", "try 4", "try 3");
  }

  @Test
  void thePathOfALongCauseComesFirst(@TempDir Path state) {
    String cause = "x".repeat(190);
    assertThat(logs(state, "create").keep("tool", log("ERROR: " + cause))).isEqualTo(cause);
    assertThat(printed).containsExactly("The log is in " + state + "/failed/tool.log.");
    assertThat(logs(state, "verify").keep("tool", log(""), cause))
        .isEqualTo("(see " + state + "/failed/tool.log) " + cause);
  }

  @Test
  void theCauseIsNamedIfTheLogCannotBeStored(@TempDir Path state) {
    Disk.write(state.resolve("failed"), "ERROR: old\nERROR: new\n");
    ProgramLog log = FailureLogs.read(state.resolve("failed"), 11, log(""));
    assertThat(logs(state, "create").keep("tool", log)).isEqualTo("new");
    assertThat(printed).singleElement().asString().startsWith("The log is not kept. Cannot create");
  }
}
