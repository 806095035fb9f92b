package dev.koi.sim.mutant;

import dev.koi.sim.mutant.Mutant.Edit;
import java.util.List;

/** Mistakes in the suspension of a master (SAFETY S1 to S5). */
final class SuspensionMistakes {
  static final String WORLD = "suspensions";

  private static final String GUARDS = "sim/src/main/java/dev/koi/sim/guard/";

  static final List<Mutant> ALL =
      List.of(
          // Daemon and guards both check the lease, so this mistake must get past both.
          of(
              "thaw-without-a-lease",
              "node/src/main/java/dev/koi/node/guarding/GuardSide.java",
              "boolean resumes =",
              "if (suspension.isActive()) { guards.renewed(group, lease.epoch(), now); }"
                  + " boolean resumes = suspension.isActive() ||"),
          of(
              "thaw-before-the-kill",
              GUARDS + "Vigil.java",
              "cell.killFreezer();",
              "cell.killFreezer(); guard.machine.setFrozen("
                  + "new Scripts.Place(cell.group, Tree.PROMOTED, mine.epoch()), false);"),
          of("suspension-keeps-the-address", GUARDS + "Freezer.java", "removals.isEmpty()", "true"),
          of(
              "database-not-frozen",
              "core/src/main/java/dev/koi/core/runner/SuspensionRules.java",
              "? database",
              "? Scope.EPOCH_TREE"));

  private SuspensionMistakes() {}

  private static Mutant of(String name, String file, String from, String to) {
    return new Mutant(name, WORLD, file, List.of(new Edit(from, to)));
  }
}
