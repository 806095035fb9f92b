package dev.koi.core.event;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Held;
import dev.koi.core.message.Held.Phase;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.HolderReason.Demotes;
import dev.koi.core.reason.HolderReason.HasDemoted;
import dev.koi.core.reason.HolderReason.IsMaster;
import dev.koi.core.reason.HolderReason.Promotes;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CourseTest {

  private static final GroupName GROUP = GroupName.DEFAULT;
  private static final Epoch EPOCH = new Epoch(4);

  private @Nullable Course course;
  private final List<HolderReason> told = new ArrayList<>();

  @Test
  void aSuspensionIsToldOnceAndIncludesThePauseThatHidIt() {
    at(0, Phase.PROMOTED, null);
    told.clear();
    Duration pause = Duration.ofSeconds(3);
    Held held = new Held(EPOCH, Profile.NORMAL.lease(), Phase.PROMOTED, Held.Continuity.SUSPENDED);
    at(5_000, new Course.Hold(held, null, pause));
    at(5_100, new Course.Hold(held, null, pause));
    at(5_200, Phase.PROMOTED, null);
    at(5_300, Phase.PROMOTED, null);
    assertThat(told)
        .containsExactly(
            new HolderReason.Suspended(GROUP, EPOCH, pause),
            new HolderReason.Resumed(GROUP, EPOCH, Duration.ofMillis(3_200)));
  }

  @Test
  void eachStepIsToldOnceWithItsTime() {
    at(0, Phase.GRANTED, null);
    at(10, Phase.PROMOTING, null);
    at(50, Phase.PROMOTING, null);
    at(210, Phase.PROMOTED, null);
    at(5_000, Phase.PROMOTED, null);
    at(9_000, Phase.DEMOTING, GiveUp.RECALLED);
    at(9_100, Phase.DEMOTING, GiveUp.RECALLED);
    at(9_300, null, null);
    assertThat(told)
        .containsExactly(
            new Promotes(GROUP, EPOCH),
            new IsMaster(GROUP, EPOCH, Duration.ofMillis(200)),
            new Demotes(GROUP, EPOCH, GiveUp.RECALLED),
            new HasDemoted(GROUP, EPOCH, Duration.ofMillis(300)));
    assertThat(course).isNull();
  }

  @Test
  void whoGivesUpWhatItNeverBeganTellsNothing() {
    at(0, Phase.GRANTED, null);
    at(10, Phase.DEMOTING, GiveUp.LAPSED);
    at(20, null, null);
    assertThat(told).isEmpty();
  }

  @Test
  void aDemotionThatWasInDoubtEndsWithTheTimeOfAll() {
    at(0, Phase.PROMOTED, null);
    at(10, Phase.DEMOTING, GiveUp.LAPSED);
    at(20, Phase.UNCONFIRMED, GiveUp.LAPSED);
    at(1_010, null, null);
    assertThat(told).endsWith(new HasDemoted(GROUP, EPOCH, Duration.ofSeconds(1)));
  }

  private void at(long millis, @Nullable Phase phase, @Nullable GiveUp why) {
    Held held = phase == null ? null : new Held(EPOCH, Profile.NORMAL.lease(), phase, Held.Continuity.STEADY);
    at(millis, new Course.Hold(held, why));
  }

  private void at(long millis, Course.Hold hold) {
    Course.Step step = Course.step(GROUP, course, hold, Moment.ofMillis(millis));
    course = step.next();
    told.addAll(step.reasons());
  }
}
