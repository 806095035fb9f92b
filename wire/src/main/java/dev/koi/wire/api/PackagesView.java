package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Failover packages: {@code koi package status|check -o json}.
 *
 * @param version of this format: {@value #VERSION}
 */
@Json
public record PackagesView(int version, List<Entry> packages) {

  public static final int VERSION = 1;

  public PackagesView {
    Checks.version(version, VERSION);
    packages = Checks.list(packages, "packages");
  }

  /**
   * One package.
   *
   * @param owner the node that holds it, null if none
   * @param state in lite-raft's words: unknown, starting, running, halting, halted, failing or
   *     failed
   * @param epoch of the last grant, null before the first
   * @param timeoutMillis how long its owner may be silent before another node takes over
   * @param problems one sentence each
   */
  @Json
  public record Entry(
      String name,
      @Nullable String owner,
      String state,
      @Nullable Long epoch,
      long timeoutMillis,
      List<Node> nodes,
      List<String> problems) {

    public Entry {
      Checks.present(name, "packages.name");
      Checks.present(state, "packages.state");
      nodes = Checks.list(nodes, "packages.nodes");
      problems = Checks.list(problems, "packages.problems");
    }
  }

  /**
   * A package on one node.
   *
   * @param role {@code owner}, {@code standby}, {@code stopped}, {@code failed} or {@code
   *     unreachable}
   * @param checksum of its control script, null if it is not known
   */
  @Json
  public record Node(String name, String role, @Nullable String checksum) {

    public Node {
      Checks.present(name, "nodes.name");
      Checks.present(role, "nodes.role");
    }
  }
}
