package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The feature levels of a cluster: {@code koi upgrade status -o json}.
 *
 * @param version of this format: {@value #VERSION}
 * @param level the active level
 * @param supported the highest level that the answering daemon supports
 * @param blockers why {@code koi upgrade finalize} would be refused, one sentence each; empty if it
 *     would not
 */
@Json
public record UpgradeView(
    int version, int level, int supported, List<Node> nodes, List<String> blockers) {

  public static final int VERSION = 1;

  public UpgradeView {
    Checks.version(version, VERSION);
    nodes = Checks.list(nodes, "nodes");
    blockers = Checks.list(blockers, "blockers");
  }

  /**
   * One node.
   *
   * @param role {@code voter}, {@code learner}, {@code elector} or {@code runner}; {@code unknown}
   *     for a configured address at which no node is heard, which is then the name
   * @param program the version of its program, null if it was never heard
   * @param supported the highest level that it supports, null if it was never heard
   * @param heard whether it is heard now
   */
  @Json
  public record Node(
      String name,
      String role,
      @Nullable String program,
      @Nullable Integer supported,
      boolean heard) {

    public Node {
      Checks.present(name, "nodes.name");
      Checks.present(role, "nodes.role");
    }
  }
}
