package dev.koi.core.drill;

import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.status.Groups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What all drills of one group have shown so far.
 *
 * @param lastId of the latest drill, which began at {@code lastMillis}
 * @param maxAgeMillis from which a proof is old
 * @param proofs the latest result for each node and for the backup, if that has passed
 * @param failures those that no later drill has made up for
 */
public record DrillProofs(
    long lastId,
    long lastMillis,
    long maxAgeMillis,
    List<DrillResult> proofs,
    List<DrillResult> failures) {

  /** Of a group without a schedule. */
  private static final Duration MAX_AGE = Duration.ofDays(90);

  /** So many fit into one value of the store, also with failures. */
  private static final int MAX_RESULTS = 25;

  /** Before the first drill. */
  public static final DrillProofs NONE =
      new DrillProofs(0, 0, MAX_AGE.toMillis(), List.of(), List.of());

  /** What a result is worth now. */
  public enum State {
    PROVEN,
    OLD,
    /** The services or the machine are not those that were proven. */
    CHANGED,
    FAILED;

    /** As the API says it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The latest word on one node, or on the backup. */
  public record Standing(DrillResult result, State state) {}

  public DrillProofs {
    proofs = List.copyOf(proofs);
    failures = List.copyOf(failures);
  }

  /** With one more drill, each of whose results replaces what was known of its subject. */
  public DrillProofs after(DrillRecord drill, Drill.@Nullable Schedule schedule) {
    long maxAge = schedule == null ? maxAgeMillis : schedule.maxAgeMillis();
    return new DrillProofs(drill.id(), drill.startedMillis(), maxAge, proofs, failures)
        .with(drill.results());
  }

  /** The same for the results of a drill that has not ended. */
  public DrillProofs with(List<DrillResult> results) {
    List<DrillResult> passed = new ArrayList<>(proofs);
    List<DrillResult> failed = new ArrayList<>(failures);
    for (DrillResult result : results) {
      List<DrillResult> into = result.failure() == null ? passed : failed;
      failed.removeIf(result::hasSubjectOf);
      passed.removeIf(result::hasSubjectOf);
      into.add(result);
    }
    return new DrillProofs(
        lastId,
        lastMillis,
        maxAgeMillis,
        passed.subList(Math.max(0, passed.size() - MAX_RESULTS), passed.size()),
        failed.subList(Math.max(0, failed.size() - MAX_RESULTS), failed.size()));
  }

  /** After the cause of this failure was seen to be gone. */
  public DrillProofs without(DrillResult failure) {
    List<DrillResult> left = failures.stream().filter(each -> !each.equals(failure)).toList();
    return new DrillProofs(lastId, lastMillis, maxAgeMillis, proofs, left);
  }

  /** After this node was a master that its peers could not use. */
  public DrillProofs withoutProofOf(NodeName node) {
    List<DrillResult> left =
        proofs.stream().filter(each -> each.isOfBackup() || !each.node().equals(node)).toList();
    return new DrillProofs(lastId, lastMillis, maxAgeMillis, left, failures);
  }

  /** The nodes by name, and then the backup. What the group no longer has is left out. */
  public List<Standing> standings(Situation at, GroupName group) {
    List<Standing> all = new ArrayList<>();
    failures.forEach(failure -> all.add(new Standing(failure, State.FAILED)));
    for (DrillResult proof : proofs) {
      if (failures.stream().noneMatch(proof::hasSubjectOf)) {
        boolean changed = proof.isOutdatedBy(runner(at, group, proof.node()), group);
        boolean old = at.wallMillis() - proof.timeMillis() > maxAgeMillis;
        all.add(new Standing(proof, changed ? State.CHANGED : old ? State.OLD : State.PROVEN));
      }
    }
    all.removeIf(each -> !exists(at, group, each.result()));
    all.sort(
        Comparator.comparing((Standing each) -> each.result().isOfBackup())
            .thenComparing(each -> each.result().node()));
    return all;
  }

  private static boolean exists(Situation at, GroupName group, DrillResult result) {
    if (!result.isOfBackup()) {
      return runner(at, group, result.node()) != null;
    }
    List<ReplicaReport> replicas =
        at.heard().reporting(group).stream()
            .flatMap(peer -> Stream.ofNullable(peer.group(group)))
            .flatMap(report -> Stream.ofNullable(report.replica()))
            .toList();
    return replicas.stream().anyMatch(replica -> !replica.facts().withoutBackups());
  }

  /** A machine that was replaced is still known under the same name for some time. */
  private static @Nullable Peer runner(Situation at, GroupName group, NodeName node) {
    return at.heard().called(node).stream()
        .filter(peer -> peer.group(group) != null && Groups.concerns(at.agreed(), group, peer))
        .max(Comparator.comparingLong(peer -> peer.heardAt().monotonic()))
        .orElse(null);
  }
}
