package dev.koi.node.start;

import dev.koi.services.CommandOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks systemd whether it could start this daemon's unit again. */
final class OwnUnit {

  private static final Path CGROUPS = Path.of("/proc/self/cgroup");
  private static final Pattern UNIT =
      Pattern.compile("(?m):/system\\.slice/(?:[^/]+\\.slice/)?(koinode[^/\\n]*\\.service)");
  private static final Pattern FILE =
      Pattern.compile("EnvironmentFiles=(/[^*?\\[]*) \\(ignore_errors=no\\)");
  private static final Pattern PROGRAM =
      Pattern.compile("Exec\\w+=\\{ path=(/.*?) ; .* ; ignore_errors=no ; .*");

  private OwnUnit() {}

  /** Empty also if systemd has not started this daemon. It blocks. */
  static Optional<String> obstacle() throws IOException {
    Matcher unit = UNIT.matcher(Files.exists(CGROUPS) ? Files.readString(CGROUPS) : "");
    if (!unit.find()) {
      return Optional.empty();
    }
    String properties = "LoadState,EnvironmentFiles,ExecStartPre,ExecStart,ExecStartPost";
    CommandOutput shown =
        CommandOutput.of(
            new ProcessBuilder("systemctl", "show", "-p", properties, "--", unit.group(1)), "");
    if (shown.exitCode() != 0) {
      throw new IOException("systemctl has exited with " + shown.exitCode());
    }
    return judge(shown.out(), Files::exists, Files::isExecutable)
        .map(why -> unit.group(1) + " " + why);
  }

  /** Takes the output of {@code systemctl show}. */
  static Optional<String> judge(String shown, Predicate<Path> exists, Predicate<Path> runs) {
    if (shown.lines().noneMatch("LoadState=loaded"::equals)) {
      boolean masked = shown.lines().anyMatch("LoadState=masked"::equals);
      return Optional.of(masked ? "is masked" : "is missing or has an error");
    }
    for (String line : shown.lines().toList()) {
      Matcher file = FILE.matcher(line);
      Matcher program = PROGRAM.matcher(line);
      if (file.matches() && !exists.test(Path.of(file.group(1)))) {
        return Optional.of("lacks its file " + file.group(1));
      }
      if (program.matches() && !runs.test(Path.of(program.group(1)))) {
        return Optional.of("cannot run " + program.group(1));
      }
    }
    return Optional.empty();
  }
}
