package dev.koi.core.drill;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.DrillFault;
import dev.koi.core.service.Probing;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a drill has found about the failover to one node, or about the backup.
 *
 * @param node the new master, the node that has failed, or the one that restored
 * @param fault null if it is about the backup
 * @param epoch the group's at that time
 * @param service the {@link #machineFingerprint} of that node; its {@link #fingerprint} for the
 *     backup, and below level 7
 * @param measure null if it has failed
 * @param failure null if it has passed
 */
public record DrillResult(
    NodeName node,
    @Nullable DrillFault fault,
    long timeMillis,
    Epoch epoch,
    int service,
    @Nullable Measure measure,
    @Nullable Failure failure) {

  /**
   * What was measured.
   *
   * @param millis the longest time between two probes that succeeded, or that of the restore
   * @param probed false if no service has a probe, and the time is that until the promotion
   * @param writes the test writes that were acknowledged, all of which were found
   * @param newestCommit in a restored backup
   * @param pooledMillis as {@code millis}, through the slowest pooler; null if none was probed
   * @param pooler the node of that pooler
   */
  public record Measure(
      long millis,
      boolean probed,
      long writes,
      @Nullable String newestCommit,
      @Nullable Long pooledMillis,
      @Nullable NodeName pooler) {

    /** Without poolers. */
    public Measure(long millis, boolean probed, long writes, @Nullable String newestCommit) {
      this(millis, probed, writes, newestCommit, null, null);
    }

    Measure through(NodeName node, long pooled) {
      return new Measure(millis, probed, writes, newestCommit, pooled, node);
    }
  }

  /** Which step has failed, and why. */
  public record Failure(DrillStep step, String why) {

    /** The results of a drill are stored in one value with the revisions. */
    private static final int MAX_CHARACTERS = 240;

    public Failure {
      if (why.codePointCount(0, why.length()) > MAX_CHARACTERS) {
        why = why.substring(0, why.offsetByCodePoints(0, MAX_CHARACTERS - 3)) + "...";
      }
    }
  }

  public boolean isOfBackup() {
    return fault == null;
  }

  /** Whether both are about the backup, or about the failover to one node. */
  public boolean hasSubjectOf(DrillResult other) {
    return isOfBackup() ? other.isOfBackup() : !other.isOfBackup() && node.equals(other.node);
  }

  /** Such as {@code 2.4 s, nothing lost}, or the step that failed. */
  public String words() {
    if (failure != null) {
      String why = failure.why().replaceFirst("\\.$", ""); // the sentence may go on
      return "%s failed on %s: %s".formatted(failure.step().words(), node, why);
    }
    Measure found = Objects.requireNonNull(measure);
    String time = time(found.millis());
    if (isOfBackup()) {
      return "restored in "
          + time
          + (found.newestCommit() == null ? "" : ", newest commit " + found.newestCommit());
    }
    return time
        + (found.pooledMillis() == null
            ? ""
            : ", %s through the pooler on %s".formatted(time(found.pooledMillis()), found.pooler()))
        + (found.writes() > 0 ? ", nothing lost" : found.probed() ? "" : ", not probed");
  }

  private static String time(long millis) {
    if (millis < 1000) {
      return millis + " ms";
    }
    return millis < 120_000
        ? millis / 1000 + "." + millis % 1000 / 100 + " s"
        : millis / 60_000 + " min";
  }

  /** Changes with the group's scripts and settings on that node; 0 if they are not known. */
  public static int fingerprint(@Nullable Peer peer, GroupName group) {
    GroupReport report = peer == null ? null : peer.group(group);
    if (report == null || report.digests().services().isEmpty()) {
      return 0;
    }
    StringBuilder text = new StringBuilder();
    for (ServiceDigest digest : report.digests().services()) {
      SortedMap<String, Integer> settings = new TreeMap<>(digest.settings());
      settings.keySet().removeIf(Probing::hasKey);
      text.append(List.of(digest.name().text(), digest.template(), settings, digest.files()));
    }
    return ServiceDigest.hash(text.toString());
  }

  /** The same, and it differs for a machine that has replaced the node. */
  public static int machineFingerprint(@Nullable Peer peer, GroupName group) {
    int services = fingerprint(peer, group);
    return peer == null || services == 0 ? 0 : ServiceDigest.hash(services + " " + peer.id());
  }

  /** Whether the node is known to have other services than at that time, or to be another one. */
  boolean isOutdatedBy(@Nullable Peer peer, GroupName group) {
    int now = fingerprint(peer, group);
    return now != 0 && service != 0 && service != now && service != machineFingerprint(peer, group);
  }
}
