package dev.koi.cli.render;

import dev.koi.core.message.NodeState;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an unfinished order waits for, read from a status. */
public final class ProgressText {

  private static final int MAX_LINES = 5;

  /** The advice for a silent node is to give it up, which a short disturbance does not call for. */
  private static final Duration SHORT_SILENCE = Duration.ofSeconds(10);

  private ProgressText() {}

  /**
   * The running scripts, groups without a promoted master, and problems; never empty.
   *
   * @param only the node that the order is about, by name or UUID; null if it may involve any
   */
  public static List<String> lines(StatusView view, @Nullable String only, Duration waited) {
    List<StatusView.Node> nodes =
        view.nodes().stream()
            .filter(node ->
                only == null || node.name().equals(only) || node.id().equalsIgnoreCase(only))
            .toList();
    List<String> lines = new ArrayList<>();
    nodes.forEach(node -> scripts(node, lines));
    for (StatusView.Group group : view.groups()) {
      if (only == null && group.phase() != Phase.PROMOTED && group.phase() != Phase.MANUAL) {
        String node = group.master() == null ? group.lastHolder() : group.master();
        String holder = node == null ? "" : " on " + node;
        lines.add("group " + group.name() + " is " + group.phase().word() + holder);
      }
    }
    boolean advises =
        waited.compareTo(SHORT_SILENCE) >= 0
            || (view.leader() != null
                && view.nodes().stream().noneMatch(n -> n.state() == NodeState.DISCONNECTED));
    for (StatusView.Problem problem : obstacles(view, only)) {
      String node = problem.node();
      if (node == null || only == null || nodes.stream().anyMatch(n -> n.name().equals(node))) {
        String next = problem.next() == null || !advises ? "" : " (next: " + problem.next() + ")";
        lines.add((node == null ? "" : node + ": ") + problem.text() + next);
      }
    }
    if (lines.isEmpty()) {
      List<String> states =
          nodes.stream().map(n -> n.name() + " is " + StateNames.of(n.state())).toList();
      lines.add("no script is running; " + String.join(", ", states));
    }
    if (view.groups().size() > StatusText.MANY_GROUPS && lines.size() > MAX_LINES) {
      int more = lines.size() - MAX_LINES;
      lines.subList(MAX_LINES, lines.size()).clear();
      lines.add("and " + more + " more; 'koi status' shows them");
    }
    return lines.stream().map(Words::oneLine).toList();
  }

  /** A waiting move names its own cause. A notice matters only if it is about an awaited script. */
  private static List<StatusView.Problem> obstacles(StatusView view, @Nullable String only) {
    boolean moves =
        only == null
            && view.problems().stream().anyMatch(each -> each.is(ProblemKind.MOVE_WAITING));
    return view.problems().stream()
        .filter(each -> !each.is(ProblemKind.DEMOTION_RUNNING)) // The script has a line already.
        .filter(each ->
            each.is(ProblemKind.MOVE_WAITING)
                || each.is(ProblemKind.PROMOTION_SLOW)
                || (!moves && (!each.notice() || isAboutAwaitedScript(each, view))))
        .toList();
  }

  private static boolean isAboutAwaitedScript(StatusView.Problem problem, StatusView view) {
    return view.nodes().stream()
        .filter(node -> node.name().equals(problem.node()))
        .flatMap(node -> node.services().stream())
        .filter(service -> service.name().equals(problem.service()))
        .anyMatch(service -> service.action() != null && !"status".equals(service.action()));
  }

  private static void scripts(StatusView.Node node, List<String> lines) {
    if (node.state() == NodeState.DISCONNECTED) {
      return; // its last report is outdated
    }
    boolean ready = node.state() == NodeState.MASTER || node.state() == NodeState.SLAVE;
    for (StatusView.Service service : node.services()) {
      String action = service.action();
      boolean periodic = ready && "status".equals(action);
      if (action != null && !periodic) {
        lines.add("waiting for " + TreeText.name(service) + "/" + action + " on " + node.name());
      }
    }
  }
}
