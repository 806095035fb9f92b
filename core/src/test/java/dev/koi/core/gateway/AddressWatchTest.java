package dev.koi.core.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.gateway.AddressWatch.Role;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AddressWatchTest {
  private static final String ADDRESS = "10.0.0.9";
  private static final String GATEWAY = "10.0.0.254";
  private static final long MAC = 5;
  private static final Timing TIMING = Profile.NORMAL.lease();
  private static final Duration WAIT = TIMING.electorWait();
  private static final Duration ROUND = AddressWatch.round(TIMING);
  private static final ArpPacket REPLY = new ArpPacket(true, 9, GATEWAY, "10.0.0.1");

  private Moment now = Moment.ofMillis(0);
  private final GatewayReplies gateway = new GatewayReplies(GATEWAY);
  private final AddressWatch watch = new AddressWatch(ADDRESS, MAC, now);
  private RunnerLease lease = RunnerLease.take(Epoch.NONE.next(), TIMING, now);

  private boolean steps(int count, Role role, ArpPacket... packets) {
    boolean announces = false;
    for (int i = 0; i < count; i++) {
      gateway.asking(now);
      now = now.plus(ROUND.dividedBy(2));
      gateway.received(List.of(packets));
      announces = watch.step(role, List.of(packets), gateway, ROUND, now);
    }
    return announces;
  }

  /** The first probe leaves after the first step, and W is 27.3 steps. */
  private void probeForTheWait() {
    steps(27, Role.CANDIDATE, REPLY);
    assertThat(watch.isFreeFor(WAIT)).isFalse();
    steps(2, Role.CANDIDATE, REPLY);
    assertThat(watch.isFreeFor(WAIT)).isTrue();
  }

  private @Nullable Long confirmed() {
    return watch.confirmedNonce(lease, gateway, null, WAIT);
  }

  private static ArpPacket claim(long mac) {
    return new ArpPacket(true, mac, ADDRESS, ArpPacket.NO_ADDRESS);
  }

  @Test
  void anAnswerALostGatewayAndAPauseEachRestartTheWait() {
    probeForTheWait();
    steps(1, Role.CANDIDATE, REPLY, claim(MAC + 1));
    probeForTheWait();
    steps(2, Role.CANDIDATE, new ArpPacket(true, 9, GATEWAY, GATEWAY));
    assertThat(watch.probe(true)).isFalse();
    probeForTheWait();
    now = now.plus(WAIT);
    probeForTheWait();
  }

  @Test
  void theHigherOfTwoProbersYields() {
    probeForTheWait();
    steps(1, Role.CANDIDATE, REPLY, new ArpPacket(false, MAC + 1, ArpPacket.NO_ADDRESS, ADDRESS));
    assertThat(watch.isFreeFor(WAIT)).isTrue();
    steps(1, Role.CANDIDATE, REPLY, new ArpPacket(false, MAC - 1, ArpPacket.NO_ADDRESS, ADDRESS));
    probeForTheWait();
  }

  @Test
  void theFirstLeaseNeedsARoundOfProbesAfterItsRenewal() {
    probeForTheWait();
    lease = lease.sent(1, now);
    steps(1, Role.CANDIDATE, REPLY);
    assertThat(confirmed()).isNull();
    steps(1, Role.CANDIDATE, REPLY);
    assertThat(confirmed()).isEqualTo(1);
  }

  @Test
  void theGatewayConfirmsOnlyEarlierRenewalsOfAnAddressThatHasBeenUpForARound() {
    lease = lease.sent(1, now);
    steps(3, Role.MASTER_ALONE, REPLY);
    assertThat(confirmed()).isNull();
    steps(1, Role.MASTER_ALONE, REPLY);
    lease = lease.sent(2, now);
    steps(1, Role.MASTER_ALONE);
    assertThat(confirmed()).isEqualTo(1);
    steps(1, Role.CANDIDATE, REPLY);
    assertThat(confirmed()).isNull();
  }

  @Test
  void ofTwoMastersTheLowerAnnouncesAndTheHigherIsNotRenewed() {
    lease = lease.sent(1, now);
    assertThat(steps(4, Role.MASTER_ALONE, REPLY, claim(MAC + 1))).isTrue();
    assertThat(confirmed()).isEqualTo(1);
    assertThat(steps(1, Role.MASTER_ALONE, REPLY, claim(MAC - 1))).isFalse();
    assertThat(confirmed()).isNull();
  }
}
