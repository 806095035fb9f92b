package dev.koi.cli.request;

import dev.koi.cli.render.LogsText;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.FailuresView;
import dev.koi.wire.api.LogQuery;
import dev.koi.wire.api.LogsView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Quotes the last lines of failed units and containers. They are fetched with the caller's rights,
 * and so are in no report, event or alert.
 */
public record FailureOutput(RequestSender sender) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int LINES = 8;
  private static final int MAX_QUOTES = 3;

  /** What to print below a status; empty if nothing has failed, or the caller may not read logs. */
  public String ofProblems(StatusView status) {
    StringBuilder text = new StringBuilder();
    status.problems().stream()
        .filter(each ->
            each.is(ProblemKind.SERVICE_FAILED) && each.node() != null && !each.groups().isEmpty())
        .limit(MAX_QUOTES)
        .forEach(each ->
            text.append(
                quote(
                    Map.of(
                        String.valueOf(each.node()),
                        new LogQuery(
                            each.groups().getFirst(), each.service(), LINES, 0, 0, true)))));
    return text.isEmpty() ? "" : text + "\n";
  }

  /** What to add to the message of a failed roll-out that began at this time. */
  public String ofRollout(long began, List<String> nodes) {
    FailuresView view = sender.answer(Request.of(Command.FAILURES)).failures();
    FailuresView.Entry first =
        view == null
            ? null
            : view.failures().stream()
                .filter(each -> each.time().toEpochMilli() >= began)
                .min(Comparator.comparing(FailuresView.Entry::time))
                .orElse(null);
    Map<String, LogQuery> queries = new LinkedHashMap<>();
    if (first == null) {
      nodes.forEach(node -> queries.put(node, new LogQuery(null, null, LINES, began, 0, true)));
    } else {
      queries.put(
          first.node(),
          new LogQuery(first.group(), null, LINES, began, first.time().toEpochMilli() + 100, true));
    }
    String place = first == null ? "--all" : "--group " + first.group() + " --node " + first.node();
    return quote(queries)
        + "\nnext: `koi logs "
        + place
        + " --since "
        + Instant.ofEpochSecond(began / 1000)
        + "` shows the services' output";
  }

  private String quote(Map<String, LogQuery> queries) {
    StringBuilder text = new StringBuilder();
    new LogClient(sender)
        .ask(queries, TIMEOUT)
        .forEach((node, answer) -> {
          List<LogsView.Line> lines = LogClient.view(answer).lines();
          text.append(lines.isEmpty() ? "" : "\nLast output on " + node + ":");
          lines.forEach(line ->
              text.append("\n  ").append(LogsText.escaped(line.source() + ": " + line.text())));
        });
    return text.toString();
  }
}
