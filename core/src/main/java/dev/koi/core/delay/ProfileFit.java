package dev.koi.core.delay;

import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a profile would have kept its masters through the delays that a cluster has seen. */
public final class ProfileFit {

  /** The shortest first. Profile watchdog has the lease of fast. */
  public static final List<Profile> CANDIDATES =
      List.of(Profile.INSTANT, Profile.FAST, Profile.NORMAL, Profile.RELAXED, Profile.PATIENT);

  private ProfileFit() {}

  /**
   * The shortest delay of this kind that can move a healthy master; null if none does.
   *
   * <p>A stall may begin just before a renewal, when the lease is one interval old already. Guards
   * that are late by half their budget make their node hand over (SAFETY G6). A renewal waits for
   * no disk (E3). The age of a lease depends on the profile that it was measured with, so the delay
   * of the renewal counts in its place.
   */
  public static @Nullable Duration limit(Timing lease, Delay.Kind kind) {
    return switch (kind) {
      case PAUSE, SILENCE, ROUND_TRIP, RENEWAL -> lease.soft().minus(lease.renew());
      case GUARDS -> {
        Duration stall = lease.soft().minus(lease.renew());
        Duration late = lease.budget().dividedBy(2).plusNanos(1);
        yield late.compareTo(stall) < 0 ? late : stall;
      }
      case FLUSH, LEASE -> null;
    };
  }

  /** The delay that exceeds its limit the most; null if the lease outlasts all of them. */
  public static @Nullable Delay breach(Timing lease, List<Delay> delays) {
    Delay worst = null;
    double worstShare = 0;
    for (Delay delay : delays) {
      Duration limit = limit(lease, delay.kind());
      if (limit != null && delay.took().compareTo(limit) >= 0) {
        double share = (double) delay.took().toNanos() / limit.toNanos();
        if (share > worstShare) {
          worst = delay;
          worstShare = share;
        }
      }
    }
    return worst;
  }

  /** The profile with the fastest failover that outlasts all of them; null if none does. */
  public static @Nullable Profile shortest(List<Delay> delays) {
    return CANDIDATES.stream()
        .filter(profile -> breach(profile.lease(), delays) == null)
        .findFirst()
        .orElse(null);
  }
}
