package dev.koi.wire.api;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.Target;
import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The argument of {@link Command#DEFINITION_NODE}. It can be repeated without harm.
 *
 * @param leader the UUID of the sender
 * @param sequence grows within the sender's term; a late request must not undo a later one
 * @param target null for an export
 * @param data the piece {@code index} of the target's bundle, if the node has asked for one
 * @param start the steps to begin
 * @param replan forget a failure, and make the plan again
 */
@Json
public record NodeRequest(
    Kind kind,
    String leader,
    long term,
    long sequence,
    @Nullable Target target,
    int index,
    @Nullable String data,
    List<Start> start,
    boolean replan) {

  /** What is asked. */
  public enum Kind {
    /** What it would take to reach the target. Nothing changes. */
    CHECK,
    /** Work towards the target, and say how far that is. */
    SYNC,
    /** The piece {@code index} of the node's own settings and services, as a bundle. */
    EXPORT,
  }

  /**
   * One step.
   *
   * @param group null: the settings
   * @param onMaster it may be done although the node holds the group
   */
  @Json
  public record Start(@Nullable GroupName group, boolean onMaster) {}

  public NodeRequest {
    Checks.present(leader, "leader");
    start = Checks.list(start, "start");
    if (Checks.present(kind, "kind") != Kind.EXPORT) {
      Checks.range(Checks.present(target, "target").pieces(), 0, Bundle.MAX_PIECES, "pieces");
    }
  }

  public static NodeRequest export(int index) {
    return new NodeRequest(Kind.EXPORT, "", 0, 0, null, index, null, List.of(), false);
  }
}
