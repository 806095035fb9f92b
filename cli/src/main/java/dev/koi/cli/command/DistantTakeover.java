package dev.koi.cli.command;

import dev.koi.cli.definition.World;
import dev.koi.cli.request.Steps;
import dev.koi.core.message.NodeState;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.StatusView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a command that founds a store checks, asks and says on a distant node (SAFETY C3). */
final class DistantTakeover {

  static final String FLAG = "--main-site-is-off";

  private static final String RISK =
      "The main site has its own majority: if it runs or starts while it cannot reach this node,"
          + " there are two masters.";

  private DistantTakeover() {}

  /**
   * Refuses the takeover, or returns its question.
   *
   * @param status this node's; null if its koinode does not run
   * @param confirmed whether the flag was given
   */
  static RecoveryCommand.Intent check(@Nullable StatusView status, boolean confirmed, World world)
      throws Steps.Failed {
    List<String> running = status == null ? List.of() : runningAtMainSite(status);
    if (!running.isEmpty()) {
      throw new Steps.Failed(
          Refusal.NOT_ELIGIBLE,
          ("the main site is not off: this node hears %s, which may have newer data\n"
                  + "next: recover there (docs/how-to/lost-quorum.md), or switch it off")
              .formatted(String.join(", ", running)));
    }
    String loss = loss(status);
    if (!confirmed && !world.in().terminal().getAsBoolean()) {
      throw new Steps.Failed(
          Refusal.MALFORMED,
          "needs %s on a distant node when there is no terminal. %s\n%s"
              .formatted(FLAG, RISK, loss));
    }
    return new RecoveryCommand.Intent(
        loss + RISK + " Is every machine there off, and will it stay off?",
        null,
        loss
            + "A replicated service waits for `koi elect --accept-data-loss`; see `koi status`.\n"
            + "Run `koi rejoin` on each other node that still runs, and on those of the main site"
            + " when they return.");
  }

  private static List<String> runningAtMainSite(StatusView status) {
    return status.nodes().stream()
        .filter(node -> node.runner() && !node.distant() && node.state() != NodeState.DISCONNECTED)
        .map(StatusView.Node::name)
        .toList();
  }

  /** Whole lines. */
  private static String loss(@Nullable StatusView status) {
    List<String> known =
        status == null
            ? List.of()
            : status.problems().stream()
                .filter(problem -> ProblemKind.DISTANT_COPY_CUT_OFF.name().equals(problem.code()))
                .map(problem -> "On " + problem.node() + ", " + problem.text() + ".\n")
                .toList();
    return known.isEmpty()
        ? "koi cannot tell which writes this node lacks: it has no recent answer of a master.\n"
        : String.join("", known);
  }

  /** A distant node has a vote, and so can lead, only after it has taken over. */
  static boolean hasTakenOver(StatusView status, String node) {
    return node.equals(status.leader())
        && status.nodes().stream().anyMatch(each -> each.name().equals(node) && each.distant());
  }
}
