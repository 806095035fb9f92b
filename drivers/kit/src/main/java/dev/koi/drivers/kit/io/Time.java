package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.nio.file.Path;

/** Clocks that the wall clock does not move, and pauses. */
public final class Time {
  private Time() {}

  public static long millis() {
    return System.nanoTime() / 1_000_000;
  }

  /** Milliseconds since boot, for times that are stored in a file. */
  public static long uptime() {
    String seconds = Text.before(Disk.read(Path.of("/proc/uptime")), " ");
    return Text.number("/proc/uptime", seconds.replace(".", "")) * 10;
  }

  public static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  static Failure interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new Failure("The driver was interrupted.", e);
  }
}
