package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.config.text.LagAmounts;
import dev.koi.wire.api.LossView;
import dev.koi.wire.api.SimulationView;
import java.util.List;
import java.util.Objects;

/** {@code koi simulate --all} and {@code koi simulate --kill NODE --check}. */
public final class LossesText {

  private LossesText() {}

  public static String render(SimulationView view, Look look) {
    StringBuilder out = new StringBuilder();
    WhyText.paragraph(out, "", view.summary(), look);
    Table table =
        new Table(List.of("LOST", "SERVICE", "OUTAGE", "WRITES AT RISK", "WHY")).foldingTheLast();
    for (LossView loss : view.losses()) {
      boolean stops = loss.service().equals(LossView.STOPS);
      table.row(
          List.of(
              Cell.of(
                  loss.kind().equals(LossView.NODE)
                      ? loss.lost()
                      : loss.kind() + " " + loss.lost()),
              Cell.of(loss.service(), stops ? Ink.BAD : Ink.GOOD),
              Cell.of(stops ? "-" : outage(loss)),
              writes(loss),
              Cell.of(loss.why().isEmpty() ? "-" : String.join(" ", loss.why()))));
    }
    table.appendAsSection(out, look);
    if (view.losses().stream().anyMatch(LossView::outageIsMinimum)) {
      out.append('\n');
      WhyText.paragraph(
          out, "", "Where it says \"at least\", no failover of that kind is on record yet.", look);
    }
    return out.toString();
  }

  public static String reboot(LossView loss, SimulationView.Reboot reboot, Look look) {
    String cost =
        LossView.AT_RISK.equals(loss.otherData()) ? ", but unreplicated data is at risk" : "";
    StringBuilder out = new StringBuilder();
    out.append(
            reboot.safe()
                ? Ink.GOOD.paint(loss.lost() + " can be rebooted now" + cost + ".", look)
                : Ink.BAD.paint(loss.lost() + " cannot be rebooted now.", look))
        .append('\n');
    reboot.obstacles().forEach(obstacle -> WhyText.paragraph(out, "! ", obstacle, look));
    if (reboot.safe()) {
      loss.why().forEach(effect -> WhyText.paragraph(out, "", effect, look));
    }
    return out.toString();
  }

  private static String outage(LossView loss) {
    Long millis = loss.outageMillis();
    return millis == null
        ? "none"
        : (loss.outageIsMinimum() ? "at least " : "") + Ages.text(millis);
  }

  private static Cell writes(LossView loss) {
    Long limit = loss.maxLag();
    if (loss.writesAtRisk().equals(LossView.LIMITED) && limit != null) {
      return Cell.of("up to " + LagAmounts.format(limit));
    }
    if (!loss.writesAtRisk().equals(LossView.NONE)) {
      return Cell.of(loss.writesAtRisk(), Ink.BAD);
    }
    String other = Objects.requireNonNullElse(loss.otherData(), LossView.UNKNOWN);
    return other.equals(LossView.AT_RISK) ? Cell.of("unreplicated", Ink.BAD) : Cell.of(other);
  }
}
