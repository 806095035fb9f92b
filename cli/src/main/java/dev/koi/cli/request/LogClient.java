package dev.koi.cli.request;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.LogQuery;
import dev.koi.wire.api.LogsView;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Asks nodes for their logs, side by side. */
record LogClient(RequestSender sender) {
  private static final int MAX_AT_ONCE = 16;

  Map<String, Response> ask(Map<String, LogQuery> queries, Duration limit) {
    Map<String, CompletableFuture<Response>> tasks = new LinkedHashMap<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(MAX_AT_ONCE)) {
      queries.forEach((node, query) -> {
        Request request =
            Request.about(Command.LOGS, node)
                .with(DefinitionJson.write(LogQuery.class, query), limit);
        tasks.put(node, CompletableFuture.supplyAsync(() -> sender.answer(request), threads));
      });
    }
    Map<String, Response> answers = new LinkedHashMap<>();
    tasks.forEach((node, task) -> answers.put(node, task.join()));
    return answers;
  }

  /** A refusal becomes a warning. */
  static LogsView view(Response response) {
    try {
      return response.refusal() == null
          ? DefinitionJson.read(LogsView.class, response.message())
          : new LogsView(
              List.of(),
              List.of(
                  response.refusal() == Refusal.NOT_IN_TIME
                      ? "it does not answer"
                      : String.valueOf(response.message())));
    } catch (MalformedResponse e) {
      return new LogsView(List.of(), List.of("its answer cannot be read: " + e.getMessage()));
    }
  }
}
