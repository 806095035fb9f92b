package dev.koi.node.systemd;

import dev.koi.node.guard.Companion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Keeps systemd from stopping the units that koi manages before their demotion at shutdown.
 *
 * <p>Each gets a transient unit that is ordered after it and runs {@code koi-guard delay-stop}.
 * Ordering koinode itself after them would deadlock: {@code systemctl stop} in a demote script
 * would wait for koinode.
 */
final class StopOrder {

  private final Set<String> units = new HashSet<>();
  private final Executor executor;
  private final Consumer<String> warnings;

  StopOrder(Executor executor, Consumer<String> warnings) {
    this.executor = executor;
    this.warnings = warnings;
  }

  /** From now until this process ends. Does not block. */
  void add(String unit) {
    if (units.add(unit)) {
      int number = units.size();
      executor.execute(() -> start(unit, number));
    }
  }

  private void start(String unit, int number) {
    String pid = Long.toString(ProcessHandle.current().pid());
    List<String> command =
        List.of(
            "systemd-run",
            "--quiet",
            "--no-block",
            "--no-ask-password",
            "--collect",
            "--unit=koinode-order-" + pid + "-" + number,
            "--description=Keep " + unit + " running until koi stops it",
            "--property=After=" + unit,
            "--property=TimeoutStopSec=infinity",
            "--",
            System.getProperty("koi.guard", "koi-guard"),
            "delay-stop",
            pid,
            unit);
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().remove(Companion.NOTIFY_VARIABLE);
    try {
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        warn(unit, "systemd-run failed: " + output.strip());
      }
    } catch (IOException e) {
      warn(unit, String.valueOf(e.getMessage()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void warn(String unit, String cause) {
    warnings.accept(
        "At shutdown systemd may stop %s before it is demoted: %s. Run `systemctl stop koinode` first."
            .formatted(unit, cause));
  }
}
