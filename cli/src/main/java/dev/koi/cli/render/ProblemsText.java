package dev.koi.cli.render;

import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The PROBLEMS block that ends several commands' output. */
final class ProblemsText {

  private static final String NEXT = "  next: ";

  private ProblemsText() {}

  /** Appends nothing if there is no problem. */
  static void appendTo(StringBuilder out, List<StatusView.Problem> problems, Look look) {
    if (problems.isEmpty()) {
      return;
    }
    out.append('\n').append(Ink.HEADER.paint("PROBLEMS", look)).append('\n');
    for (StatusView.Problem problem : problems) {
      String node = problem.node();
      String text =
          Words.oneLine((node == null ? "" : node + ": ") + problem.text() + age(problem, look));
      out.append(look.wide() ? text : Words.fold(text, look.width(), 2)).append('\n');
      String next = problem.next();
      if (next != null) {
        String line = Words.oneLine(next);
        String whole = look.wide() ? line : Words.foldBehind(NEXT.length(), line, look.width());
        out.append(NEXT).append(whole).append('\n');
      }
    }
  }

  /** A problem that is only a sentence. */
  static StatusView.Problem of(String sentence) {
    return new StatusView.Problem(sentence, null, null, null);
  }

  private static String age(StatusView.Problem problem, Look look) {
    Instant since = problem.since();
    return since == null
        ? ""
        : " (for " + Ages.text(Duration.between(since, look.now()).toMillis()) + ")";
  }
}
