package dev.koi.node.daemon;

import dev.koi.core.time.Moment;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.StatusView.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What only this node knows: of its disk, its files, its network and its guards. Whoever asks here for the
 * status is told, though the leader answers the rest.
 */
final class OwnProblems {

  /** A disk that works may well take a second. */
  private static final Duration DISK_PATIENCE = Duration.ofSeconds(2);

  private final Cluster cluster;
  private final String name;
  private final List<Problem> problems = new ArrayList<>();

  private OwnProblems(Cluster cluster) {
    this.cluster = cluster;
    this.name = cluster.self().settings().name().text();
  }

  static List<Problem> of(Cluster cluster, Moment now) {
    OwnProblems own = new OwnProblems(cluster);
    own.disk(now);
    own.files();
    own.network();
    own.guards(now);
    return own.problems;
  }

  /**
   * The leader's answer to a question for the status that was asked here, with these before its own: who
   * looks for the reason on the broken machine shall find it there.
   */
  static String addedTo(String leaders, Cluster cluster, Moment now) {
    List<Problem> problems = of(cluster, now);
    if (problems.isEmpty()) {
      return leaders;
    }
    StatusView view;
    try {
      view = ApiJson.response(leaders).status();
    } catch (MalformedResponse _) {
      return leaders; // of another version, which who asks may know
    }
    if (view == null) {
      return leaders;
    }
    problems.addAll(view.problems());
    return ApiJson.write(Response.status(view.with(problems)));
  }

  private void add(String text, String next) {
    problems.add(ProblemList.problem(text, name, next));
  }

  private void disk(Moment now) {
    String failure = cluster.memory().failure();
    Duration waiting = cluster.memory().waiting(now);
    boolean hangs = failure == null && waiting.compareTo(DISK_PATIENCE) > 0;
    String disk = hangs ? "the disk has not answered for " + waiting.toSeconds() + " s" : failure;
    if (disk != null) {
      add(
          "the state cannot be saved: " + disk,
          "mend the disk: it is tried again by itself, and until then this node takes no epoch");
    }
    String out = cluster.store().failure();
    if (out != null) {
      add("this elector takes no part in the store: " + out, "see the log there");
    }
  }

  private void files() {
    String unread = cluster.shelf().failure();
    if (unread != null) {
      add(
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
  }

  private void guards(Moment now) {
    String absence = cluster.watchmen().absence(now);
    if (absence != null) {
      add(absence + ": nothing is promoted meanwhile", "see the log there");
    }
    for (String lack : cluster.watchmen().lacks()) {
      String needed = capability(lack);
      add(
          "its guards do without " + lack,
          needed == null
              ? "give koinode a cgroup v2 that it may divide; a container may have none"
              : "give koinode " + needed + "; a container may keep it from root");
    }
  }

  /** What they would need for it; null: a cgroup. */
  private static @Nullable String capability(String lack) {
    if (lack.startsWith("real-time priority")) {
      return "CAP_SYS_NICE";
    }
    if (lack.startsWith("locked memory")) {
      return "CAP_IPC_LOCK";
    }
    return lack.startsWith("oom score") ? "CAP_SYS_RESOURCE" : null;
  }
}
