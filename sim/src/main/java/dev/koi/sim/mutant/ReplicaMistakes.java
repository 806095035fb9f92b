package dev.koi.sim.mutant;

import java.util.List;

/** Mistakes in data-aware failover. Each loses an acknowledged write. */
final class ReplicaMistakes {

  static final String WORLD = "replicas";

  private static final String LEADER = "core/src/main/java/dev/koi/core/replication/";
  private static final String RUNNER = "core/src/main/java/dev/koi/core/replica/";

  static final List<Mutant> ALL =
      List.of(
          of(
              "one-answer-too-few",
              LEADER + "ReplicaSet.java",
              "return members.size() - required;",
              "return Math.max(1, members.size() - required - 1);"),
          of(
              "monitored-position-as-the-answer",
              RUNNER + "ReplicaRunner.java",
              "data.read(position, true, now);",
              "position = data.position() == null ? position : data.position();"
                  + " data.read(position, true, now);"),
          of(
              "member-removed-before-others-caught-up",
              LEADER + "SetChanges.java",
              "int proven = Math.min(count, caughtUp);",
              "int proven = Math.min(count, standbys.size());"),
          of(
              "wiped-replica-counted",
              LEADER + "DataRecord.java",
              "return lost || (position != null && mark.isAfter(position));",
              "return false;"),
          of(
              "diverged-replica-counted",
              LEADER + "Survey.java",
              "limit != null && position.isAfter(limit)",
              "false"),
          of(
              "move-not-checked",
              LEADER + "Succession.java",
              "boolean usable = condition instanceof Condition.Usable;",
              "boolean usable = true;"),
          new Mutant(
              "restarted-master-promoted-again",
              WORLD,
              RUNNER + "MasterRole.java",
              List.of(
                  new Mutant.Edit("return begun || refusal != null ?", "return refusal != null ?"),
                  new Mutant.Edit(
                      "service.stage() != Stage.PROMOTING && service.stage() != Stage.PROMOTED",
                      "false"))));

  private ReplicaMistakes() {}

  private static Mutant of(String name, String file, String from, String to) {
    return new Mutant(name, WORLD, file, List.of(new Mutant.Edit(from, to)));
  }
}
