package dev.koi.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.agreed.Traces;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EarlierRunTest {

  private static final Duration OWN = Profile.FAST.lease().electorWait();
  private static final Duration LONGEST = Duration.ofMinutes(5);
  private static final UUID ANY = new UUID(1, 2);

  @Test
  void anElectorIsMuteForWhatItPromisedLastAndNotForTheLongestLeaseOfAllTimes() {
    Timing lease = Profile.NORMAL.lease();
    Incarnation holder = new Incarnation(new NodeId(ANY), ANY, 7);
    SortedMap<GroupName, Pledge> pledges = new TreeMap<>();
    pledges.put(GroupName.DEFAULT, new Pledge(new Epoch(3), holder, lease, Arming.ARMED));
    assertThat(EarlierRun.mute(state(pledges), OWN)).isEqualTo(lease.electorWait());
  }

  /** A store granted it, which was left since: electors of a store promise nothing. */
  @Test
  void ofWhatItOnlyHeardItTakesTheLongest() {
    SortedMap<GroupName, Pledge> pledges = new TreeMap<>();
    assertThat(EarlierRun.mute(state(pledges), OWN)).isEqualTo(LONGEST);
    Incarnation holder = new Incarnation(new NodeId(ANY), ANY, 7);
    pledges.put(GroupName.DEFAULT, new Pledge(new Epoch(2), holder, Profile.NORMAL.lease(), Arming.ARMED));
    assertThat(EarlierRun.mute(state(pledges), OWN)).isEqualTo(LONGEST);
  }

  private static DurableState state(SortedMap<GroupName, Pledge> pledges) {
    HighWater once = new HighWater(new Epoch(3), LONGEST);
    return new DurableState(ANY, true, null, Traces.NONE, once, false, new TreeMap<>(), pledges);
  }
}
