package dev.koi.node.quorum;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.Seat;
import dev.koi.core.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of the log of agreed changes, as the controller sees it. A node without one
 * answers null. Proposals go through {@link Agreement}.
 */
public interface MetadataLog {

  /** The state that this replica has applied. */
  @Nullable Agreed applied();

  /** The latest committed changes; null unless this node leads. */
  @Nullable ChangeHistory leadersHistory();

  /** The replica's identity, for this node's heartbeats. */
  @Nullable Seat seat();

  /** Does what follows from the peers that are heard. */
  void step(Heard heard, Moment now);

  /** A leader's heartbeat has arrived; it counts as one of the log's own. */
  void leaderHeard(@Nullable Seat seat, long term, Duration pause, Moment now);

  /** This node's heartbeat has just been sent to all, and has announced this pause. */
  void beat(Heard heard, Duration pause, Moment now);
}
