package dev.koi.config.doctor;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.DelaysView;
import dev.koi.wire.api.DelaysView.Longest;
import dev.koi.wire.api.DoctorReport.LeaseUse;
import dev.koi.wire.api.DoctorReport.ProfileVerdict;
import dev.koi.wire.api.DoctorReport.TimeOuts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DelayAnalysisTest {

  @Test
  void eachGroupGetsItsClosestLeaseAndEachProfileTheDelayThatBreaksIt() {
    Longest pause = new Longest("pause", "", 900_000, 0, 5);
    DelaysView a =
        new DelaysView(
            9,
            List.of(
                new Longest("lease", "db", 1_500_000, 6_000_000, 1),
                new Longest("lease", "web", 950_000, 800_000, 2),
                new Longest("lease", "removed", 990_000, 800_000, 3),
                new Longest("of-a-later-release", "", 99_000_000, 0, 3)));
    DelaysView b =
        new DelaysView(9, List.of(new Longest("lease", "db", 400_000, 800_000, 4), pause));
    TimeOuts found =
        requireNonNull(
            DelayAnalysis.of(
                new TreeMap<>(Map.of("a", a, "b", b)), Set.of("db", "web"), List.of("c")));
    assertThat(found.leases())
        .containsExactly(
            new LeaseUse("web", "a", 950_000, 800_000, true, 2),
            new LeaseUse("db", "b", 400_000, 800_000, false, 4));
    assertThat(found.profiles())
        .contains(
            new ProfileVerdict("normal", false, "b", pause, 650_000L),
            new ProfileVerdict("relaxed", true, null, null, null));
    assertThat(found.shortestProfile()).isEqualTo("relaxed");
    assertThat(found.unknownNodes()).containsExactly("c");
  }

  @Test
  void nothingIsClaimedOfNodesThatKeepNoDelays() {
    assertThat(DelayAnalysis.of(new TreeMap<>(), Set.of("db"), List.of("a"))).isNull();
  }
}
