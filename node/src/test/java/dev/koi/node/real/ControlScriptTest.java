package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.node.port.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real control scripts, run by the real koi-guard. */
class ControlScriptTest {

  private static final String LONG = "60000";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          start   | status) exit 1                      | 0  | status start
          start   | status) exit 0                      | 0  | status stop start
          start   | status) exit 2                      | 0  | status stop start
          start   | status) exit 3                      | 94 | status
          start   | status) exit 0;; stop) exit 5       | 1  | status stop
          start   | status) exit 1;; fence) exit 1      | 0  | status start
          start   | status) exit 1;; start) exit 7      | 7  | status start
          stop    | stop) exit 4                        | 4  | stop
          monitor | status) exit 0                      | 90 | status
          monitor | status) exit 1                      | 1  | status
          monitor | status) exit 90                     | 94 | status
          monitor | status) mkdir once && exit 2; exit 0 | 90 | status status
          probe   | status) exit 0                      | 90 | status
          probe   | status) exit 1                      | 91 | status
          probe   | status) exit 2                      | 90 | status
          standby | status) exit 0                      | 91 | ''
          """)
  void verbsAndExitCodesAreMapped(String verb, String cases, int code, String calls)
      throws Exception {
    write("", cases);
    assertThat(adapter(verb, LONG)).isEqualTo(code);
    assertThat(calls()).isEqualTo(calls);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          status) exit 1                       | 0 | status fence start
          status) exit 0                       | 0 | status stop fence start
          status) exit 1;; fence) exit 1       | 1 | status fence
          status) exit 1;; start) ;; *) exit 2 | 0 | status fence koi-unknown-verb start
          """)
  void fenceRunsBeforeStartWhenAnOwnerWasLost(String cases, int code, String calls)
      throws Exception {
    write("", cases);
    assertThat(adapter("start", LONG, Map.of("KOI_PACKAGE_FENCE", "1"))).isEqualTo(code);
    assertThat(calls()).isEqualTo(calls);
  }

  @Test
  void degradedFailsAfterTheTimeout() throws Exception {
    write("", "status) exit 2");
    assertThat(adapter("monitor", "1000")).isEqualTo(1);
    assertThat(output()).containsAnyOf("it stayed degraded for 1 s", "did not end within 1 s");
  }

  @Test
  void aStatusThatOverrunsIsKilled() throws Exception {
    write("", "status) exec sleep 600");
    assertThat(adapter("monitor", "100")).isEqualTo(1);
    assertThat(output()).contains("`status` did not end within 0.1 s and was killed");
  }

  @Test
  void parametersComeFromEchoAndFromModulesBesideTheScript() throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("modules")).resolve("site"), "stop_timeout=120\n");
    write(
        ". modules/site; echo noise >&2; timeout=7; off_priority=1; b_priority=2",
        "echo) eval echo \\$$2");
    Event.PackageRead read = scanner().read(1, Set.of(new NodeName("db-1")));
    assertThat(read.parameters().timeout()).isEqualTo(Duration.ofSeconds(7));
    assertThat(read.parameters().stopTimeout()).isEqualTo(Duration.ofMinutes(2));
    assertThat(read.parameters().prefer()).map(NodeName::text).containsExactly("off", "b");
  }

  @Test
  void aScriptWithoutEchoHasTheDefaults() throws IOException {
    write("", "*) echo usage; exit 2");
    assertThat(scanner().read(1, Set.of()).parameters().pace()).isEqualTo(Duration.ofSeconds(4));
  }

  @Test
  void aBrokenEditKeepsThePackageAndAMissingScriptIsNoEmptyGroup() throws IOException {
    PackageScanner scanner = scanner();
    assertThat(((Event.Unread) scanner.scan()).missing()).isTrue();
    write("timeout=soon", "echo) eval echo \\$$2");
    assertThat(((Event.Unread) scanner.scan()).why()).contains("`echo timeout` printed 'soon'");
    write("timeout=5", "echo) eval echo \\$$2");
    assertThat(((Event.Found) scanner.scan()).problems()).isEmpty();
    write("timeout=soon", "echo) eval echo \\$$2");
    Event.Found kept = (Event.Found) scanner.scan();
    assertThat(kept.problems()).hasSize(1);
    assertThat(kept.services().getFirst().adapter().parameters().timeout())
        .isEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void aControlScriptMayBeDeclaredNodeSpecific() throws IOException {
    write("", "echo) echo");
    assertThat(((Event.Found) scanner().scan()).digests().getFirst().nodeSpecific()).isFalse();
    Files.writeString(folder.resolve(".node-specific"), "web\n");
    assertThat(((Event.Found) scanner().scan()).digests().getFirst().nodeSpecific()).isTrue();
  }

  private PackageScanner scanner() {
    return new PackageScanner(new GroupName("web"), folder, GuardBinary.PATH);
  }

  private void write(String head, String cases) throws IOException {
    String text =
        "#!/bin/sh\ncd ${0%/*}\necho $1 >>calls\n" + head + "\ncase $1 in " + cases + ";; esac\n";
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("web"), text),
        PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private int adapter(String verb, String timeout) throws IOException, InterruptedException {
    return adapter(verb, timeout, Map.of());
  }

  private int adapter(String verb, String timeout, Map<String, String> environment)
      throws IOException, InterruptedException {
    String script = folder.resolve("web").toString();
    var builder =
        new ProcessBuilder(
            GuardBinary.PATH.toString(), "package", verb, script, timeout, LONG, LONG, "200");
    builder.environment().putAll(environment);
    return builder
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("output").toFile())
        .start()
        .waitFor();
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }

  private String calls() throws IOException {
    Path file = folder.resolve("calls");
    return String.join(" ", Files.exists(file) ? Files.readAllLines(file) : List.<String>of());
  }
}
