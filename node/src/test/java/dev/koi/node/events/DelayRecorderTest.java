package dev.koi.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.delay.Delay;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import dev.koi.node.port.HistoryFile;
import dev.koi.wire.api.DelaysView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DelayRecorderTest implements Clock, HistoryFile {

  private final List<String> warnings = new ArrayList<>();
  private long millis;
  private byte @Nullable [] content;
  private int writes;
  private @Nullable String failure;

  @Test
  void aLeaseThatIsRenewedAfterItsLapseCountsWithItsWholeAge() {
    assertThat(renewalAfter(20_000, 0, 0)).contains("lease 20000");
  }

  @Test
  void aSleepIsNoPauseButALateWakeAndASlowEventAre() {
    DelayRecorder recorder = started();
    recorder.sleeps(now().plus(Duration.ofSeconds(1)), now());
    millis += 1_020;
    recorder.woke(now());
    assertThat(longest(recorder)).containsExactly("pause 20");
    millis += 300;
    recorder.sleeps(now().plus(Duration.ofSeconds(1)), now());
    assertThat(longest(recorder)).containsExactly("pause 300");
  }

  @Test
  void onlyAPauseAtTheEndOfAWaitIsTakenOffIt() {
    assertThat(renewalAfter(300, 100, 2_600)).contains("renewal 2500");
    assertThat(renewalAfter(2_600, 400, 0)).contains("renewal 2100");
  }

  /** A lease of profile relaxed waits, the daemon pauses, and the lease waits again. */
  private List<String> renewalAfter(long before, long pause, long after) {
    DelayRecorder recorder = started();
    recorder.follows(new NodeId(new UUID(0, 1)), now());
    RunnerLease lease =
        RunnerLease.take(Epoch.NONE, Profile.RELAXED.lease(), now()).sent(1, now()).answered(1);
    recorder.sleeps(now().plus(Duration.ofMillis(before)), now());
    millis += before + pause;
    recorder.woke(now());
    millis += after;
    recorder.renewed(GroupName.DEFAULT, lease, now());
    return longest(recorder);
  }

  @Test
  void onlyANewLongestDelayIsWrittenAndAtMostOnceAMinute() {
    DelayRecorder recorder = started();
    for (int second = 1; second <= 3_600; second++) {
      millis += 1_000;
      recorder.measured(Delay.Kind.FLUSH, Duration.ofMillis(Math.min(second, 180)));
      recorder.step(false, now());
    }
    assertThat(writes).isEqualTo(3);
  }

  @Test
  void aStopSavesAtOnceAndTheNextStartRemembersForThirtyDays() {
    DelayRecorder first = started();
    first.measured(Delay.Kind.FLUSH, Duration.ofMillis(70));
    first.step(true, now());
    millis += Duration.ofDays(30).toMillis();
    DelayRecorder second = started();
    second.measured(Delay.Kind.FLUSH, Duration.ofMillis(9));
    assertThat(longest(second)).containsExactly("flush 70");
    millis += Duration.ofDays(1).toMillis();
    assertThat(longest(second)).containsExactly("flush 9");
  }

  @Test
  void aDamagedFileAndAFailedWriteAreReportedAndMended() {
    content = "koi delays 1 0\npause 5 0 0 \npause x".getBytes(StandardCharsets.UTF_8);
    DelayRecorder recorder = started();
    assertThat(warnings).singleElement().asString().contains("delays", "line 3 is damaged");
    failure = "disk full";
    for (int minute = 0; minute < 2; minute++) {
      millis += 60_000;
      recorder.step(false, now());
    }
    assertThat(writes).isEqualTo(2);
    assertThat(warnings).hasSize(2).last().asString().contains("disk full");
  }

  private DelayRecorder started() {
    DelayRecorder recorder = new DelayRecorder(this, this, warnings::add);
    recorder.step(false, now());
    return recorder;
  }

  private static List<String> longest(DelayRecorder recorder) {
    DelaysView view = recorder.view();
    return view.longest().stream().map(each -> each.kind() + " " + each.micros() / 1000).toList();
  }

  @Override
  public Moment now() {
    return Moment.ofMillis(millis);
  }

  @Override
  public Instant wall() {
    return Instant.ofEpochMilli(millis);
  }

  @Override
  public byte @Nullable [] read() {
    return content;
  }

  @Override
  public void replace(Supplier<byte[]> next) {
    content = next.get();
    writes++;
  }

  @Override
  public @Nullable String failure() {
    return failure;
  }
}
