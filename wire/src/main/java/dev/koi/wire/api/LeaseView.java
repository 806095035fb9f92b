package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import org.jspecify.annotations.Nullable;

/**
 * Whether a command may run under a group's lease on this node: what {@code koi exec} asks. {@code
 * koi-guard exec} searches the answer for {@code "promotedEpoch":N,}, so that key must not be the
 * last.
 *
 * @param promotedEpoch the epoch in which the group is promoted here, with a valid lease and no
 *     demotion under way; null if it is not
 * @param reason why it is not; null if it is
 * @param guarded false with {@code node.guard off}
 * @param role {@link #MASTER} while the group is promoted here under a valid lease, also in
 *     maintenance; {@link #STANDBY} while this node could be promoted; else null
 * @param marginMillis of a master: until it demotes unless its lease is renewed; null in
 *     maintenance
 * @param lag of a standby of a replicated service: how far what its clients read is behind the
 *     master; null if that is not known
 * @param replica with a role, what writes need of this node's replica: {@code master}; {@code
 *     sync}, each waits for it; {@code quorum}, each waits for it or for others; {@code leaving}
 *     the quorum; or {@code async}. Null if the group has no replicated service here
 */
@Json
public record LeaseView(
    String group,
    @Nullable Long promotedEpoch,
    @Nullable String reason,
    boolean guarded,
    @Nullable String role,
    @Nullable Long marginMillis,
    @Nullable Long lag,
    @Nullable String replica) {

  public static final String MASTER = "master";
  public static final String STANDBY = "standby";

  /** Of a node that has no role in the group. */
  public LeaseView(
      String group, @Nullable Long promotedEpoch, @Nullable String reason, boolean guarded) {
    this(group, promotedEpoch, reason, guarded, null, null);
  }

  /** Without a replicated service. */
  public LeaseView(
      String group,
      @Nullable Long promotedEpoch,
      @Nullable String reason,
      boolean guarded,
      @Nullable String role,
      @Nullable Long marginMillis) {
    this(group, promotedEpoch, reason, guarded, role, marginMillis, null, null);
  }

  public LeaseView {
    Checks.present(group, "lease.group");
  }
}
