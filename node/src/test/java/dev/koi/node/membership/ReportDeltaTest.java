package dev.koi.node.membership;

import static dev.koi.node.membership.Fixtures.A;
import static dev.koi.node.membership.Fixtures.B;
import static dev.koi.node.membership.Fixtures.STORE;
import static dev.koi.node.membership.Fixtures.group;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ReportSync;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import dev.koi.wire.datagram.MalformedMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReportDeltaTest {

  private static final Duration RETRY = Duration.ofMillis(40);

  @Test
  void anElectorSeesOnlyWholeReportsWhateverIsLostDuplicatedOrReordered() throws MalformedMessage {
    for (int seed = 0; seed < 5; seed++) {
      Pair pair = new Pair(seed, 200);
      Random random = new Random(seed);
      pair.out.faulty = true;
      pair.back.faulty = true;
      for (int step = 1; step <= 400; step++) {
        for (int i = random.nextInt(20) == 0 ? 150 : 1; i > 0; i--) {
          GroupName name = group(random.nextInt(200));
          pair.groups.put(name, random.nextInt(10) == 0 ? null : report(name, step));
        }
        if (step == 200) {
          pair.forget();
        }
        pair.step(); // compares whatever the elector records
      }
      assertThat(pair.recorded)
          .as("reports that arrived although they kept changing")
          .isGreaterThan(5);
      pair.out.faulty = false;
      pair.back.faulty = false;
      pair.settle();
      assertThat(pair.runner().report()).isEqualTo(pair.log.latest());
      assertThat(pair.out.largest).isLessThan(ReportLog.PART_BYTES + 100);
    }
  }

  @Test
  void aChangeOfOneGroupCostsTheSameWithTwoGroupsAsWithTwoHundred() throws MalformedMessage {
    assertThat(bytesOfOneChange(200)).isEqualTo(bytesOfOneChange(2)).isBetween(1, 300);
  }

  @Test
  void aLevelOneElectorIsToldOfDefaultOnly() throws MalformedMessage {
    Pair pair = new Pair(0, 200);
    pair.electorLevel = 1;
    pair.groups.put(GroupName.DEFAULT, report(GroupName.DEFAULT, 1));
    pair.send();
    assertThat(pair.out.take())
        .containsExactly(new Report(2, List.of(report(GroupName.DEFAULT, 1)), Safeguards.NONE));
  }

  @Test
  void theAgeOfAFailureKeepsGrowingWhileOtherGroupsChange() throws MalformedMessage {
    Pair pair = new Pair(0, 2);
    pair.groups.put(group(0), report(group(0), 1).since(Duration.ofSeconds(5)));
    pair.step();
    Moment arrived = pair.now;
    pair.settle();
    pair.groups.put(group(1), report(group(1), 2));
    pair.send();
    Report merged =
        pair.assembler.receive(
            pair.runner(), (ReportSync.Delta) pair.out.take().getFirst(), pair.now);
    assertThat(merged.group(group(0)).sinceFailure())
        .isEqualTo(Duration.ofSeconds(5).plus(pair.now.since(arrived)));
  }

  @Test
  void aDeltaOfAnEarlierRunIsIgnored() throws MalformedMessage {
    Pair pair = new Pair(0, 2);
    pair.send();
    ReportSync.Delta late = (ReportSync.Delta) pair.out.take().getFirst();
    assertThat(pair.assembler.receive(peer(Fixtures.run('a', 2), 2), late, pair.now)).isNull();
    assertThat(pair.assembler.receive(peer(A, 2), late, pair.now)).isNotNull();
  }

  private static int bytesOfOneChange(int groups) throws MalformedMessage {
    Pair pair = new Pair(0, groups);
    pair.settle();
    pair.out.bytes = 0;
    pair.groups.put(group(1), report(group(1), 2));
    pair.settle();
    assertThat(pair.runner().group(group(1)).highest()).isEqualTo(new Epoch(2));
    return pair.out.bytes;
  }

  private static GroupReport report(GroupName name, long epoch) {
    ServiceReport service =
        new ServiceReport(new ServiceName("s"), ServiceState.STARTED, null, false, "x".repeat(100));
    return new GroupReport(
        name,
        NodeState.SLAVE,
        new Epoch(epoch),
        Epoch.NONE,
        null,
        true,
        false,
        false,
        false,
        null,
        List.of(service),
        List.of());
  }

  private static Peer peer(Incarnation run, int level) {
    return introduced(run, level).peer(run);
  }

  private static Heard introduced(Incarnation run, int level) {
    return Heard.NOBODY.heartbeat(
        Fixtures.heartbeat(run, level, STORE, Agreed.EMPTY, 1), Moment.ofMillis(0));
  }

  /** Runner A reports to elector B. */
  private static final class Pair {
    final LossyLink out;
    final LossyLink back;
    final ReportLog log = new ReportLog();
    final ReportPublisher publisher;
    final ReportAssembler assembler;
    final Map<GroupName, GroupReport> groups = new TreeMap<>();
    final Map<Long, Report> sent = new HashMap<>();
    Heard heard = introduced(A, 2);
    Moment now = Moment.ofMillis(0);
    int electorLevel = 2;
    int recorded;

    Pair(long seed, int count) {
      out = new LossyLink(seed);
      back = new LossyLink(seed + 100);
      publisher = new ReportPublisher(A, log, out);
      assembler = new ReportAssembler(back);
      for (int i = 0; i < count; i++) {
        groups.put(group(i), report(group(i), 1));
      }
    }

    Peer runner() {
      return heard.peer(A);
    }

    void forget() {
      heard = introduced(A, 2);
    }

    void send() {
      now = now.plus(Duration.ofMillis(10));
      groups.values().removeIf(report -> report == null);
      Report report = log.update(List.copyOf(groups.values()), Safeguards.NONE);
      sent.put(report.sequence(), report);
      publisher.send(List.of(peer(B, electorLevel)), RETRY, now);
    }

    void step() throws MalformedMessage {
      send();
      for (Message message : out.take()) {
        Report whole = assembler.receive(runner(), (ReportSync.Delta) message, now);
        if (whole != null) {
          assertThat(whole).isEqualTo(sent.get(whole.sequence()));
          recorded++;
          heard = heard.report(A.node(), whole, now);
          back.send(A.node(), new Message.ReportSeen(whole.sequence()), now);
        }
      }
      for (Message message : back.take()) {
        if (message instanceof ReportSync.Next next) {
          publisher.requested(B.node(), next, now);
        } else {
          publisher.acknowledged(B.node(), (Message.ReportSeen) message);
        }
      }
    }

    void settle() throws MalformedMessage {
      for (int i = 0; i < 50; i++) {
        step();
      }
    }
  }
}
