package dev.koi.node.quorum;

import dev.koi.core.elector.LeaseServer;
import dev.koi.core.elector.LeaseServer.Confirmation;
import dev.koi.core.elector.LeaseServer.Renewal;
import dev.koi.core.elector.LeaseView;
import dev.koi.core.message.Message.ConfirmAsk;
import dev.koi.core.message.Message.ConfirmReply;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.message.Promise;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Proves a leader's authority with a quorum round that is sent after a RENEW has arrived (SAFETY
 * E3). The default methods concern promises (B1), which a backend with a log does not make.
 */
public interface Confirmer {

  LeaseServer.Mode mode();

  /** Begins a round for these. No round that was sent earlier may complete them. */
  void confirm(List<Renewal> renewals, LeaseView view);

  /** Removes and returns what has been confirmed since the last call. */
  List<Confirmation> completed();

  /** The term is over: no round that is under way completes. */
  void dropAll();

  /** The group's holder has changed. */
  default void drop(GroupName group) {}

  /** Repeats unanswered rounds, and answers what waited for the disk. */
  default void step(Supplier<LeaseView> view, Moment now) {}

  /** When {@link #step} is due; null if nothing waits. */
  default @Nullable Moment nextRetry() {
    return null;
  }

  /** A leader asks this elector to confirm a holder. */
  default void asked(NodeId from, ConfirmAsk ask, Moment now) {}

  /** An elector has answered; {@code needed} of them complete a round. */
  default void replied(NodeId from, ConfirmReply reply, int needed, LeaseView view) {}

  /** A node's report names the epochs that it has given up. */
  default void reported(NodeId from, Report report, Supplier<LeaseView> view) {}

  /** The epoch's holder is down. */
  default void freed(GroupName group, Epoch epoch, Incarnation holder) {}

  /** The epoch may outlive its lease. */
  default void unconfirmed(Unconfirmed word) {}

  /** What this elector has promised. */
  default List<Promise> promises(Moment now) {
    return List.of();
  }

  /** How long this elector still confirms nothing, after its start. */
  default Duration mute(Moment now) {
    return Duration.ZERO;
  }
}
