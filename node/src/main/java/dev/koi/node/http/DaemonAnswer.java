package dev.koi.node.http;

import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.MalformedRequest;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One line from the daemon. It is parsed and translated at most once, however many calls share it.
 */
final class DaemonAnswer {

  private final String line;
  private @Nullable Response response;
  private HttpAnswer.@Nullable Whole view;

  DaemonAnswer(String line) {
    this.line = line;
  }

  String line() {
    return line;
  }

  Response response() {
    if (response == null) {
      try {
        response = ApiJson.response(line);
      } catch (MalformedResponse e) {
        response =
            Response.refused(Refusal.FAILED, "Cannot read the leader's answer: " + e.getMessage());
      }
    }
    return response;
  }

  /** The whole line, as orders and refusals are answered. */
  HttpAnswer.Whole whole() {
    Refusal refusal = response().refusal();
    return HttpAnswer.json(
        refusal == null ? 200 : status(refusal), line.getBytes(StandardCharsets.UTF_8));
  }

  /** The view in it, as {@code koi -o json} prints it; a refusal whole. */
  HttpAnswer.Whole view() {
    if (view == null) {
      view = extractView();
    }
    return view;
  }

  @SuppressWarnings("unchecked") // the keys of JSON objects are texts
  private HttpAnswer.Whole extractView() {
    try {
      Map<String, Object> fields = JsonObjects.read(line);
      for (Object field : fields.values()) {
        if (field instanceof Map<?, ?> found && fields.get("refusal") == null) {
          return HttpAnswer.json(200, JsonObjects.write((Map<String, Object>) found));
        }
      }
      return whole();
    } catch (MalformedRequest e) {
      return HttpAnswer.refused(
          502, Refusal.FAILED, "Cannot read the leader's answer: " + e.getMessage());
    }
  }

  private static int status(Refusal refusal) {
    return switch (refusal) {
      case MALFORMED -> 400;
      case NOT_ALLOWED, NOT_WRITABLE -> 403;
      case UNKNOWN_NODE, UNKNOWN_GROUP, NO_KEY, NO_FOLDER, NOTHING_TO_TEST -> 404;
      case NOT_ELIGIBLE,
          MAINTENANCE,
          SUPERSEDED,
          FAILED,
          NO_STORE,
          KEY_OR_FOLDER,
          ALREADY,
          CONDITION_FALSE ->
          409;
      case TOO_LONG -> 413;
      case OVERLOADED, UNREACHABLE, NO_LEADER, NO_QUORUM, STOPPING -> 503;
      case NOT_IN_TIME -> 504;
    };
  }
}
