package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.EvidenceView;
import dev.koi.wire.api.WhyView;
import java.util.List;
import java.util.Objects;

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
      proofs(Objects.requireNonNullElse(group.evidence(), List.of())).appendAsSection(out, look);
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

  private static Table proofs(List<EvidenceView> evidence) {
    Table table = new Table(List.of("NODE", "PROOF", "OF WHAT")).foldingTheLast();
    for (EvidenceView each : evidence) {
      Long age = each.ageMillis();
      Cell state =
          each.state().equals(EvidenceView.PROVEN) && age != null
              ? Cell.of(Ages.text(age) + " ago", Ink.GOOD)
              : Cell.of(each.state(), Ink.DOUBTFUL);
      String text = each.claim() + (each.why() == null ? "" : ": " + each.why());
      table.row(List.of(Cell.of(Objects.toString(each.node(), "-")), state, Cell.of(text)));
    }
    return table;
  }

  /** The text behind a prefix, folded to the terminal's width. */
  static void paragraph(StringBuilder out, String prefix, String text, Look look) {
    String plain = Words.oneLine(text);
    out.append(prefix);
    out.append(look.wide() ? plain : Words.foldBehind(prefix.length(), plain, look.width()))
        .append('\n');
  }
}
