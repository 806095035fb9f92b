package dev.koi.core.runner;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemDescription;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.problem.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The lines of a script's output that are meant for koi. Each begins with a keyword. */
public final class ScriptLines {

  /** Each changed text restarts the time-out of a script that may recover or copy data. */
  public static final String PROGRESS = "KOI_PROGRESS";

  /** How many problems and notices of one status count. */
  public static final int MAX_FINDINGS = 8;

  /** A database's status has found the server in the group's process trees (SAFETY S1). */
  static final String FREEZABLE = "KOI_FREEZABLE";

  /** A database's status knows of no archiver or backup that may write elsewhere (SAFETY S3). */
  static final String LOCAL_WRITES = "KOI_LOCAL_WRITES";

  /** See {@link CheckEvidence}. */
  public static final String SERVER = "KOI_SERVER";

  /** Names the files in the folder tls that the server has loaded. */
  static final String CERTIFICATE = "KOI_CERTIFICATE";

  private static final String PROBLEM = "KOI_PROBLEM";
  private static final String NOTICE = "KOI_NOTICE";
  private static final String REPAIRED = "KOI_REPAIRED";
  private static final String ADVICE = "KOI_ADVICE";
  private static final String RECHECK = "KOI_RECHECK";
  private static final String DEFAULT_ADVICE = "see the service's log there";

  /** A code needs an underscore, so that the "[ERROR]" of an existing script stays text. */
  private static final Pattern TAG =
      Pattern.compile("\\[(?=[A-Z0-9]+_)([A-Z][A-Z0-9_]{2,47})( critical)?]\\s*");

  private ScriptLines() {}

  /** Whether it states a problem, a notice, the advice for one, a repair, a fact or a request. */
  public static boolean isFinding(String line) {
    return text(PROBLEM, line) != null
        || text(NOTICE, line) != null
        || text(ADVICE, line) != null
        || text(REPAIRED, line) != null
        || text(TimerStamps.KEYWORD, line) != null
        || text(Lack.KEYWORD, line) != null
        || text(CERTIFICATE, line) != null
        || text(SERVER, line) != null
        || line.equals(RECHECK)
        || line.equals(FREEZABLE)
        || line.equals(LOCAL_WRITES)
        || FactLines.isFact(line);
  }

  /** Whether a promote wants its service's status to run at once. */
  static boolean asksForCheck(List<String> lines) {
    return lines.contains(RECHECK);
  }

  /** Returns what a script says that it has restored. */
  static List<String> repairs(List<String> lines) {
    return FactLines.all(REPAIRED, lines);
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
    collect(all, PROBLEM, ProblemKind.SCRIPT_PROBLEM, service, lines);
    all.sort(Comparator.comparing(each -> each.finding().severity() != Severity.CRITICAL));
    String pending = FactLines.last(FactLines.RESTART_PENDING, lines);
    if (pending != null) {
      all.add(
          ServiceProblem.of(
              ProblemKind.SERVICE_RESTART_PENDING
                  .of(
                      service + ": restart pending: " + pending,
                      "run `koi restart " + service + "`")
                  .ofService(service)));
    }
    collect(all, NOTICE, ProblemKind.SCRIPT_NOTICE, service, lines);
    return List.copyOf(all.subList(0, Math.min(all.size(), MAX_FINDINGS)));
  }

  private static void collect(
      List<ServiceProblem> all,
      String keyword,
      ProblemKind general,
      ServiceName service,
      List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      String text = text(keyword, lines.get(i));
      if (text != null && !text.isEmpty()) {
        String advice = i + 1 < lines.size() ? text(ADVICE, lines.get(i + 1)) : null;
        all.add(
            problem(
                general.description(),
                service,
                text,
                advice == null || advice.isEmpty() ? DEFAULT_ADVICE : advice));
      }
    }
  }

  private static ServiceProblem problem(
      ProblemDescription general, ServiceName service, String line, String advice) {
    Matcher tag = TAG.matcher(line);
    boolean tagged = tag.lookingAt();
    boolean critical = tagged && tag.group(2) != null && general.severity() != Severity.NOTICE;
    String words = tagged && tag.end() < line.length() ? line.substring(tag.end()) : line;
    // The daemon acts on its own codes, so a script cannot claim one.
    String code = tagged && !ProblemKind.has(tag.group(1)) ? tag.group(1) : general.code();
    Finding finding =
        Finding.of(
            code,
            critical ? Severity.CRITICAL : general.severity(),
            service + ": " + words,
            advice);
    return ServiceProblem.of(finding.ofService(service)).from(words);
  }
}
