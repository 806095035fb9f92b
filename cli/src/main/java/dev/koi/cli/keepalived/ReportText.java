package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Finding.Kind;
import dev.koi.config.text.ControlCharacters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The findings for a person. Lines with the same explanation are listed together. */
public final class ReportText {

  private ReportText() {}

  /** The lines that were not simply translated. */
  public static String exceptions(List<Finding> findings) {
    return text(findings, List.of(Kind.NOT_NEEDED, Kind.DIFFERENT, Kind.NOT_TRANSLATED));
  }

  static String complete(List<Finding> findings) {
    return text(findings, List.of(Kind.values()));
  }

  private static String text(List<Finding> findings, List<Kind> kinds) {
    StringBuilder text = new StringBuilder();
    for (Kind kind : kinds) {
      Map<String, List<Finding>> byText = new LinkedHashMap<>();
      findings.stream()
          .filter(each -> each.kind() == kind)
          .forEach(each -> byText.computeIfAbsent(each.text(), _ -> new ArrayList<>()).add(each));
      if (!byText.isEmpty()) {
        text.append(kind.heading()).append(":\n");
        byText.forEach((why, same) -> {
          same.forEach(each -> text.append("  " + lines(each) + ": " + each.subject() + "\n"));
          text.append("      ").append(why).append('\n');
        });
        text.append('\n');
      }
    }
    return ControlCharacters.escaped(text.toString());
  }

  private static String lines(Finding finding) {
    return finding.place()
        + (finding.lastLine() > finding.place().line() ? "-" + finding.lastLine() : "");
  }
}
