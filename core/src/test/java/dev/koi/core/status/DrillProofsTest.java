package dev.koi.core.status;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.service.DrillFault.MOVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillProofs;
import dev.koi.core.drill.DrillRecord;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.drill.DrillStep;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the drills of an {@link ObservedCluster} have shown. Its wall clock stands at 0. */
class DrillProofsTest {

  private static final DrillResult.Measure MEASURE = new DrillResult.Measure(900, true, 3, null);

  private static DrillResult passed(String node, long timeMillis) {
    return new DrillResult(new NodeName(node), MOVE, timeMillis, Epoch.NONE, 0, MEASURE, null);
  }

  private static DrillResult failed(String node) {
    var failure = new DrillResult.Failure(DrillStep.PROMOTE, "exit code 1");
    return new DrillResult(new NodeName(node), MOVE, 0, Epoch.NONE, 0, null, failure);
  }

  private static DrillResult backupOn(String node) {
    return new DrillResult(new NodeName(node), null, 0, Epoch.NONE, 0, MEASURE, null);
  }

  private static DrillProofs proofs(DrillResult... results) {
    return DrillProofs.NONE.with(List.of(results));
  }

  private static List<String> standings(DrillProofs proofs) {
    return standings(proofs, new ObservedCluster(DB));
  }

  private static List<String> standings(DrillProofs proofs, ObservedCluster cluster) {
    return proofs.standings(cluster.facts().situation(), DB).stream()
        .map(each -> each.result().node() + " " + each.state().word())
        .toList();
  }

  @Test
  void theLatestResultOfEachNodeCounts() {
    DrillProofs proofs = proofs(passed("c", 0), failed("a"), passed("b", 0));

    assertThat(standings(proofs)).containsExactly("a failed", "b proven", "c proven");
    assertThat(standings(proofs.with(List.of(passed("a", 0), failed("b")))))
        .containsExactly("a proven", "b failed", "c proven");
  }

  @Test
  void aBackupHasOneProofWhereverItWasRestored() {
    assertThat(proofs(backupOn("a"), passed("b", 0), backupOn("b")).proofs())
        .containsExactly(passed("b", 0), backupOn("b"));
  }

  @Test
  void whatTheGroupNoLongerHasIsLeftOut() {
    assertThat(standings(proofs(failed("d"), backupOn("a"), passed("b", 0))))
        .containsExactly("b proven");
  }

  @Test
  void theScheduleOfTheLatestScheduledDrillSaysWhenAProofIsOld() {
    List<DrillResult> results = List.of(passed("a", -1_000), passed("b", -1_001));
    var drill =
        new DrillRecord(7, DB, 5, 6, null, null, true, DrillRecord.Outcome.PASSED, null, results);
    DrillProofs scheduled = DrillProofs.NONE.after(drill, new Drill.Schedule(0, 0, 1_000));

    assertThat(standings(DrillProofs.NONE.after(drill, null)))
        .containsExactly("a proven", "b proven");
    assertThat(standings(scheduled)).containsExactly("a proven", "b old");
    assertThat(scheduled.after(drill, null))
        .isEqualTo(new DrillProofs(7, 5, 1_000, results, List.of()));
  }

  @Test
  void theMachineThatANodeHasReplacedDoesNotChangeItsProof() {
    ObservedCluster cluster = new ObservedCluster(DB);
    cluster.b.name = cluster.c.name;
    cluster.b.fallSilent();
    cluster.b.group(DB).digests = withTemplate(1);
    cluster.c.group(DB).digests = withTemplate(2);
    int service = DrillResult.fingerprint(cluster.c.peer(), DB);
    DrillProofs proofs =
        proofs(new DrillResult(cluster.c.name, MOVE, 0, Epoch.NONE, service, MEASURE, null));

    assertThat(standings(proofs, cluster)).containsExactly("c proven");
    cluster.c.group(DB).digests = withTemplate(3);
    assertThat(standings(proofs, cluster)).containsExactly("c changed");
  }

  @Test
  void aNewMachineDoesNotInheritTheProofOfTheOneThatItReplaced() {
    ObservedCluster cluster = new ObservedCluster(DB);
    cluster.b.name = cluster.c.name;
    cluster.b.group(DB).digests = withTemplate(1);
    cluster.c.group(DB).digests = withTemplate(1);
    int service = DrillResult.machineFingerprint(cluster.b.peer(), DB);
    DrillProofs proofs =
        proofs(new DrillResult(cluster.c.name, MOVE, 0, Epoch.NONE, service, MEASURE, null));

    cluster.c.fallSilent();
    assertThat(standings(proofs, cluster)).containsExactly("c proven");
    cluster.c.silence = Duration.ZERO;
    cluster.b.fallSilent();
    assertThat(standings(proofs, cluster)).containsExactly("c changed");
  }

  private static GroupDigests withTemplate(int hash) {
    var service =
        new ServiceDigest(
            new ServiceName("db"), false, hash, new TreeMap<>(), new TreeMap<>(), List.of());
    return new GroupDigests(1, 1, List.of(service));
  }

  @Test
  void aRepairedFailureLeavesNoProof() {
    assertThat(standings(proofs(passed("a", 0), failed("a"), failed("b")).without(failed("a"))))
        .containsExactly("b failed");
  }

  @Test
  void anUnusableMasterLosesItsProofButNotThatOfTheBackup() {
    DrillProofs proofs = proofs(passed("a", 0), passed("b", 0), backupOn("a"));

    assertThat(proofs.withoutProofOf(new NodeName("a")).proofs())
        .containsExactly(passed("b", 0), backupOn("a"));
  }

  @Test
  void onlyTheLatestResultsAreKept() {
    List<DrillResult> passed = IntStream.range(0, 30).mapToObj(n -> passed("p" + n, 0)).toList();
    List<DrillResult> failed = IntStream.range(0, 30).mapToObj(n -> failed("f" + n)).toList();

    DrillProofs proofs = DrillProofs.NONE.with(passed).with(failed);

    assertThat(proofs.proofs()).isEqualTo(passed.subList(5, 30));
    assertThat(proofs.failures()).isEqualTo(failed.subList(5, 30));
  }
}
