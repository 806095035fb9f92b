package dev.koi.node.quorum.etcd;

import dev.koi.core.etcd.EtcdFailure;
import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.core.time.Moment;
import dev.koi.node.quorum.StoreTrouble;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Turns failed requests into the cause that status shows. */
final class EtcdHealth {

  /**
   * A single lost request, or a change of etcd's leader that is over by then, is not worth a line.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** A write that still fails is repeated sooner than this. */
  private static final Duration WRITE_MEMORY = Duration.ofSeconds(5);

  private @Nullable Streak reads;
  private @Nullable Streak writes;

  /** Failures without a success between them. */
  private record Streak(EtcdFailure failure, Moment first, Moment last) {}

  /** A round has ended; null: with an answer. */
  void read(@Nullable EtcdFailure failure, Moment now) {
    reads = extend(reads, failure, now);
  }

  /** The same of a request that needs space in etcd. */
  void wrote(@Nullable EtcdFailure failure, Moment now) {
    writes = extend(recentWrites(now), failure, now);
  }

  /** Why etcd takes no write until somebody acts; null if there is no such cause. */
  @Nullable EtcdFailure refusal(Moment now) {
    Streak streak = recentWrites(now);
    return streak != null && isRefusal(streak.failure()) ? streak.failure() : null;
  }

  /** Whether a request that failed so is over for good, and its repetition would fail alike. */
  static boolean isRefusal(EtcdFailure failure) {
    return failure.cause() == Cause.QUOTA || failure.cause() == Cause.PERMISSION;
  }

  @Nullable StoreTrouble trouble(Moment now) {
    StoreTrouble ofReads = lasting(reads);
    return ofReads == null ? lasting(recentWrites(now)) : ofReads;
  }

  private @Nullable Streak recentWrites(Moment now) {
    return writes == null || now.since(writes.last()).compareTo(WRITE_MEMORY) > 0 ? null : writes;
  }

  private static @Nullable Streak extend(
      @Nullable Streak streak, @Nullable EtcdFailure failure, Moment now) {
    return failure == null ? null : new Streak(failure, streak == null ? now : streak.first(), now);
  }

  private static @Nullable StoreTrouble lasting(@Nullable Streak streak) {
    if (streak == null
        || (!isRefusal(streak.failure())
            && streak.last().since(streak.first()).compareTo(PATIENCE) < 0)) {
      return null;
    }
    StoreTrouble.Cause cause =
        switch (streak.failure().cause()) {
          case UNREACHABLE, OTHER, COMPACTED, LEASE_NOT_FOUND -> StoreTrouble.Cause.UNREACHABLE;
          case NO_LEADER -> StoreTrouble.Cause.NO_LEADER;
          case TIMEOUT -> StoreTrouble.Cause.TIMEOUT;
          case QUOTA -> StoreTrouble.Cause.QUOTA;
          case TOO_LARGE, TOO_MANY_OPERATIONS -> StoreTrouble.Cause.LIMITS;
          case AUTHENTICATION -> StoreTrouble.Cause.AUTHENTICATION;
          case PERMISSION -> StoreTrouble.Cause.PERMISSION;
          case TLS -> StoreTrouble.Cause.TLS;
        };
    return new StoreTrouble(cause, streak.failure().detail());
  }
}
