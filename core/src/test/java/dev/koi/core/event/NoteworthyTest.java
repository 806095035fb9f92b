package dev.koi.core.event;

import static dev.koi.core.name.Cast.DB;
import static dev.koi.core.name.Cast.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Proof;
import dev.koi.core.message.Happening;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.BullyReason;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.ElectorReason.Preference;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.reason.Reason;
import dev.koi.core.reason.RunnerReason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The word of an event, then what it is about. */
class NoteworthyTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Epoch SEVEN = new Epoch(7);
  private static final ServiceName DISK = new ServiceName("disk");
  private static final MemberId MEMBER = new MemberId(new NodeName("m"), new UUID(0, 5));

  @Test
  void whoLeads() {
    assertThat(told(new BullyReason.Unopposed(SECOND))).isEqualTo("leader");
    assertThat(told(new BullyReason.BetterLeader(node("b")))).isEqualTo("leader b");
    assertThat(told(new BullyReason.LeaderGone(node("b"), node("c")))).isEqualTo("leader c");
    assertThat(told(new BullyReason.Named(node("c"), node("b")))).isEqualTo("leader c");
    assertThat(told(new BullyReason.LeaderSilent(node("b"), SECOND))).isEqualTo("leader-lost b");
    assertThat(told(new BullyReason.LeaderGaveUp(node("b")))).isEqualTo("leader-lost b");
    assertThat(told(new BullyReason.LeaderDeaf(node("b")))).isEqualTo("leader-lost b");
    assertThat(told(new RaftReason.Won(3, 2, 3))).isEqualTo("leader");
    assertThat(told(new RaftReason.NobodyLeads(MEMBER, SECOND))).isEqualTo("leader-lost m");
    assertThat(told(new RaftReason.QuorumLost(SECOND))).isEqualTo("leader-lost");
    assertThat(told(new RaftReason.HandsOver(MEMBER))).isEqualTo("leader-moves m");
    assertThat(told(new RaftReason.HandoverFailed(MEMBER))).isEqualTo("leader-moves m");
  }

  @Test
  void whoHoldsAGroup() {
    assertThat(told(new ElectorReason.Granted(DB, SEVEN, node("b"), Preference.NAMED)))
        .isEqualTo("granted db 7 b");
    assertThat(told(new ElectorReason.Adopted(DB, SEVEN, node("b")))).isEqualTo("adopted db 7 b");
    assertThat(told(new ElectorReason.Released(DB, SEVEN, node("b"), new Proof.Demoted())))
        .isEqualTo("released db 7 b");
    assertThat(told(new ElectorReason.Unconfirmed(DB, SEVEN, node("b")))).isEqualTo("unconfirmed db 7 b");
    assertThat(told(new ElectorReason.Fencing(DB, SEVEN, node("b")))).isEqualTo("unconfirmed db 7 b");
    assertThat(told(new ElectorReason.Silent(DB, SEVEN, node("b"), SECOND, SECOND)))
        .isEqualTo("lapsed db 7 b");
    assertThat(told(new ElectorReason.NeverTaken(DB, SEVEN, node("b")))).isEqualTo("withdrawn db 7 b");
    assertThat(told(new ElectorReason.NeverConfirmed(DB, SEVEN, node("b")))).isEqualTo("withdrawn db 7 b");
    assertThat(told(new ElectorReason.GuardsLate(DB, SEVEN, node("b")))).isEqualTo("recalled db 7 b");
    assertThat(told(new ElectorReason.TargetReached(DB, node("b")))).isEqualTo("order db b");
    assertThat(told(new ElectorReason.TargetUnfit(DB, node("b"), new Fitness.NotHeard())))
        .isEqualTo("order db b");
    assertThat(told(new ElectorReason.Waiting(DB, new Obstacle.NoCandidate()))).isEqualTo("no-master db");
  }

  @Test
  void whatItsHolderDoes() {
    assertThat(told(new HolderReason.Promotes(DB, SEVEN))).isEqualTo("promoting db 7");
    assertThat(told(new HolderReason.IsMaster(DB, SEVEN, SECOND))).isEqualTo("promoted db 7 after PT1S");
    assertThat(told(new HolderReason.HasDemoted(DB, SEVEN, SECOND))).isEqualTo("demoted db 7 after PT1S");
    assertThat(told(new HolderReason.Revoked(DB, SEVEN, SEVEN.next()))).isEqualTo("cut db 7");
    assertThat(told(new HolderReason.GuardsDemoted(DB, SEVEN, false))).isEqualTo("cut db 7");
    assertThat(told(new HolderReason.GuardsFailed(DB, SEVEN, false))).isEqualTo("unconfirmed db 7");
  }

  @Test
  void whatBecomesOfItsServices() {
    assertThat(told(new RunnerReason.StoppedByItself(DISK, null))).isEqualTo("service db disk");
    assertThat(told(new RunnerReason.MasterWithoutLease(DISK))).isEqualTo("service db disk");
    assertThat(told(new RunnerReason.Vanished(DISK))).isEqualTo("service db disk");
    assertThat(told(new RunnerReason.Disabled(DISK, true))).isEqualTo("service db disk");
    assertThat(told(new RunnerReason.Unconfirmed(DISK, SECOND))).isEqualTo("unconfirmed db disk");
    assertThat(told(new RunnerReason.CutNow("its lease is over"))).isEqualTo("cut db");
    assertThat(told(new RunnerReason.FailedForGood(3))).isEqualTo("failed db");
    assertThat(told(new RunnerReason.Recovers(true))).isEqualTo("recovers db");
    assertThat(told(new RunnerReason.RestIsOver())).isEqualTo("maintenance db");
  }

  @Test
  void howANodeIs() {
    assertThat(told(new NodeReason.Begins(new NodeName("a"), node("a")))).isEqualTo("begins");
    assertThat(told(new NodeReason.Stops("SIGTERM"))).isEqualTo("stops");
    assertThat(told(new NodeReason.DaemonGone(node("b")))).isEqualTo("daemon-gone b");
    assertThat(told(new NodeReason.Silent(node("b"), SECOND))).isEqualTo("silent b");
    assertThat(told(new NodeReason.HeardAgain(node("b"), SECOND))).isEqualTo("heard-again b after PT1S");
    assertThat(told(new NodeReason.Ordered("demote", null, null))).isEqualTo("order");
    assertThat(told(new NodeReason.NotReloaded())).isEqualTo("configuration");
    assertThat(told(new NodeReason.RoomAgain())).isEqualTo("disk");
    assertThat(told(new RaftReason.DiskFailed("no space left"))).isEqualTo("disk");
    assertThat(told(new RaftReason.Forgot(MEMBER, 1, 2))).isEqualTo("disk m");
    assertThat(told(new RaftReason.Removed())).isEqualTo("leader-lost");
    assertThat(told(new FoundingReason.Joining(new UUID(0, 1)))).isEqualTo("members");
    assertThat(told(new FoundingReason.NotListed())).isEqualTo("members");
    assertThat(told(new BullyReason.WasPaused(SECOND.dividedBy(2)))).isEqualTo("paused");
  }

  @Test
  void whatHappensAllTheTimeIsForTheLogAlone() {
    List<Reason> usual =
        List.of(
            new BullyReason.WasPaused(SECOND.dividedBy(2).minusNanos(1)),
            new BullyReason.HeardLeader(node("b")),
            new BullyReason.NobodyLeads(SECOND),
            new FoundingReason.Missing(List.of()),
            new RaftReason.NobodyLeads(null, SECOND),
            new RaftReason.Stands(3),
            new RaftReason.LaterTerm(3, MEMBER),
            new RaftReason.SnapshotInstalled(9, MEMBER),
            new RunnerReason.Looks(DISK),
            new RunnerReason.KillsLeftovers(DISK),
            new RunnerReason.Joined(DISK));
    assertThat(usual).allSatisfy(reason -> assertThat(told(reason)).isNull());
  }

  private static @Nullable String told(Reason reason) {
    GroupName group = reason instanceof RunnerReason ? DB : null;
    Happening told = Noteworthy.of(reason, group, id -> new NodeName(Cast.letter(id)));
    if (told == null) {
      return null;
    }
    assertThat(told.why()).isNotBlank();
    Happening.Subject about = told.subject();
    String took = told.took() == null ? null : "after " + told.took();
    return Stream.of(told.what(), about.group(), about.service(), about.epoch(), about.node(), took)
        .filter(Objects::nonNull)
        .map(Object::toString)
        .collect(Collectors.joining(" "));
  }
}
