package dev.koi.node.status;

import dev.koi.core.message.NodeHealth.Finding;
import dev.koi.core.status.OptionalPrivilege;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.StatusView.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What only this node knows: of its disk, its files, its network and its guards. It goes to the electors with
 * the node's report, so a text must stay the same while its cause lasts.
 */
final class OwnProblems {

  /** A disk that works may well take a second. */
  private static final Duration DISK_PATIENCE = Duration.ofSeconds(2);

  private final Cluster cluster;
  private final List<Finding> findings = new ArrayList<>();

  private OwnProblems(Cluster cluster) {
    this.cluster = cluster;
  }

  static List<Problem> of(Cluster cluster, Moment now) {
    String name = cluster.self().settings().name().text();
    return findings(cluster, now).stream().map(finding -> HealthProblems.problem(name, finding)).toList();
  }

  static List<Finding> findings(Cluster cluster, Moment now) {
    OwnProblems own = new OwnProblems(cluster);
    own.disk(now);
    own.files();
    own.network();
    own.guards(now);
    own.findings.addAll(DuplicateProblems.findings(cluster, now));
    own.findings.addAll(FenceProblems.findings(cluster, now));
    return own.findings;
  }

  /** The optional privileges that its guards run without. */
  static List<String> limitations(Cluster cluster) {
    return cluster.watchmen().lacks().stream()
        .flatMap(lack -> Stream.ofNullable(OptionalPrivilege.describeGuardLine(lack)))
        .toList();
  }

  private void add(String text, String next) {
    findings.add(new Finding(text, next, false));
  }

  /** A problem that makes the verdict DEGRADED. */
  private void degrade(String text, String next) {
    findings.add(new Finding(text, next, true));
  }

  private void disk(Moment now) {
    String failure = cluster.memory().failure();
    Duration waiting = cluster.memory().waiting(now);
    boolean hangs = failure == null && waiting.compareTo(DISK_PATIENCE) > 0;
    String disk =
        hangs ? "the disk has not answered for more than " + DISK_PATIENCE.toSeconds() + " s" : failure;
    if (disk != null) {
      degrade(
          "the state cannot be saved: " + disk,
          "mend the disk: it is tried again by itself, and until then this node takes no epoch");
    }
    String out = cluster.store().failure();
    if (out != null) {
      degrade("this elector takes no part in the store: " + out, "see the log there");
    }
  }

  private void files() {
    String unread = cluster.shelf().failure();
    if (unread != null) {
      degrade(
          unread,
          "mend it, or service.folder; until then services that are known go on, and no other begins");
    }
  }

  private void network() {
    cluster.neighbourhood().unresolved().forEach(
        (host, why) -> add(
            "cluster.transport: " + host + " cannot be resolved: " + why,
            "mend the name or the name server; it is tried again every 30 s"));
    for (String complaint : cluster.neighbourhood().unjoined()) {
      add("multicast: " + complaint, "see 'ip address' there; it is tried again by itself");
    }
    for (String failure : cluster.post().sendFailures()) {
      add(failure, "check this node's firewall, routes and net.core.wmem_max; koi keeps trying");
    }
  }

  private void guards(Moment now) {
    String absence = cluster.watchmen().absence(now);
    if (absence != null) {
      add(absence + ": nothing is promoted meanwhile", "see the log there");
    }
    String device = cluster.watchmen().deviceTrouble(now);
    if (device != null) {
      add(device, "run `koi config check` there");
    }
    for (String lack : cluster.watchmen().lacks()) {
      if (OptionalPrivilege.describeGuardLine(lack) == null) {
        add("its guards do without " + lack, "run `koi config check` there");
      }
    }
  }
}
