package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.PackagesView;
import dev.koi.wire.api.StatusView;
import java.util.List;

/** {@code koi package status} and {@code koi package check}. */
public final class PackagesText {

  private static final String NONE = "no packages; 'koi package init NAME' declares one\n";
  private static final int SHORT_CHECKSUM = 12;

  private PackagesText() {}

  /**
   * One line for each package, then the problems.
   *
   * @param withNodes also list each node's role, as the wide view always does
   */
  public static String status(PackagesView view, boolean withNodes, Look look) {
    if (view.packages().isEmpty()) {
      return NONE;
    }
    Table table = new Table(List.of("PACKAGE", "OWNER", "STATE", "EPOCH", "TIMEOUT", "STANDBYS"));
    for (PackagesView.Entry entry : view.packages()) {
      Long epoch = entry.epoch();
      List<String> standbys =
          entry.nodes().stream()
              .filter(node -> node.role().equals("standby"))
              .map(PackagesView.Node::name)
              .toList();
      table.row(
          List.of(
              Cell.of(entry.name()),
              Cell.of(StatusText.orDash(entry.owner())),
              Cell.of(entry.state(), ink(entry.state())),
              Cell.of(epoch == null ? "-" : epoch.toString()),
              Cell.of(Ages.text(entry.timeoutMillis())),
              Cell.of(StatusText.orDash(String.join(", ", standbys)))));
    }
    StringBuilder out = new StringBuilder();
    table.appendTo(out, look);
    if (withNodes || look.wide()) {
      nodes(view, look).appendAsSection(out, look);
    }
    ProblemsText.appendTo(out, problems(view), look);
    return out.toString();
  }

  /** The checksum of each node's control script, then the problems. */
  public static String check(PackagesView view, Look look) {
    if (view.packages().isEmpty()) {
      return NONE;
    }
    StringBuilder out = new StringBuilder();
    nodes(view, look).appendTo(out, look);
    List<StatusView.Problem> problems = problems(view);
    ProblemsText.appendTo(out, problems, look);
    return problems.isEmpty() ? out + "\nno differences found\n" : out.toString();
  }

  private static Table nodes(PackagesView view, Look look) {
    Table table = new Table(List.of("PACKAGE", "NODE", "ROLE", "CHECKSUM"));
    for (PackagesView.Entry entry : view.packages()) {
      for (PackagesView.Node node : entry.nodes()) {
        String checksum = StatusText.orDash(node.checksum());
        int length = look.wide() ? checksum.length() : Math.min(SHORT_CHECKSUM, checksum.length());
        table.row(
            List.of(
                Cell.of(entry.name()),
                Cell.of(node.name()),
                Cell.of(node.role()),
                Cell.of(checksum.substring(0, length))));
      }
    }
    return table;
  }

  private static List<StatusView.Problem> problems(PackagesView view) {
    return view.packages().stream()
        .flatMap(entry -> entry.problems().stream())
        .map(ProblemsText::of)
        .toList();
  }

  private static Ink ink(String state) {
    return switch (state) {
      case "running" -> Ink.GOOD;
      case "failing", "failed" -> Ink.BAD;
      default -> Ink.DOUBTFUL;
    };
  }
}
