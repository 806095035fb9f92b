package dev.koi.core.delay;

import dev.koi.core.lease.Outage;
import dev.koi.core.lease.Profile;
import dev.koi.core.time.RoundTrip;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How far apart the voters may be, so that a master outlasts the loss of the leader's zone. */
public final class DistanceFit {

  /**
   * Up to this round trip, two voters that stand at once do not tie: one of them holds its answer
   * back until it repeats its request. The bounds of {@link Outage} assume no longer one.
   */
  public static final Duration NEAR = RoundTrip.UNKNOWN.retry();

  /** Beyond {@link #NEAR} a tie is common, and each costs another time-out. Two are allowed for. */
  private static final int ELECTIONS = 3;

  /**
   * The lost leader takes one and a half for the renewal that it leaves unanswered, and its last
   * heartbeat a half. Each election takes two. The new leader commits an entry (SAFETY E2), runs a
   * round (E3) and answers in two and a half.
   */
  private static final double ROUND_TRIPS = 2 + 2 * ELECTIONS + 2.5;

  /** Ties stay the exception while the voters' time-outs are spread over this many round trips. */
  private static final int SPREAD = 3;

  private DistanceFit() {}

  /** The longest round trip for a lease with this renewal interval and this {@code lease_soft}. */
  public static Duration limit(Duration renew, Duration soft, Profile.Patience election) {
    Duration mean = election.shortest().plus(election.longest()).dividedBy(2);
    Duration spare =
        soft.minus(renew).minus(mean.multipliedBy(ELECTIONS)).minus(Outage.ROUND_TRIPS);
    Duration byLease = Duration.ofMillis((long) (spare.toMillis() / ROUND_TRIPS));
    Duration byTies = election.longest().minus(election.shortest()).dividedBy(SPREAD);
    return Collections.max(List.of(NEAR, Collections.min(List.of(byLease, byTies))));
  }

  public static Duration limit(Profile profile) {
    return limit(profile.lease().renew(), profile.lease().soft(), profile.election());
  }

  /** The profile with the fastest failover for this round trip; null if none fits. */
  public static @Nullable Profile shortest(Duration roundTrip) {
    return ProfileFit.CANDIDATES.stream()
        .filter(profile -> roundTrip.compareTo(limit(profile)) <= 0)
        .findFirst()
        .orElse(null);
  }
}
