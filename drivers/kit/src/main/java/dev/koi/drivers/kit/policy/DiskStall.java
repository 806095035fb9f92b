package dev.koi.drivers.kit.policy;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import java.time.Duration;
import java.util.Optional;

/** Judges a write that has not ended. A server on a dead disk may still answer from memory. */
public final class DiskStall {
  private static final int REPORTED_SECONDS = 10;
  private static final int FAILED_SECONDS = 60;

  private DiskStall() {}

  /** Throws a {@link Failure} once the stall has lasted too long. */
  public static Optional<Finding> judge(String folder, Duration waited) {
    String text = "The disk of " + folder + " has not completed a write for ";
    if (waited.toSeconds() >= FAILED_SECONDS) {
      throw new Failure(text + FAILED_SECONDS + " s; see dmesg.");
    }
    if (waited.toSeconds() < REPORTED_SECONDS) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.critical(
            "DISK_STALLED",
            text + "more than " + REPORTED_SECONDS + " s",
            "see dmesg and the storage; the service fails after " + FAILED_SECONDS + " s"));
  }
}
