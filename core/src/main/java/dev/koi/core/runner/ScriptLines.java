package dev.koi.core.runner;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceProblem.Impact;
import dev.koi.core.name.ServiceName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lines of a script's output that are meant for koi. Each begins with a keyword. */
public final class ScriptLines {

  /** Each changed text restarts the time-out of a script that may recover or copy data. */
  public static final String PROGRESS = "KOI_PROGRESS";

  /** How many problems and notices of one status count. */
  public static final int MAX_FINDINGS = 4;

  private static final String PROBLEM = "KOI_PROBLEM";
  private static final String NOTICE = "KOI_NOTICE";
  private static final String ADVICE = "KOI_ADVICE";
  private static final String DEFAULT_ADVICE = "see the service's log there";

  private ScriptLines() {}

  /** Whether it states a problem, a notice, the advice for one, or a fact. */
  public static boolean isFinding(String line) {
    return text(PROBLEM, line) != null
        || text(NOTICE, line) != null
        || text(ADVICE, line) != null
        || FactLines.isFact(line);
  }

  /** What follows the keyword; null if the line begins otherwise. */
  public static @Nullable String text(String keyword, String line) {
    if (!line.startsWith(keyword) || line.length() == keyword.length()) {
      return null;
    }
    String rest = line.substring(keyword.length());
    int start = 0;
    while (start < rest.length() && ":= \t".indexOf(rest.charAt(start)) >= 0) {
      start++;
    }
    return start == 0 ? null : rest.substring(start).strip();
  }

  /** The problems and notices that a status has printed, the problems first. */
  static List<ServiceProblem> findings(ServiceName service, List<String> lines) {
    List<ServiceProblem> all = new ArrayList<>();
    collect(all, PROBLEM, Impact.DEGRADED, service, lines);
    String pending = FactLines.last(FactLines.RESTART_PENDING, lines);
    if (pending != null) {
      all.add(
          new ServiceProblem(
              Impact.NOTICE,
              service + ": restart pending: " + pending,
              "run `koi restart " + service + "`"));
    }
    collect(all, NOTICE, Impact.NOTICE, service, lines);
    return List.copyOf(all.subList(0, Math.min(all.size(), MAX_FINDINGS)));
  }

  private static void collect(
      List<ServiceProblem> all,
      String keyword,
      Impact impact,
      ServiceName service,
      List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      String text = text(keyword, lines.get(i));
      if (text != null && !text.isEmpty()) {
        String advice = i + 1 < lines.size() ? text(ADVICE, lines.get(i + 1)) : null;
        all.add(
            new ServiceProblem(
                impact,
                service + ": " + text,
                advice == null || advice.isEmpty() ? DEFAULT_ADVICE : advice));
      }
    }
  }
}
