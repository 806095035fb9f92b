package dev.koi.node.status;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.Evidence;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.Severity;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.ReadFaults;
import dev.koi.node.events.Diary;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.StoreTrouble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects this node's own problems, logs those that nothing else logs, and publishes them. */
public final class HealthMonitor {

  private static final Duration INTERVAL = Duration.ofMillis(250);

  // The health shares one message with the report of the services.
  private static final int MAX_FINDINGS = 8;
  private static final int MAX_CHARACTERS = 300;
  static final int MAX_EVIDENCE = 24;
  private static final int MAX_DETAIL = 160;

  private final ClusterView cluster;
  private final LocalFaults faults;
  private final ReadFaults readFaults;
  private final Backend store;
  private final Diary diary;
  private final Predicate<Moment> unsteady;
  private final Consumer<NodeHealth> publisher;
  private List<Finding> resources = List.of();
  private final List<Function<Moment, List<Finding>>> sources = new ArrayList<>();
  private List<Evidence> evidence = List.of();
  private List<Finding> logged = List.of();
  private @Nullable Moment sampled;

  /** As it was first seen: the detail may vary, and a finding must stay the same while it lasts. */
  private @Nullable StoreTrouble trouble;

  public HealthMonitor(
      ClusterView cluster,
      LocalFaults faults,
      ReadFaults readFaults,
      Backend store,
      Diary diary,
      Predicate<Moment> unsteady,
      Consumer<NodeHealth> publisher) {
    this.faults = faults;
    this.readFaults = readFaults;
    this.store = store;
    this.cluster = cluster;
    this.diary = diary;
    this.unsteady = unsteady;
    this.publisher = publisher;
  }

  /** Adds the problems of another component, such as the tiebreak. */
  public void monitor(Function<Moment, List<Finding>> findings) {
    sources.add(findings);
  }

  /** The files and folders that are lost now. */
  public void resources(List<Finding> lost) {
    resources = lost;
    sampled = null;
  }

  /** This node's part of the proofs. Of many, those that have not passed are reported. */
  public void evidence(List<Evidence> all) {
    List<Evidence> kept =
        all.stream()
            .sorted(
                Comparator.comparing((Evidence each) -> each.group() != null)
                    .thenComparing(this::isPlaceholder)
                    .thenComparing(Evidence::outcome)
                    .thenComparing(Evidence::expires))
            .limit(MAX_EVIDENCE)
            .map(each -> each.withDetail(shortened(each.detail(), MAX_DETAIL)))
            .toList();
    if (!kept.equals(evidence)) {
      evidence = kept;
      sampled = null;
    }
  }

  /** A master reports these only so that they count as missing when it has lost the group. */
  private boolean isPlaceholder(Evidence each) {
    return each.group() != null
        && (each.kind() == Evidence.Kind.CLIENT || each.kind() == Evidence.Kind.SUCCESSOR)
        && cluster.agreed().group(each.group()).isHeldBy(cluster.self().id());
  }

  List<Evidence> evidenceOf(Peer peer) {
    return peer.id().equals(cluster.self().id()) ? evidence : peer.health().evidence();
  }

  public void step(Moment now) {
    if (sampled != null && now.since(sampled).compareTo(INTERVAL) < 0) {
      return;
    }
    sampled = now;
    store.sample(now);
    log(monitored(now));
    note(store.trouble(now));
    publisher.accept(shortened(health(now)));
  }

  private void note(@Nullable StoreTrouble current) {
    if (current == null && trouble != null) {
      trouble = null;
      diary.note(new NodeReason.StoreUsable());
    } else if (current != null && (trouble == null || trouble.cause() != current.cause())) {
      trouble = current;
      Finding finding = shortened(finding(current));
      diary.note(new NodeReason.StoreTroubled(finding.text(), finding.next()));
    }
  }

  private Finding finding(StoreTrouble of) {
    return EtcdProblems.finding(of, cluster.self().configuration().cluster().etcd());
  }

  /** What is wrong with etcd, as of the last sample; null if nothing is. */
  @Nullable StoreTrouble storeTrouble() {
    return trouble;
  }

  NodeHealth health(Moment now) {
    List<Finding> findings = monitored(now);
    if (trouble != null) {
      findings.addFirst(finding(trouble));
    }
    findings.addAll(ownFindings(now));
    PairProblems.removeRepeated(findings, cluster);
    return new NodeHealth(findings, OwnProblems.limitations(faults), unsteady.test(now), evidence);
  }

  /** This node's present health, or what another one has reported. */
  NodeHealth of(Peer peer, Moment now) {
    if (peer.id().equals(cluster.self().id())) {
      return health(now);
    }
    return peer.health();
  }

  List<Finding> ownFindings(Moment now) {
    return collect(() -> OwnProblems.findings(cluster, faults, now));
  }

  /** While a source fails, its problems are unknown, so the verdict must not be OK. */
  private List<Finding> collect(Supplier<List<Finding>> source) {
    return readFaults.attempt(
        "looking for this node's problems",
        source,
        text -> List.of(ReadFaults.finding(text).with(Severity.WARNING)));
  }

  private List<Finding> monitored(Moment now) {
    List<Finding> findings = new ArrayList<>(store.stalls(now));
    findings.addAll(resources);
    sources.forEach(source -> findings.addAll(collect(() -> source.apply(now))));
    return findings;
  }

  private void log(List<Finding> current) {
    for (Finding finding : current) {
      if (!logged.contains(finding)) {
        Consumer<String> level = finding.endangersFailover() ? diary::error : diary::warn;
        level.accept(finding.text() + "; " + finding.next());
      }
    }
    logged.stream()
        .filter(old -> !current.contains(old))
        .forEach(old -> diary.info("Resolved: " + old.text()));
    logged = current;
  }

  /** Keeps the findings that decide the verdict before the others. */
  private static NodeHealth shortened(NodeHealth health) {
    return new NodeHealth(
        health.findings().stream()
            .sorted(Comparator.comparing(Finding::severity).reversed())
            .limit(MAX_FINDINGS)
            .map(HealthMonitor::shortened)
            .toList(),
        health.limitations(),
        health.unsteady(),
        health.evidence());
  }

  /** As other nodes show it. */
  static Finding shortened(Finding finding) {
    return finding.reworded(shortened(finding.text()), shortened(finding.next()));
  }

  private static String shortened(String text) {
    return shortened(text, MAX_CHARACTERS);
  }

  private static String shortened(String text, int characters) {
    return text.codePointCount(0, text.length()) <= characters
        ? text
        : text.substring(0, text.offsetByCodePoints(0, characters)) + "...";
  }
}
