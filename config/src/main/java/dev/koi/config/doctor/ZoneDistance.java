package dev.koi.config.doctor;

import dev.koi.config.Durations;
import dev.koi.core.delay.DistanceFit;
import dev.koi.core.lease.Profile;
import dev.koi.wire.api.DoctorReport.Finding;
import dev.koi.wire.api.NodeFacts;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Names the leases that are too short for the round trips between the zones. A pure function. */
final class ZoneDistance {

  private record Pair(String one, String other, long micros) {}

  private ZoneDistance() {}

  /** Only koi's own store elects by these round trips, and only with three voters or more. */
  static List<Finding> findings(StatusView status, Map<String, NodeFacts> facts) {
    StatusView.Store store = status.store();
    if (status.term() == 0 || status.electors().known() < 3 || (store != null && store.isEtcd())) {
      return List.of();
    }
    Pair farthest = farthest(status, facts);
    if (farthest == null) {
      return List.of();
    }
    Duration roundTrip = Duration.of(farthest.micros(), ChronoUnit.MICROS);
    SortedMap<String, Finding> found = new TreeMap<>();
    for (StatusView.Node node : status.nodes()) {
      NodeFacts own = facts.get(node.name());
      if (own == null || !node.runner()) {
        continue;
      }
      for (String group : own.settings().stream().map(NodeFacts.Item::group).distinct().toList()) {
        Finding finding = judge(own, group, farthest, roundTrip);
        if (finding != null) {
          found.putIfAbsent(group, finding);
        }
      }
    }
    // The groups that take their lease from section `time` are corrected with it.
    Finding shared = found.get("");
    return shared != null ? List.of(shared) : List.copyOf(found.values());
  }

  /** Any voter can become the leader. Each pair counts with its fastest path. */
  private static @Nullable Pair farthest(StatusView status, Map<String, NodeFacts> facts) {
    List<StatusView.Node> voters =
        status.nodes().stream()
            .filter(node -> node.elector() && !node.distant() && node.zone() != null)
            .toList();
    List<Pair> pairs = new ArrayList<>();
    for (StatusView.Node one : voters) {
      for (StatusView.Node other : voters) {
        if (one.name().compareTo(other.name()) < 0 && !Objects.equals(one.zone(), other.zone())) {
          Stream.concat(roundTrips(facts, one, other), roundTrips(facts, other, one))
              .min(Comparator.naturalOrder())
              .ifPresent(micros -> pairs.add(new Pair(one.name(), other.name(), micros)));
        }
      }
    }
    return pairs.isEmpty() ? null : Collections.max(pairs, Comparator.comparingLong(Pair::micros));
  }

  private static Stream<Long> roundTrips(
      Map<String, NodeFacts> facts, StatusView.Node from, StatusView.Node to) {
    NodeFacts own = facts.get(from.name());
    if (own == null) {
      return Stream.empty();
    }
    return own.paths().stream()
        .filter(path -> path.to().equals(to.name()))
        .flatMap(path -> Stream.ofNullable(path.roundTripMicros()));
  }

  /** An empty group stands for section {@code time}. */
  private static @Nullable Finding judge(
      NodeFacts own, String group, Pair farthest, Duration roundTrip) {
    String prefix = group.isEmpty() ? "time." : "";
    Duration renew = setting(own, group, prefix + "renew_interval");
    Duration soft = setting(own, group, prefix + "lease_soft");
    Duration timeout = setting(own, "", "time.election_timeout");
    if (renew == null || soft == null || timeout == null) {
      return null;
    }
    Profile.Patience election =
        Profile.ALL.stream()
            .map(Profile::election)
            .filter(each -> each.shortest().equals(timeout))
            .findFirst()
            .orElse(Profile.Patience.of(timeout));
    Duration limit = DistanceFit.limit(renew, soft, election);
    if (roundTrip.compareTo(limit) <= 0) {
      return null;
    }
    Optional<Profile> used =
        Profile.ALL.stream()
            .filter(each -> each.lease().renew().equals(renew) && each.lease().soft().equals(soft))
            .findFirst();
    String lease = used.map(each -> "Profile " + each.name()).orElse("The lease");
    Profile fitting = DistanceFit.shortest(roundTrip);
    String place = group.isEmpty() ? "section time" : "section time and in group " + group;
    return new Finding(
        "profile",
        null,
        ("%s%s is too short for the round trip of %s between %s and %s; it allows %d ms. The loss"
                + " of the leader's zone can interrupt a healthy master")
            .formatted(
                lease,
                group.isEmpty() ? "" : " of group " + group,
                Diagnosis.millis(farthest.micros()),
                farthest.one(),
                farthest.other(),
                limit.toMillis()),
        (fitting == null
                ? "no profile allows that: keep the voters closer together"
                : "set `profile %s` in %s".formatted(fitting.name(), place))
            + "; if a node is busy or has just started, check again in a minute first");
  }

  private static @Nullable Duration setting(NodeFacts own, String group, String name) {
    return own.settings().stream()
        .filter(item -> item.group().equals(group) && item.name().equals(name))
        .findFirst()
        .flatMap(item -> Durations.parse(item.value()))
        .orElse(null);
  }
}
