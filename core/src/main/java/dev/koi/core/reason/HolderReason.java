package dev.koi.core.reason;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.tenure.GiveUp;
import java.time.Duration;

/** How a runner fares with an epoch that it holds; {@link NodeWords} says it. */
public sealed interface HolderReason extends Reason {

  GroupName group();

  Epoch epoch();

  /** The first service is promoted. */
  record Promotes(GroupName group, Epoch epoch) implements HolderReason {}

  /** All services are promoted. */
  record IsMaster(GroupName group, Epoch epoch, Duration after) implements HolderReason {}

  /**
   * Its lease has lapsed, and it serves nothing until that is renewed (SAFETY S3).
   *
   * @param paused for how long the daemon had stood still when it noticed; zero if it had not
   */
  record Suspended(GroupName group, Epoch epoch, Duration paused) implements HolderReason {}

  /** It serves again, with its addresses. */
  record Resumed(GroupName group, Epoch epoch, Duration after) implements HolderReason {}

  /** It is given up, so what is promoted is demoted. */
  record Demotes(GroupName group, Epoch epoch, GiveUp why) implements HolderReason {}

  /** That is confirmed. */
  record HasDemoted(GroupName group, Epoch epoch, Duration after) implements HolderReason {}

  /** Another epoch is in force: a breach (SAFETY E3a). */
  record Revoked(GroupName group, Epoch epoch, Epoch current) implements HolderReason {}

  /**
   * The guards took it down for certain.
   *
   * @param diskStalled whether they had to wait for a process that waited for a disk
   */
  record GuardsDemoted(GroupName group, Epoch epoch, boolean diskStalled) implements HolderReason {}

  /** They could not. */
  record GuardsFailed(GroupName group, Epoch epoch, boolean diskStalled) implements HolderReason {}
}
