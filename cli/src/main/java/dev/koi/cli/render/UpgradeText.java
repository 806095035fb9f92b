package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.UpgradeView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code koi upgrade status}. */
public final class UpgradeText {

  private UpgradeText() {}

  /** The end of a sentence if the leader cannot raise the level as far as some node could. */
  public static @Nullable String olderLeader(UpgradeView view) {
    List<String> newer =
        view.nodes().stream()
            .filter(node -> node.supported() != null && node.supported() > view.supported())
            .map(UpgradeView.Node::name)
            .toList();
    return newer.isEmpty()
        ? null
        : "the leader runs an older koi than "
            + String.join(", ", newer)
            + ".\n"
            + "next: upgrade it; if the package is installed there, run `systemctl restart"
            + " koinode`";
  }

  /** The active level and the next step, each node's level, and what prevents the step. */
  public static String render(UpgradeView view, Look look) {
    boolean current = view.level() >= view.supported();
    StringBuilder out = new StringBuilder("Feature level " + view.level() + ": ");
    String older = olderLeader(view);
    if (older != null) {
      out.append(older).append('\n');
    } else if (current) {
      out.append("the highest that this version supports.\n");
    } else if (view.blockers().isEmpty()) {
      out.append("ready for level ")
          .append(view.supported())
          .append(". Run 'koi upgrade finalize'.\n");
    } else {
      out.append("not ready for level ").append(view.supported()).append(".\n");
    }
    Table table = new Table(List.of("NODE", "ROLE", "VERSION", "SUPPORTS", "HEARD"));
    for (UpgradeView.Node node : view.nodes()) {
      Integer supported = node.supported();
      table.row(
          List.of(
              Cell.of(node.name()),
              Cell.of(node.role()),
              Cell.of(StatusText.orDash(node.program())),
              Cell.of(supported == null ? "-" : "level " + supported),
              Cell.of(node.heard() ? "yes" : "no", node.heard() ? Ink.PLAIN : Ink.BAD)));
    }
    table.appendAsSection(out, look);
    if (!current) {
      ProblemsText.appendTo(out, view.blockers().stream().map(ProblemsText::of).toList(), look);
    }
    return out.toString();
  }
}
