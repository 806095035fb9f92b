package dev.koi.core.etcd;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.name.Epoch;
import dev.koi.core.recovery.Recovery;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a leader does because etcd may have been restored from an old snapshot (SAFETY E12). */
public final class RestoreRules {

  /** More changes than a lost part of the log is taken to have had. */
  private static final long REVISION_GAP = 1_000_000;

  private RestoreRules() {}

  /** What becomes of a RENEW that matches the grant. */
  public enum Renewal {
    ANSWER,
    /** The holder's report must come first. */
    WAIT,
    /** It has not promoted yet, and a lost grant may have gone to another node since. */
    RECALL,
  }

  /**
   * A holder that has promoted and still renews has had its lease all along, so no later grant
   * exists.
   */
  public static Renewal judge(RestoreGuard guard, Renew renew, Heard heard) {
    if (!guard.covers(renew.epoch())) {
      return Renewal.ANSWER;
    }
    Peer holder = heard.peer(renew.holder());
    GroupReport report = holder == null ? null : holder.group(renew.group());
    Held held = report == null ? null : report.held();
    if (held == null || !held.epoch().equals(renew.epoch())) {
      return guard.waiting() ? Renewal.WAIT : Renewal.ANSWER;
    }
    return held.phase() == Held.Phase.GRANTED ? Renewal.RECALL : Renewal.ANSWER;
  }

  /** The highest epoch and the longest wait that this state or any heard node knows. */
  public static HighWater known(Agreed agreed, Heard heard) {
    HighWater known = HighWater.of(agreed);
    for (GroupSpec spec : agreed.spec().groups().values()) {
      known = known.max(new HighWater(Epoch.NONE, spec.timing().electorWait()));
    }
    for (Peer peer : heard.peers().values()) {
      known = known.max(peer.card().highWater());
    }
    return known;
  }

  /** Whether the leases of lost grants are over, so long after the election. */
  public static boolean hasWaited(Duration leading, Duration ownWait, Agreed agreed, Heard heard) {
    return leading.compareTo(ownWait) > 0
        && leading.compareTo(known(agreed, heard).electorWait()) > 0;
  }

  /** An epoch that a node knows and the whole log does not; null if there is none. */
  public static @Nullable Epoch lostEpoch(Agreed agreed, RestoreGuard guard, Heard heard) {
    Epoch highest = HighWater.of(agreed).epoch().max(guard.floor());
    for (Peer peer : heard.peers().values()) {
      if (peer.card().highWater().epoch().isAfter(highest)) {
        return peer.card().highWater().epoch();
      }
      for (GroupReport report :
          peer.report() == null ? List.<GroupReport>of() : peer.report().groups()) {
        Epoch logged = agreed.group(report.group()).epoch();
        if (!logged.equals(Epoch.NONE) && report.highest().isAfter(logged)) {
          return report.highest();
        }
      }
    }
    return null;
  }

  /**
   * The first state after a possible restore. Its revision is above every lost one, so that no node
   * takes a lost state for a predecessor of this one.
   *
   * @param lost entries are known to be lost: then nothing in the state says who is master
   */
  public static Agreed restarted(Agreed old, boolean lost, long wallMillis) {
    if (old.revision() == 0) {
      return old;
    }
    Agreed next = lost ? Recovery.vacated(old) : withoutConsent(old);
    long revision = Math.max(old.revision() + REVISION_GAP, wallMillis);
    return new Agreed(
        revision,
        next.maintenance(),
        next.groups(),
        next.wishes(),
        next.fenceTargets(),
        next.spec());
  }

  /** Consent to a loss of data counts for one grant, and a lost grant may have used it. */
  private static Agreed withoutConsent(Agreed old) {
    Agreed next = old;
    for (var entry : old.groups().entrySet()) {
      GroupState group = entry.getValue();
      if (group.acceptsLoss()) {
        next = next.replay(new Change.Steered(entry.getKey(), group.manual(), group.target()));
      }
    }
    return next;
  }

  /**
   * Whether an elector that had applied {@code had}, which the log no longer contains, must record
   * the loss. It need not if another one did, or if a leader has finished its wait since.
   */
  public static boolean mustRecord(LogHead had, LogHead found) {
    boolean recorded = found.restored().isAfter(had.restored());
    boolean waited = !found.guard().waiting() && found.guard().floor().isAfter(had.guard().floor());
    return found.store().equals(had.store()) && !recorded && !waited;
  }
}
