package dev.koi.node.runner;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a report within what one message can carry (64 KiB), however many services a node has: first
 * what those that are well said last is left out, then what the others said is cut, then services are
 * left out, those that are well before those that failed and ranking checks; the last that is told
 * says how many.
 */
final class Brevity {

  /** For services; the rest of a report is a few kilobytes at most. */
  static final int BUDGET_BYTES = 48 * 1024;

  /** State, action, flags and lengths, generously. */
  private static final int EACH = 24;

  private static final int RANKING_BYTES = 16;

  private static final int SHORTEST = 40;

  /** What says how many were left out. */
  private static final int NOTE_BYTES = 64;

  /** With the longest texts and their commands, they take 10 KB. */
  private static final int MAX_PROBLEMS = 8;

  private static final int MAX_TEXT_BYTES = 450;
  private static final int MAX_ADVICE_BYTES = 300;

  private Brevity() {}

  /** The most serious problems, and how many more there are. */
  static List<ServiceProblem> ofProblems(List<ServiceProblem> scripts, List<ServiceProblem> folder) {
    if (scripts.isEmpty() && folder.isEmpty()) {
      return List.of();
    }
    List<ServiceProblem> all = new ArrayList<>(scripts);
    all.addAll(folder);
    all.sort(
        Comparator.comparing(ServiceProblem::impact).thenComparing(p -> p.finding().severity()).reversed());
    List<ServiceProblem> kept = new ArrayList<>();
    List<ServiceProblem> shown = all.subList(0, Math.min(all.size(), MAX_PROBLEMS));
    for (ServiceProblem p : shown) {
      String text = truncate(p.text(), MAX_TEXT_BYTES);
      Finding brief = p.finding().reworded(text, truncate(p.advice(), MAX_ADVICE_BYTES));
      kept.add(new ServiceProblem(p.impact(), brief, null, shown.stream().anyMatch(p::repeats)));
    }
    if (all.size() > MAX_PROBLEMS) {
      String text = (all.size() - MAX_PROBLEMS) + " more problems with services are not shown";
      Finding omitted = ProblemKind.PROBLEMS_OMITTED.of(text, "see the log there");
      kept.add(new ServiceProblem(all.get(MAX_PROBLEMS).impact(), omitted));
    }
    return kept;
  }

  private static String truncate(String text, int maxBytes) {
    if (bytes(text) <= maxBytes) {
      return text;
    }
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    int end = maxBytes;
    while ((encoded[end] & 0xC0) == 0x80) {
      end--; // not within a character
    }
    return new String(encoded, 0, end, StandardCharsets.UTF_8) + "…";
  }

  static List<ServiceReport> of(List<ServiceReport> services) {
    if (fits(services)) {
      return services;
    }
    List<ServiceReport> quiet =
        services.stream().map(s -> s.failed() ? s : with(s, null)).toList();
    if (fits(quiet)) {
      return quiet;
    }
    List<ServiceReport> brief = quiet.stream().map(s -> with(s, cut(s.message()))).toList();
    return fits(brief) ? brief : first(brief);
  }

  private static List<ServiceReport> first(List<ServiceReport> services) {
    List<ServiceReport> kept = new ArrayList<>();
    int left = BUDGET_BYTES - NOTE_BYTES;
    for (boolean failed : new boolean[] {true, false}) {
      for (ServiceReport service : services) {
        int bytes = bytes(service);
        if ((service.failed() || service.ranking() != null) == failed && bytes <= left) {
          left -= bytes;
          kept.add(service);
        }
      }
    }
    kept.sort(Comparator.comparing(ServiceReport::name));
    int missing = services.size() - kept.size();
    kept.add(with(kept.removeLast(), missing + " more services do not fit into the report"));
    return kept;
  }

  private static boolean fits(List<ServiceReport> services) {
    return services.stream().mapToInt(Brevity::bytes).sum() <= BUDGET_BYTES;
  }

  private static int bytes(ServiceReport service) {
    int ranking = service.ranking() == null ? 0 : RANKING_BYTES;
    return EACH + ranking + bytes(service.name().text()) + bytes(service.message());
  }

  private static int bytes(@Nullable String text) {
    return text == null ? 0 : text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static @Nullable String cut(@Nullable String message) {
    return message == null || message.length() <= SHORTEST
        ? message
        : message.substring(0, SHORTEST - 1) + "…";
  }

  private static ServiceReport with(ServiceReport s, @Nullable String message) {
    return new ServiceReport(
        s.name(), s.state(), s.action(), s.failed(), message, s.ranking(), s.unconfirmed());
  }
}
