package dev.koi.drivers.kit.policy;

import dev.koi.drivers.kit.contract.Finding;
import java.util.Optional;

/** How full a file system is, from best to worst. */
public enum DiskLevel {
  FINE,
  LOW,
  CRITICAL,
  FULL;

  /** Most limits need both a small share and a small amount, to suit disks of all sizes. */
  public static DiskLevel of(long freeBytes, long totalBytes) {
    if (totalBytes <= 0) {
      return FINE; // it does not exist, or has no limit
    }
    long megabytes = freeBytes >> 20;
    double share = (double) freeBytes / totalBytes;
    if (megabytes < 16) {
      return FULL;
    }
    if (megabytes < 64 || (share < 0.05 && megabytes < 2048)) {
      return CRITICAL;
    }
    return share < 0.15 && megabytes < 20480 ? LOW : FINE;
  }

  public static DiskLevel ofInodes(long free) {
    return free < 16 ? FULL : free < 128 ? CRITICAL : FINE;
  }

  public boolean isWorseThan(DiskLevel other) {
    return switch (this) {
      case FINE -> false;
      case LOW -> other == FINE;
      case CRITICAL -> other.hasRoom();
      case FULL -> other != FULL;
    };
  }

  public boolean hasRoom() {
    return this == FINE || this == LOW;
  }

  public Optional<Finding> finding(String folder, String node) {
    String disk = "The disk of " + folder + " on " + node;
    String advice = "free some space or enlarge it";
    return switch (this) {
      case FINE -> Optional.empty();
      case LOW -> Optional.of(Finding.notice("DISK_LOW", disk + " is over 85 % full", advice));
      case CRITICAL ->
          Optional.of(Finding.problem("DISK_NEARLY_FULL", disk + " is nearly full", advice));
      case FULL -> Optional.of(Finding.critical("DISK_FULL", disk + " is full", advice));
    };
  }
}
