package dev.koi.core.replica;

import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Whom the service follows, and what is due because of that. */
final class StandbyRole {

  private static final Duration LONGEST_REQUEST_WAIT = Duration.ofSeconds(5);

  /**
   * When a standby's status runs after the assignment has begun to name it. Writes may wait until
   * that script finds that the master counts on it, and the master's {@code sync} comes first.
   */
  private static final List<Duration> CHECKS_WHEN_NAMED =
      List.of(Duration.ofMillis(100), Duration.ofMillis(300));

  final RetryTimer follows = new RetryTimer();
  private final RetryTimer requests = new RetryTimer();
  private final List<Moment> statusChecks = new ArrayList<>();

  /** What the service has done and not undone since; null if it follows nobody. */
  ReplicaTask.@Nullable Follow following;

  /**
   * Whether the service was started after the last {@code follow}. That call may have stopped it,
   * so its error stays until the next one begins.
   */
  boolean startedSinceFollow;

  /** Of the request for the master's position. It is new after each {@code follow}. */
  private long nonce;

  private boolean masterAnswered;

  StandbyRole(long nonce) {
    this.nonce = nonce;
  }

  void followed(ReplicaTask.Follow follow) {
    following = follow;
    requests.reset();
    nonce++;
    masterAnswered = false;
  }

  /** The request for the master's position, if that is due. */
  Optional<ReplicaOutput> askMaster(GroupName group, WakeTime wake, Moment now) {
    if (following == null || masterAnswered || !wake.isDue(requests, now)) {
      return Optional.empty();
    }
    requests.backOff(now, LONGEST_REQUEST_WAIT);
    wake.at(requests.due());
    Message request = new Message.PositionRequest(group, following.epoch(), nonce);
    return Optional.of(new ReplicaOutput.Send(following.master().id(), request));
  }

  /** Returns whether this is the first reply to that request. */
  boolean takes(Message.PositionReply reply) {
    boolean first = following != null && reply.nonce() == nonce && !masterAnswered;
    masterAnswered |= first;
    return first;
  }

  /** The assignment of synchronous standbys has begun to name this one. */
  void named(Moment now) {
    if (following != null) {
      CHECKS_WHEN_NAMED.forEach(delay -> statusChecks.add(now.plus(delay)));
    }
  }

  boolean isStatusDue(WakeTime wake, Moment now) {
    boolean due = statusChecks.removeIf(moment -> !now.isBefore(moment));
    statusChecks.forEach(wake::at);
    return due && following != null;
  }
}
