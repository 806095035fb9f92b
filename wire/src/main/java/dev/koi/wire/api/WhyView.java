package dev.koi.wire.api;

import dev.koi.core.problem.Advice;
import dev.koi.core.problem.LegacyProblems;
import dev.koi.core.problem.ProblemKind;
import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why each group has its master, or none: {@code koi why -o json}.
 *
 * @param version of this format: {@value #VERSION}
 */
@Json
public record WhyView(int version, List<Group> groups) {

  public static final int VERSION = 1;

  public WhyView {
    Checks.version(version, VERSION);
    groups = Checks.list(groups, "groups");
  }

  /**
   * One group.
   *
   * @param master null if no node is promoted, or if that is not known for want of a leader
   * @param evidence the proofs about it and its nodes; null if there are none
   */
  @Json
  public record Group(
      String group,
      @Nullable String master,
      String why,
      List<Node> nodes,
      List<Blocker> blockers,
      @Nullable List<EvidenceView> evidence) {

    public Group {
      Checks.present(group, "group");
      Checks.present(why, "why");
      nodes = Checks.list(nodes, "nodes");
      blockers = Checks.list(blockers, "blockers");
      evidence = evidence == null || evidence.isEmpty() ? null : Checks.list(evidence, "evidence");
    }

    /** The same with the proofs about it. */
    public Group withEvidence(List<EvidenceView> found) {
      return new Group(group, master, why, nodes, blockers, found);
    }
  }

  /** Whether a node is or could become the group's master. */
  @Json
  public record Node(String node, boolean eligible, String reason) {

    public Node {
      Checks.present(node, "node");
      Checks.present(reason, "reason");
    }
  }

  /**
   * What prevents a promotion now, or would in a failover.
   *
   * @param next what clears it; null if it ends by itself
   * @param code that of the problem in a status
   * @param commands the commands of koi that it advises
   */
  @Json
  public record Blocker(String text, @Nullable String next, String code, List<String> commands) {

    public Blocker {
      Checks.present(text, "text");
      commands =
          code == null ? LegacyProblems.commands(text, next) : Checks.list(commands, "commands");
      code = code == null ? ProblemKind.UNCLASSIFIED_PROBLEM.name() : code;
    }

    public static Blocker of(ProblemKind kind, String text, @Nullable String next) {
      return new Blocker(
          text, next, kind.name(), next == null ? List.of() : Advice.of(next).commands());
    }
  }
}
