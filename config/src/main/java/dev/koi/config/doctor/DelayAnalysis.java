package dev.koi.config.doctor;

import dev.koi.core.delay.Delay;
import dev.koi.core.delay.ProfileFit;
import dev.koi.core.lease.Profile;
import dev.koi.wire.api.DelaysView;
import dev.koi.wire.api.DoctorReport.LeaseUse;
import dev.koi.wire.api.DoctorReport.ProfileVerdict;
import dev.koi.wire.api.DoctorReport.TimeOuts;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Judges the longest delays of all nodes together. A pure function. */
public final class DelayAnalysis {

  private record Seen(String node, DelaysView.Longest view, Delay delay) {}

  private DelayAnalysis() {}

  /**
   * Null if no node keeps its delays.
   *
   * @param groups those that exist now
   * @param unknown the nodes that gave no answer, or run a release that keeps none
   */
  public static @Nullable TimeOuts of(
      SortedMap<String, DelaysView> nodes, Set<String> groups, List<String> unknown) {
    if (nodes.isEmpty()) {
      return null;
    }
    List<Seen> all = new ArrayList<>();
    nodes.forEach((node, view) -> {
      for (DelaysView.Longest each : view.longest()) {
        Delay.Kind kind = Delay.Kind.named(each.kind());
        if (kind != null) {
          Delay delay =
              new Delay(kind, each.about(), micros(each.micros()), micros(each.limitMicros()), 0);
          all.add(new Seen(node, each, delay));
        }
      }
    });
    List<Delay> delays = all.stream().map(Seen::delay).toList();
    List<ProfileVerdict> profiles = new ArrayList<>();
    for (Profile profile : ProfileFit.CANDIDATES) {
      Delay breach = ProfileFit.breach(profile.lease(), delays);
      if (breach == null) {
        profiles.add(new ProfileVerdict(profile.name(), true, null, null, null));
      } else {
        Seen seen = all.get(delays.indexOf(breach));
        Duration limit = Objects.requireNonNull(ProfileFit.limit(profile.lease(), breach.kind()));
        profiles.add(
            new ProfileVerdict(
                profile.name(), false, seen.node(), seen.view(), limit.toNanos() / 1000));
      }
    }
    Profile shortest = ProfileFit.shortest(delays);
    return new TimeOuts(
        leases(all, groups), profiles, shortest == null ? null : shortest.name(), unknown);
  }

  /** For each group the lease that came closest to its end; the closest of them first. */
  private static List<LeaseUse> leases(List<Seen> all, Set<String> groups) {
    SortedMap<String, LeaseUse> closest = new TreeMap<>();
    for (Seen seen : all) {
      DelaysView.Longest view = seen.view();
      if (seen.delay().kind() == Delay.Kind.LEASE && groups.contains(view.about())) {
        closest.merge(
            view.about(),
            new LeaseUse(
                view.about(),
                seen.node(),
                view.micros(),
                view.limitMicros(),
                view.micros() >= view.limitMicros(),
                view.ageMillis()),
            (a, b) -> share(b) > share(a) ? b : a);
      }
    }
    return closest.values().stream()
        .sorted(Comparator.comparingDouble(DelayAnalysis::share).reversed())
        .toList();
  }

  private static double share(LeaseUse use) {
    return (double) use.unansweredMicros() / Math.max(1, use.limitMicros());
  }

  private static Duration micros(long micros) {
    return Duration.of(micros, ChronoUnit.MICROS);
  }
}
