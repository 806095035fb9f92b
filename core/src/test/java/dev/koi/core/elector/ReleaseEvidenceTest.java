package dev.koi.core.elector;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.epoch;
import static dev.koi.core.name.Cast.node;
import static dev.koi.core.name.Cast.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.LeaseServer.Mode;
import dev.koi.core.elector.LeaseServer.Output;
import dev.koi.core.etcd.RestoreGuard;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Timing;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.message.Promise;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SAFETY E6a and E6b. Node b holds epoch 2 of db, W is 720 ms, and it is now 10 s. */
class ReleaseEvidenceTest {

  private static final Moment NOW = Moment.ofMillis(10_000);
  private static final long WALL_MILLIS = 1_800_000_000_000L;
  private static final Released RELEASE = new Released(DB, epoch(2), run("b"));
  private static final Machine HOME = Subject.machine("b");
  private static final Map<String, Incarnation> RUNS =
      Map.of(
          "holder", run("b"),
          "restarted", run("b", 2),
          "rebooted", new Incarnation(node("b"), new UUID(0, 2), 2));
  private static final Map<String, Machine> MACHINES =
      Map.of(
          "same",
          HOME,
          "container",
          new Machine(HOME.print(), true),
          "other",
          Subject.machine("z"));

  private Agreed agreed = granted(Subject.FAST);
  private Heard heard = Heard.NOBODY;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # speaker | machine   | heard for | last renewal | leader believes | follower believes
          holder    | container | 0         | 0            | true            | true
          restarted | same      | 0         | 0            | true            | true
          restarted | other     | 5000      | 5000         | false           | false
          restarted | container | 720       | 5000         | false           | false
          restarted | container | 721       | 720          | false           | false
          restarted | container | 721       | 721          | true            | false
          rebooted  | same      | 720       | 5000         | false           | false
          rebooted  | same      | 721       | 720          | false           | true
          rebooted  | same      | 721       | 721          | true            | true
          rebooted  | other     | 5000      | 5000         | false           | false
          """)
  void aLaterRunIsBelievedOnlyWhenTheHolderCannotBeAlive(
      String run, String machine, long heardFor, long renewed, boolean leader, boolean follower) {
    hear(run, machine, heardFor);

    assertThat(ReleaseEvidence.isBelieved(leader(renewed), RELEASE)).as("leader").isEqualTo(leader);
    assertThat(ReleaseEvidence.knows(leader(renewed), node("b"), DB)).isEqualTo(leader);
    assertThat(ReleaseEvidence.isBelieved(follower(), RELEASE)).as("follower").isEqualTo(follower);
  }

  @Test
  void aGuardsTicketCountsAlthoughItsDaemonIsNotHeard() {
    assertThat(ReleaseEvidence.isBelieved(leader(0), RELEASE)).isTrue();
  }

  @Test
  void aRebootNeverReplacesAFenceButARestartDoes() {
    agreed = granted(Subject.FAST.as(GroupClass.FENCE, new Watchdog(Duration.ZERO)));
    hear("rebooted", "same", 5000);
    assertThat(ReleaseEvidence.isBelieved(leader(5000), RELEASE)).isFalse();

    hear("restarted", "same", 0);
    assertThat(ReleaseEvidence.isBelieved(leader(0), RELEASE)).isTrue();
  }

  @Test
  void aCloneIsNotBelievedWhileItsSourceIsHeardToo() {
    hear("rebooted", "same", 5000);
    heard = heard.otherRunHeard(node("b"), ago(700));

    assertThat(ReleaseEvidence.isBelieved(leader(5000), RELEASE)).isFalse();
  }

  /** SAFETY B1: the agreed state is lost, and elector c reported its promise 20 ms ago. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # speaker | heard for | promised to | age  | released | believed
          rebooted  | 721       | b           | 700  | false    | false
          rebooted  | 721       | b           | 701  | false    | true
          rebooted  | 720       | b           | 5000 | false    | false
          rebooted  | 0         | b           | 0    | true     | true
          rebooted  | 0         | d           | 0    | false    | true
          restarted | 0         | b           | 0    | false    | true
          """)
  void aPromiseToAnotherBootMustRunOutFirst(
      String run, long heardFor, String to, long age, boolean released, boolean believed) {
    agreed = Agreed.EMPTY;
    hear(run, "same", heardFor);
    Promise promise =
        new Promise(DB, epoch(2), run(to), Subject.FAST, released, Duration.ofMillis(age), false);
    heard = heard.heartbeat(Peers.heartbeat(run("c"), Subject.machine("c"), promise), ago(20));

    assertThat(ReleaseEvidence.isBelieved(follower(), RELEASE)).isEqualTo(believed);
  }

  @ParameterizedTest
  @CsvSource({"holder, other, true", "rebooted, same, true", "rebooted, other, false"})
  void aCopyOnAnotherMachineCannotReportTheHoldersDemotionAsUnconfirmed(
      String run, String machine, boolean counts) {
    Unconfirmed doubt = new Unconfirmed(DB, epoch(2), run("b"));
    assertThat(ReleaseEvidence.isAtHome(agreed, heard, doubt)).as("from its guards").isTrue();

    hear(run, machine, 0);

    assertThat(ReleaseEvidence.isAtHome(agreed, heard, doubt)).isEqualTo(counts);
  }

  @Test
  void aReleaseRecordsWhoDemotedAndIsDatedUnlessItIsAnOrdinaryOne() {
    hear("holder", "same", 0);
    assertRecorded(Released.By.DAEMON, new Proof.Demoted(), 0);
    assertRecorded(Released.By.STOPPING_DAEMON, new Proof.Stopped(), WALL_MILLIS);
    assertRecorded(Released.By.GUARDS, new Proof.TakenDown(), WALL_MILLIS);
    hear("restarted", "same", 0);
    assertRecorded(Released.By.DAEMON, new Proof.Restarted(), WALL_MILLIS);
  }

  @Test
  void aFollowerEndsItsPromiseOnlyForAReleaseThatItBelieves() {
    Output relay = new Output.Send(node("a"), RELEASE);
    hear("restarted", "same", 0);
    assertThat(new LeaseServer(Mode.PROMISES).released(follower(), node("b"), RELEASE))
        .containsExactly(new Output.Freed(RELEASE), relay);

    hear("rebooted", "same", 0);

    assertThat(new LeaseServer(Mode.PROMISES).released(follower(), node("b"), RELEASE)).isEmpty();
    assertThat(new LeaseServer(Mode.LOG).released(follower(), node("b"), RELEASE))
        .as("the leader of a store judges for itself")
        .containsExactly(relay);
  }

  private void assertRecorded(Released.By by, Proof proof, long date) {
    assertThat(ReleaseEvidence.release(leader(0).situation(), RELEASE.by(by)))
        .isEqualTo(new Change.Released(DB, epoch(2), run("b"), proof, date));
  }

  private static Agreed granted(Timing timing) {
    return Agreed.EMPTY.replay(
        List.of(
            new Change.LevelRaised(FeatureLevel.GROUPS),
            new Change.Granted(DB, epoch(2), new Holder(run("b"), timing, HOME, null), null)));
  }

  private void hear(String run, String machine, long forMillis) {
    var heartbeat = Peers.heartbeat(RUNS.get(run), MACHINES.get(machine));
    heard = heard.heartbeat(heartbeat, ago(forMillis)).heartbeat(heartbeat, NOW);
  }

  private LeaseView leader(long renewedAgo) {
    Moment elected = ago(9000);
    Leadership term =
        Leadership.begin(agreed, elected, elected, elected).renewed(DB, ago(renewedAgo));
    ElectorSettings settings =
        Peers.settings("a", new Backing.Store(Subject.STORE, RestoreGuard.NONE, List.of()));
    Situation at = new Situation(settings, agreed, heard, term, true, NOW, WALL_MILLIS);
    return new LeaseView(true, node("a"), true, agreed, heard, at, HighWater.NONE, NOW);
  }

  private LeaseView follower() {
    return new LeaseView(true, node("a"), false, agreed, heard, null, HighWater.NONE, NOW);
  }

  private static Moment ago(long millis) {
    return NOW.minus(Duration.ofMillis(millis));
  }
}
