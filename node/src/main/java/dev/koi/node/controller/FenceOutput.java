package dev.koi.node.controller;

import dev.koi.core.elector.FenceDeviceMonitor.Result;
import dev.koi.core.runner.Ending;
import dev.koi.node.events.EndingWords;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads how a process of {@link FenceLaunch} has ended. */
public final class FenceOutput {
  /** The ClusterLabs agents date their lines, but a finding must stay the same while it lasts. */
  private static final Pattern LOG_PREFIX = Pattern.compile("^[0-9-]{10} [0-9:,]+ [A-Z]+:");

  private FenceOutput() {}

  /** How the agent failed, with its last line that gives a cause; null if it succeeded. */
  public static @Nullable String failure(Ending.Report report) {
    if (report.ending().equals(new Ending.Exited(0))) {
      return null;
    }
    List<String> lines =
        report.lastLines().stream()
            .map(line -> LOG_PREFIX.matcher(line).replaceFirst("").strip())
            .filter(line -> !line.isEmpty() && !line.startsWith("Please use '-h'"))
            .toList();
    return EndingWords.of(new Ending.Report(report.ending(), lines));
  }

  static Result ofTest(Ending.Report report) {
    if (report.ending().equals(new Ending.Exited(FenceLaunch.UNTESTABLE))) {
      return new Result.Untestable();
    }
    String failure = failure(report);
    return failure == null ? new Result.Passed() : new Result.Failed(failure);
  }
}
