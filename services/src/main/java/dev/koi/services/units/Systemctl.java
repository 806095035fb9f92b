package dev.koi.services.units;

import dev.koi.services.ServiceUser;
import dev.koi.services.template.TemplateCheck;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks this machine's systemd. The methods block. */
public final class Systemctl {

  private static final int UNBLOCK_ATTEMPTS = 40;
  private static final Duration UNBLOCK_PAUSE = Duration.ofMillis(500);

  /** Runs systemctl, and returns the lines of its output. */
  interface Program {
    List<String> run(String... arguments) throws IOException;
  }

  private Systemctl() {}

  /** Whether systemd is this machine's init system. */
  public static boolean isAvailable() {
    return Files.isDirectory(Path.of("/run/systemd/system"));
  }

  public static UnitFacts show(String unit) throws IOException {
    return show(Systemctl::run, unit);
  }

  private static UnitFacts show(Program systemctl, String unit) throws IOException {
    return UnitFacts.parse(
        unit, systemctl.run("show", "--property=" + UnitFacts.PROPERTIES, "--", unit));
  }

  /** The value of one property of the unit, or without a unit of systemd itself. */
  public static String property(String name, String... unit) throws IOException {
    Stream<String> show = Stream.of("show", "--value", "--property=" + name, "--");
    return String.join(" ", run(Stream.concat(show, Stream.of(unit)).toArray(String[]::new)))
        .strip();
  }

  /**
   * The unit's {@code WatchdogSec=} if it is under a minute; systemd shows it only while it runs.
   */
  public static Optional<String> shortWatchdog(String unit) throws IOException {
    return show(unit).loaded() ? shortWatchdog(run("cat", "--", unit)) : Optional.empty();
  }

  static Optional<String> shortWatchdog(List<String> unitFile) {
    return unitFile.stream()
        .map(line -> line.replaceAll("\\s", ""))
        .filter(line -> line.startsWith("WatchdogSec="))
        .reduce((_, last) -> last)
        .filter(
            line -> line.matches("\\w+=(?!0\\D*$)([1-5]?\\d(\\.\\d+)?(s\\w*)?|\\d{1,4}ms\\w*)"));
  }

  /** Whether the start jobs of the boot may still be waiting. */
  public static boolean isBooting() throws IOException {
    List<String> state = run("show", "--value", "--property=SystemState");
    return state.contains("initializing") || state.contains("starting");
  }

  /** Waits until the daemon has removed koi's drop-ins of these units, and systemd knows that. */
  public static void awaitUnblocked(List<String> units) throws IOException {
    awaitUnblocked(Systemctl::run, UNBLOCK_PAUSE, units);
  }

  static void awaitUnblocked(Program systemctl, Duration pause, List<String> units)
      throws IOException {
    int attempts = 0;
    for (String unit : units) {
      while (show(systemctl, unit).dropIns().stream()
          .anyMatch(path -> path.contains("/" + UnitBlock.FILE_PREFIX))) {
        if (++attempts == UNBLOCK_ATTEMPTS) {
          throw new IOException("koi's drop-in still blocks " + unit);
        }
        try {
          Thread.sleep(pause);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("the wait for " + unit + " was interrupted");
        }
      }
    }
  }

  /** Starts them, and throws unless all are active afterwards. */
  public static void start(List<String> units) throws IOException {
    start(Systemctl::run, units);
  }

  static void start(Program systemctl, List<String> units) throws IOException {
    for (String unit : units) {
      if (show(systemctl, unit).failed()) {
        systemctl.run("reset-failed", "--", unit); // it may have reached its limit of starts
      }
    }
    // systemctl asks for one start after the other, and an active service's socket cannot start.
    Stream<String> socketsFirst =
        units.stream().sorted(Comparator.comparing(unit -> !unit.endsWith(".socket")));
    systemctl.run(Stream.concat(Stream.of("start", "--"), socketsFirst).toArray(String[]::new));
    for (String unit : units) {
      UnitFacts facts = show(systemctl, unit);
      if (!facts.isActive()) {
        throw new IOException(unit + " is " + facts.activeState() + " after its start");
      }
    }
  }

  static void resetFailed(String unit) throws IOException {
    run("reset-failed", "--", unit);
  }

  static void reload() throws IOException {
    run("daemon-reload");
  }

  private static List<String> run(String... arguments) throws IOException {
    List<String> command =
        Stream.concat(Stream.of("/usr/bin/env", "systemctl"), Stream.of(arguments)).toList();
    String what = "systemctl " + arguments[0];
    ProcessBuilder process = ServiceUser.named(null).process(command, Map.of());
    process.environment().remove("NOTIFY_SOCKET"); // systemctl would report its exit to koi's unit
    try {
      return TemplateCheck.run(process, Path.of("/"), what);
    } catch (TemplateException e) {
      throw new IOException(what + ": " + e.getMessage(), e);
    }
  }
}
