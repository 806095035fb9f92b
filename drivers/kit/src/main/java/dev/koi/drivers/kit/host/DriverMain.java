package dev.koi.drivers.kit.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.kit.io.Time;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/** The command line of a driver: an action, {@code --resident} or {@code --train}. */
public final class DriverMain {
  /** A later {@code status} begins again what is not done by then. */
  private static final long BACKGROUND_MILLIS = 3000;

  /** As a shell says it. koi does not hold it against a server that still runs. */
  private static final int COULD_NOT_RUN = 126;

  private DriverMain() {}

  /** Returns the exit code. */
  public static int run(Driver driver, String[] arguments) throws IOException {
    PrintStream out = new PrintStream(System.out, true, UTF_8);
    PrintStream errors = new PrintStream(System.err, true, UTF_8);
    if (arguments.length != 1) {
      errors.println(
          "A driver is started by the scripts of its template, with the name of an action.");
      return 2;
    }
    if (arguments[0].equals("--resident")
        && System.inheritedChannel() instanceof ServerSocketChannel socket) {
      new Resident(driver, socket).serve();
      return 0;
    }
    Invocation call = new Invocation(arguments[0], workingFolder(System.getenv()), System.getenv());
    if (arguments[0].equals("--train")) {
      Training.run(driver, call);
      out.println("trained");
      return 0;
    }
    int code = perform(driver, call, out::println, errors::println);
    long end = Time.millis() + BACKGROUND_MILLIS;
    while (!Background.isIdle() && Time.millis() < end) {
      Time.sleep(10);
    }
    return code;
  }

  /**
   * By the name that the script has for it. During a hand-back that is a link, in the place to
   * which the folder then moves.
   */
  static Path workingFolder(Map<String, String> variables) throws IOException {
    Path real = Path.of("").toAbsolutePath();
    Path named = real.resolve(variables.getOrDefault("PWD", ""));
    return Files.exists(named) && Files.isSameFile(named, real) ? named : real;
  }

  static int perform(Driver driver, Invocation call, Output out, Output errors) {
    try {
      return driver.run(call, out);
    } catch (Failure e) {
      errors.line(e.text());
      if (!(e instanceof Failure.NotStarted)) {
        return 1;
      }
    } catch (UncheckedIOException | DirectoryIteratorException e) {
      errors.line("Cannot read or write a file in " + call.action() + ": " + e.getCause());
      return 1;
    } catch (RuntimeException e) {
      Arrays.stream(e.getStackTrace()).limit(12).forEach(frame -> errors.line("at " + frame));
      errors.line("The driver has a bug in " + call.action() + ": " + e);
    }
    return call.action().equals("status") && call.featureLevel() >= 7 ? COULD_NOT_RUN : 1;
  }
}
