package dev.koi.node.http;

import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;

/** What a call is answered with. */
sealed interface HttpAnswer {

  String JSON = "application/json";

  /**
   * An answer whose body is complete. The bytes are shared between connections and never changed.
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Whole(int status, String type, byte[] body, Map<String, String> headers)
      implements HttpAnswer {

    Whole with(String header, String value) {
      return new Whole(status, type, body, Map.of(header, value));
    }
  }

  /**
   * Server-sent events.
   *
   * @param subscribe begins to write, and returns what is run when the connection has closed
   */
  record Stream(Function<Sink, Runnable> subscribe) implements HttpAnswer {}

  /** The client of a stream. One that does not keep up is disconnected. */
  interface Sink {

    void send(byte[] bytes);

    void close();
  }

  static Whole json(int status, byte[] body) {
    return new Whole(status, JSON, body, Map.of());
  }

  static Whole text(int status, String line) {
    byte[] body = (line + "\n").getBytes(StandardCharsets.UTF_8);
    return new Whole(status, "text/plain; charset=utf-8", body, Map.of());
  }

  /** In the form in which the daemon refuses. */
  static Whole refused(int status, Refusal refusal, String message) {
    return json(
        status, ApiJson.write(Response.refused(refusal, message)).getBytes(StandardCharsets.UTF_8));
  }
}
