package dev.koi.core.gateway;

import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Timing;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides from ARP whether this node may hold one group without its peer (SAFETY P9, P10). The
 * caller steps it twice in a {@link #round}: it passes what has arrived, and then sends the probe
 * and the request to the gateway.
 */
public final class AddressWatch {
  /** How often a node that needs no answer for a lease still asks. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final int REMEMBERED_CHECKS = 3;

  /** Longer than a standby takes to report why it sends no probes. */
  private static final int MISSED_PROBES = 6;

  /** What this node is to the group. */
  public enum Role {
    /** It cannot become master now. */
    IDLE,
    /** It hears its peer, which is promoted. Probes only test that a master would be noticed. */
    STANDBY,
    /** It could add the address, and knows of no master. */
    CANDIDATE,
    /** It has the address, and hears its peer. */
    MASTER,
    /** It has the address, and looks for a second master. */
    MASTER_ALONE;

    boolean hasAddress() {
      return this == MASTER || this == MASTER_ALONE;
    }
  }

  private final String address;
  private final long mac;
  private Role role = Role.IDLE;
  private Moment stepped;
  private Moment steppedBefore;

  /** When the last whole round of probes began. */
  private Moment roundBegan;

  private Moment addressSince;
  private Duration quiet = Duration.ZERO;
  private @Nullable Moment claimed;
  private @Nullable Moment outranked;
  private int unansweredChecks;
  private int checksWithoutProbe;
  private boolean gatewayLost;

  /** For the group's address, on an interface with this MAC address. */
  public AddressWatch(String address, long mac, Moment now) {
    this.address = address;
    this.mac = mac;
    this.stepped = now;
    this.steppedBefore = now;
    this.roundBegan = now;
    this.addressSince = now;
  }

  /**
   * The time for two probes. A lease that is a round and a half old must still allow a promotion
   * (R3).
   */
  public static Duration round(Timing timing) {
    return shorter(timing.renew(), timing.latestPromotion().dividedBy(2));
  }

  public String address() {
    return address;
  }

  /**
   * Takes the packets of other hosts since the last step.
   *
   * @return whether this master has met another, and must announce its addresses again
   */
  public boolean step(
      Role next, List<ArpPacket> packets, GatewayReplies gateway, Duration round, Moment now) {
    boolean answered = false;
    boolean yields = false;
    for (ArpPacket packet : packets) {
      if (packet.isProbeFor(address)) {
        yields |= packet.mac() < mac;
        checksWithoutProbe = 0;
      }
      if (packet.sender().equals(address)) {
        answered = true;
        claimed = now;
        if (role == Role.MASTER_ALONE && packet.mac() < mac) {
          outranked = now;
        }
      }
    }
    boolean paused = now.heldSince(stepped).compareTo(round.multipliedBy(2)) > 0;
    boolean probed = role == Role.CANDIDATE && next == Role.CANDIDATE && !paused && !gatewayLost;
    gatewayLost = gateway.missedRound();
    if (!probed || answered || yields || gatewayLost) {
      quiet = Duration.ZERO;
    } else {
      quiet = quiet.plus(shorter(now.waitedSince(stepped), round));
    }
    if (answered || next != Role.STANDBY) {
      unansweredChecks = 0;
    }
    if (!role.hasAddress()) {
      addressSince = now;
    }
    if (next != Role.MASTER_ALONE) {
      outranked = null;
    }
    role = next;
    roundBegan = steppedBefore;
    steppedBefore = stepped;
    stepped = now;
    return answered && role == Role.MASTER_ALONE && !isRecent(outranked, now);
  }

  /** Whether a probe leaves after this step; {@code check}: the check interval is over. */
  public boolean probe(boolean check) {
    if (gatewayLost) {
      return false; // a node that hears nothing must not hold its peer back
    }
    if (check && role == Role.STANDBY) {
      unansweredChecks = Math.min(unansweredChecks, REMEMBERED_CHECKS) + 1;
    }
    return role == Role.CANDIDATE || (check && (role == Role.STANDBY || role == Role.MASTER_ALONE));
  }

  /**
   * Called once in a check interval, with whether the peer should be sending a standby's probes.
   */
  public void expectProbe(boolean expected) {
    boolean counts = expected && role == Role.MASTER && !gatewayLost;
    checksWithoutProbe = counts ? Math.min(checksWithoutProbe + 1, MISSED_PROBES) : 0;
  }

  /**
   * Whether the standby's probes do not reach this master, so that something else must answer them.
   */
  public boolean missesProbes() {
    return checksWithoutProbe >= MISSED_PROBES;
  }

  public boolean hasAddress() {
    return role.hasAddress();
  }

  public boolean isCandidate() {
    return role == Role.CANDIDATE;
  }

  /** P10: whether the gateway has replied and nobody has answered a probe for longer than this. */
  public boolean isFreeFor(Duration wait) {
    return quiet.compareTo(wait) > 0;
  }

  /**
   * The latest RENEW of the lease that needs no confirmation by the peer; null if there is none.
   *
   * @param peerAnswered see {@link PeerMachine#answered}; it counts only for a master
   * @param wait the longest W that the peer may hold the group with
   */
  public @Nullable Long confirmedNonce(
      RunnerLease lease, GatewayReplies gateway, @Nullable Moment peerAnswered, Duration wait) {
    Moment until = gateway.answered();
    if (peerAnswered != null && role.hasAddress()) {
      until = until == null ? peerAnswered : until.max(peerAnswered);
    }
    if (until == null || lease.isDisarmed()) {
      return null;
    }
    if (isFreeFor(wait)) {
      until = until.min(roundBegan);
    } else if (!role.hasAddress()
        || until.waitedSince(addressSince).compareTo(round(lease.timing())) < 0
        || isRecent(outranked, stepped)) {
      return null;
    }
    Map.Entry<Long, Moment> latest = null;
    for (Map.Entry<Long, Moment> sent : lease.asked().entrySet()) {
      if (!until.isBefore(sent.getValue())
          && (latest == null || latest.getValue().isBefore(sent.getValue()))) {
        latest = sent;
      }
    }
    return latest == null ? null : latest.getKey();
  }

  /** Whether another host keeps this candidate from the address. */
  public boolean isInUse() {
    return role == Role.CANDIDATE && claimed != null && !claimed.isBefore(roundBegan);
  }

  /** Whether the peer is promoted and answers no probes, so that P10 would not notice it. */
  public boolean missesMaster() {
    return unansweredChecks > REMEMBERED_CHECKS;
  }

  private static boolean isRecent(@Nullable Moment then, Moment now) {
    return then != null
        && now.since(then).compareTo(CHECK_INTERVAL.multipliedBy(REMEMBERED_CHECKS)) < 0;
  }

  private static Duration shorter(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }
}
