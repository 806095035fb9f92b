package dev.koi.sim.mutant;

import dev.koi.sim.mutant.Mutant.Edit;
import java.util.List;

/** Mistakes in the fence by SCSI reservation (SAFETY E13, R9). */
final class DiskMistakes {
  static final String WORLD = "disk";

  static final List<Mutant> ALL =
      List.of(
          of(
              "disk-registers-while-promoted",
              "core/src/main/java/dev/koi/core/tenure/DiskRegistration.java",
              "missing && next.inUse() == null",
              "missing"),
          of(
              "disk-failed-fence-believed",
              "core/src/main/java/dev/koi/core/elector/Fencing.java",
              "failure == null && task.cutting != null",
              "task.cutting != null"));

  private DiskMistakes() {}

  private static Mutant of(String name, String file, String from, String to) {
    return new Mutant(name, WORLD, file, List.of(new Edit(from, to)));
  }
}
