package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How the services of one group differ between its runners.
 *
 * <p>A node differs if it has another value than most nodes; in a tie, than the master. The last
 * report of a silent node counts in that vote, so the loss of the master does not change the
 * result. An upgrade causes no difference: a daemon that sends no digests is left out, and the
 * files of a template are compared only between nodes that have the same release of it. A copy that
 * differs from the cluster definition is wrong however many nodes have it, and has no vote.
 */
public final class ServiceComparison {

  /** What differs. */
  public enum Kind {
    /** A key of service.conf, or the priority. */
    SETTING,
    /** A script or helper file. */
    FILE,
    /** The release of the template, as during an upgrade. This is no fault. */
    TEMPLATE,
  }

  /**
   * One difference of a node.
   *
   * @param item a key of {@link ServiceDigest#settings} or {@link ServiceDigest#files}
   * @param reference a node that has the usual value
   */
  public record Difference(ServiceName service, Kind kind, String item, NodeName reference) {}

  /** So many services fit into a report whatever they are called; of more it may leave some out. */
  private static final int ALWAYS_REPORTED = 100;

  /** In place of the hash of a file or key that a node does not have. */
  private static final long ABSENT = Long.MAX_VALUE;

  /** The file in which a template lists what it wrote. A digest has it if it is node-specific. */
  private static final String STAMP = ".template";

  /**
   * This setting depends on a node's disk. It stays in the digests, because their summaries must
   * equal those of older nodes.
   */
  private static final String KEEP_ASIDE = "environment.KEEP_ASIDE";

  private record Runner(Peer peer, GroupReport report, boolean fresh) {}

  private record Copy(Runner runner, ServiceDigest digest) {}

  private final Agreed agreed;
  private final GroupName group;
  private final SortedMap<NodeId, Runner> runners = new TreeMap<>();
  private final SortedSet<ServiceName> expected = new TreeSet<>();
  private final Map<NodeId, List<Difference>> differences = new TreeMap<>();
  private final Map<NodeId, ServiceName> drifted = new TreeMap<>();

  /**
   * Compares the last reports.
   *
   * @param patience how long a node may be silent
   */
  public ServiceComparison(
      GroupName group, Agreed agreed, Heard heard, Duration patience, Moment now) {
    this.agreed = agreed;
    this.group = group;
    GroupSpec spec = agreed.spec().group(group);
    for (Peer peer : heard.reporting(group)) {
      GroupReport report = peer.group(group);
      if (report != null
          && peer.card().runner()
          && (spec == null || spec.allows(peer.card().name()))) {
        runners.put(peer.id(), new Runner(peer, report, peer.isFresh(now, patience)));
      }
    }
    SortedMap<ServiceName, List<Copy>> copies = new TreeMap<>();
    Set<ServiceName> nodeSpecific = new TreeSet<>();
    for (Runner runner : runners.values()) {
      if (runner.fresh()) {
        runner.report().services().forEach(service -> expected.add(service.name()));
      }
      for (ServiceDigest digest : runner.report().digests().services()) {
        if (digest.drifted() && agreed.level() >= FeatureLevel.DERIVED_VERDICT) {
          drifted.putIfAbsent(runner.peer().id(), digest.name());
        } else {
          copies
              .computeIfAbsent(digest.name(), _ -> new ArrayList<>())
              .add(new Copy(runner, digest));
        }
        if (digest.nodeSpecific()) {
          nodeSpecific.add(digest.name());
        }
      }
    }
    expected.removeAll(nodeSpecific);
    copies.keySet().removeAll(nodeSpecific);
    copies.values().forEach(this::compare);
  }

  /** The runners that are heard and may hold the group, in id order. */
  public List<Peer> runners() {
    return runners.values().stream().filter(Runner::fresh).map(Runner::peer).toList();
  }

  /** The first service that another runner has and this one has not; null if there is none. */
  public @Nullable ServiceName lacking(NodeId node) {
    Runner runner = runners.get(node);
    if (runner == null || runner.report().services().size() > ALWAYS_REPORTED) {
      return null;
    }
    List<ServiceName> own = runner.report().services().stream().map(ServiceReport::name).toList();
    return expected.stream().filter(service -> !own.contains(service)).findFirst().orElse(null);
  }

  /** By service, then settings before files. */
  public List<Difference> differences(NodeId node) {
    return differences.getOrDefault(node, List.of());
  }

  /** The first service whose settings or files are not the usual ones; null if there is none. */
  public @Nullable ServiceName differing(NodeId node) {
    return differences(node).stream()
        .filter(difference -> difference.kind() != Kind.TEMPLATE)
        .map(Difference::service)
        .findFirst()
        .orElse(drifted.get(node));
  }

  /**
   * The runners with which the group would not run as it should. One that was stopped or drained
   * cannot become master, so it does not count.
   */
  public List<NodeId> faulty() {
    return runners().stream()
        .map(Peer::id)
        .filter(node -> lacking(node) != null || differing(node) != null)
        .filter(node ->
            agreed.group(group).isHeldBy(node)
                || !(agreed.wish(group, node).stopped() || agreed.spec().drained().contains(node)))
        .toList();
  }

  private void compare(List<Copy> reported) {
    ServiceDigest first = reported.getFirst().digest();
    if (reported.stream().allMatch(copy -> copy.digest().equals(first))) {
      return;
    }
    boolean summarized = reported.stream().anyMatch(copy -> copy.digest().isSummary());
    List<Copy> copies =
        summarized
            ? reported.stream().map(c -> new Copy(c.runner(), c.digest().summary())).toList()
            : reported;
    compareItems(copies, Kind.SETTING, ServiceDigest::settings);
    SortedMap<Integer, List<Copy>> byTemplate = new TreeMap<>();
    for (Copy copy : copies) {
      byTemplate.computeIfAbsent(copy.digest().template(), _ -> new ArrayList<>()).add(copy);
    }
    byTemplate.values().forEach(same -> compareItems(same, Kind.FILE, ServiceDigest::files));
    List<Copy> stamped = copies.stream().filter(copy -> copy.digest().template() != 0).toList();
    vote(stamped, Kind.TEMPLATE, "", digest -> (long) digest.template());
    // The scripts of a copy without the stamp cannot be compared with the others.
    if (reported.stream().noneMatch(copy -> copy.digest().files().containsKey(STAMP))) {
      vote(copies, Kind.FILE, STAMP, digest -> digest.template() == 0 ? ABSENT : 0);
    }
  }

  private void compareItems(
      List<Copy> copies, Kind kind, Function<ServiceDigest, SortedMap<String, Integer>> part) {
    SortedSet<String> items = new TreeSet<>();
    copies.forEach(copy -> items.addAll(part.apply(copy.digest()).keySet()));
    if (kind == Kind.SETTING && agreed.level() >= FeatureLevel.LOCAL_KEEP_ASIDE) {
      items.remove(KEEP_ASIDE);
    }
    for (String item : items) {
      Function<ServiceDigest, Long> valueOf =
          digest -> {
            Integer hash = part.apply(digest).get(item);
            return hash == null ? ABSENT : hash.longValue();
          };
      List<Long> values = copies.stream().map(copy -> valueOf.apply(copy.digest())).toList();
      if (!values.contains((long) ServiceDigest.NOT_COMPARED)
          && !(kind == Kind.SETTING && identifiesNodes(item, values))) {
        vote(copies, kind, item, valueOf);
      }
    }
  }

  /** A variable with another value on each of three or more nodes is such as a node's number. */
  private static boolean identifiesNodes(String key, List<Long> values) {
    return (key.startsWith("environment.") || key.startsWith("params."))
        && values.size() > 2
        && !values.contains(ABSENT)
        && new TreeSet<>(values).size() == values.size();
  }

  private void vote(
      List<Copy> copies, Kind kind, String item, Function<ServiceDigest, Long> valueOf) {
    Map<Long, Integer> votes = new TreeMap<>();
    copies.forEach(copy -> votes.merge(valueOf.apply(copy.digest()), 1, Integer::sum));
    List<Copy> fresh = copies.stream().filter(copy -> copy.runner().fresh()).toList();
    if (fresh.isEmpty()) {
      return;
    }
    Copy usual =
        fresh.stream()
            .max(
                Comparator.comparing(
                        (Copy copy) -> votes.getOrDefault(valueOf.apply(copy.digest()), 0))
                    .thenComparing(copy -> agreed.group(group).isHeldBy(copy.runner().peer().id()))
                    .thenComparing(ServiceComparison::nameOf, Comparator.reverseOrder()))
            .orElseThrow();
    for (Copy copy : fresh) {
      if (!Objects.equals(valueOf.apply(copy.digest()), valueOf.apply(usual.digest()))) {
        differences
            .computeIfAbsent(copy.runner().peer().id(), _ -> new ArrayList<>())
            .add(new Difference(copy.digest().name(), kind, item, nameOf(usual)));
      }
    }
  }

  private static NodeName nameOf(Copy copy) {
    return copy.runner().peer().card().name();
  }
}
