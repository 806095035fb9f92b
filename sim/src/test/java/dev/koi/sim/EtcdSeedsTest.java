package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fixed seeds of the scenario {@code etcd}. */
class EtcdSeedsTest {

  @Test
  @Tag("slow")
  void noFaultOfEtcdMakesTwoMastersOrRepeatsAnEpoch() {
    List<String> faults = new ArrayList<>();
    for (long seed = 1; seed <= 12; seed++) {
      World.Outcome outcome =
          World.of(seed, Shape.Scenario.ETCD, null, null).run(Duration.ofMinutes(2));
      assertThat(outcome.violations()).as("bin/sim --scenario etcd --trace %d", seed).isEmpty();
      assertThat(outcome.tally().faults()).contains(outcome.faults().size() + " staged faults");
      faults.addAll(outcome.faults());
    }

    assertThat(String.join("\n", faults))
        .contains("etcd is restored", "etcd is full", "etcd fails");
  }

  @Test
  @Tag("slow")
  void noRestoreLosesAWriteOfAReplicatedService() {
    List<String> faults = new ArrayList<>();
    for (long seed = 1; seed <= 4; seed++) {
      World.Outcome outcome =
          World.of(seed, Shape.Scenario.ETCD_REPLICAS, null, null).run(Duration.ofMinutes(2));
      assertThat(outcome.violations())
          .as("bin/sim --scenario etcd-replicas --trace %d", seed)
          .isEmpty();
      faults.addAll(outcome.faults());
    }

    assertThat(String.join("\n", faults)).contains("etcd is restored", "etcd fails");
  }
}
