package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GrantScope;
import dev.koi.core.agreed.Holder;
import dev.koi.core.guard.Leftover;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides when a leader gives the holders a moment to renew (SAFETY S6). */
public final class RenewalGrace {

  private static final int MAX_IN_A_ROW = 3;
  private static final Duration LONGEST = Duration.ofSeconds(3);

  private int given;
  private long term;
  private boolean led;
  private @Nullable Moment stepped;
  private @Nullable Moment steadySince;

  /**
   * Whether the group's holder gets it (SAFETY S6, S9).
   *
   * @param fencesDisks whether nodes are fenced by SCSI reservation
   */
  public static boolean appliesTo(GroupName name, Agreed agreed, Heard heard, boolean fencesDisks) {
    Holder holder = agreed.group(name).holder();
    if (holder == null) {
      return false;
    }
    GrantScope scope = holder.scope();
    // A new leader may never have heard the holder; the group's other nodes have the same services.
    Stream<String> reported =
        heard.peers().values().stream()
            .flatMap(peer -> Stream.ofNullable(peer.group(name)))
            .flatMap(report -> report.resources().stream());
    boolean mounts =
        Stream.concat(scope == null ? Stream.empty() : scope.resources().stream(), reported)
            .anyMatch(resource -> Leftover.named(resource).kind() == Leftover.Kind.MOUNT);
    return suitsClass(holder.timing().kind(), agreed.level(), fencesDisks || mounts);
  }

  /** Whether a group of this class gets it, and may be suspended at all (SAFETY S1, S9). */
  public static boolean suitsClass(GroupClass kind, int level, boolean sharesDisk) {
    return kind == GroupClass.GRACEFUL
        || (kind == GroupClass.FENCE && level >= FeatureLevel.WIDER_SUSPENSION && !sharesDisk);
  }

  /** How long it lasts for this lease. */
  static Duration of(Timing lease) {
    Duration half = lease.electorWait().dividedBy(2);
    return half.compareTo(LONGEST) < 0 ? half : LONGEST;
  }

  /**
   * Returns whether a grace begins now. A leader calls it with each heartbeat at least.
   *
   * @param hasLeader whether this node is or follows a leader with a quorum
   */
  public boolean step(
      long currentTerm, boolean leads, boolean hasLeader, Timing lease, Moment now) {
    boolean paused =
        leads && stepped != null && now.since(stepped).compareTo(of(lease).dividedBy(2)) > 0;
    boolean disturbed = paused || currentTerm != term || leads != led;
    stepped = now;
    term = currentTerm;
    led = leads;
    if (disturbed || !hasLeader || steadySince == null) {
      steadySince = now;
    } else if (now.since(steadySince).compareTo(lease.electorWait()) > 0) {
      given = 0;
    }
    boolean begins = leads && disturbed && given < MAX_IN_A_ROW;
    given += begins ? 1 : 0;
    return begins;
  }
}
