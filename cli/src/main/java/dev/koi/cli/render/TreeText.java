package dev.koi.cli.render;

import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.StatusView;
import java.util.Map;
import java.util.TreeMap;

/** {@code koi tree}: line for line in the shape of the original. */
public final class TreeText {

  private static final int SHORTEST = 12;

  private TreeText() {}

  /** The text, each line ended. */
  public static String render(StatusView view, Look look) {
    StringBuilder out = new StringBuilder("/koi");
    out.append(view.maintenance() ? " (maintenance)\n" : "\n");
    boolean brief = StatusText.isBrief(view, look);
    for (StatusView.Node node : view.nodes()) {
      String rest = " [" + Words.oneLine(node.id()) + "] : " + node.state().word();
      rest += StatusText.marks(node, look);
      Map<String, Integer> counted = new TreeMap<>();
      line(out, "  ", node.name(), rest, look);
      for (StatusView.Service service : node.services()) {
        String action = service.action();
        String state = state(node, service);
        boolean well = !service.failed() && !service.ranksLower();
        boolean idle = well && (action == null || action.equals("status"));
        if (brief && idle && !service.group().equals(GroupName.DEFAULT.text())) {
          counted.merge(state, 1, Integer::sum);
          continue;
        }
        String runs = action == null ? "" : " (executing: " + Words.oneLine(action) + ")";
        String end = " : " + state + runs + (service.failed() ? " [FAILED]" : "");
        end += service.ranksLower() ? " [RANKS LOWER]" : "";
        line(out, "    ", name(service), end, look);
      }
      counted.forEach(
          (state, n) -> line(out, "    ", "(" + Words.count(n, "service") + ")", " : " + state, look));
    }
    return out.toString();
  }

  /** A silent node's last report must not read as a master. */
  private static String state(StatusView.Node node, StatusView.Service service) {
    boolean outdated = node.state() == NodeState.DISCONNECTED && service.state() == ServiceState.PROMOTED;
    return (outdated ? "was " : "") + service.state().word();
  }

  /** Only names are cut, and none to nothing. */
  private static void line(
      StringBuilder out, String indent, String name, String rest, Look look) {
    int room = Math.max(look.width() - indent.length() - rest.length(), SHORTEST);
    out.append(indent).append(Words.cutInside(Words.oneLine(name), room)).append(rest).append('\n');
  }

  /** The original knows one group only, so that one is not named. */
  static String name(StatusView.Service service) {
    boolean flat = service.group().equals(GroupName.DEFAULT.text());
    return flat ? service.name() : service.group() + "/" + service.name();
  }
}
