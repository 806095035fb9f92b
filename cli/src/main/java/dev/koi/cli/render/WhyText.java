package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.WhyView;
import java.util.List;

/** {@code koi why}. */
public final class WhyText {

  private WhyText() {}

  public static String render(WhyView view, Look look) {
    StringBuilder out = new StringBuilder();
    for (WhyView.Group group : view.groups()) {
      out.append(out.isEmpty() ? "" : "\n");
      paragraph(out, group.group() + ": ", group.why(), look);
      Table nodes = new Table(List.of("NODE", "ELIGIBLE", "WHY")).foldingTheLast();
      for (WhyView.Node node : group.nodes()) {
        Cell eligible = node.eligible() ? Cell.of("yes", Ink.GOOD) : Cell.of("no", Ink.DOUBTFUL);
        nodes.row(List.of(Cell.of(node.node()), eligible, Cell.of(node.reason())));
      }
      nodes.appendAsSection(out, look);
      out.append(group.blockers().isEmpty() ? "" : "\n");
      for (WhyView.Blocker blocker : group.blockers()) {
        paragraph(out, "! ", blocker.text(), look);
        if (blocker.next() != null) {
          paragraph(out, "  next: ", blocker.next(), look);
        }
      }
    }
    return out.isEmpty() ? "This cluster has no group.\n" : out.toString();
  }

  /** The text behind a prefix, folded to the terminal's width. */
  static void paragraph(StringBuilder out, String prefix, String text, Look look) {
    String plain = Words.oneLine(text);
    out.append(prefix);
    out.append(look.wide() ? plain : Words.foldBehind(prefix.length(), plain, look.width()))
        .append('\n');
  }
}
