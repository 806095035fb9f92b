package dev.koi.cli.definition;

import dev.koi.wire.api.Response;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Prints a daemon's answer. */
@FunctionalInterface
public interface Renderer {

  /** For an answer that is only a message. */
  Renderer MESSAGE = (response, output) -> output.message(response);

  /** Returns the exit code. */
  int print(Response response, Output output);

  /**
   * Prints one view of the answer as JSON or as text. An answer without it is printed as a message.
   */
  static <V> Renderer of(
      Function<Response, @Nullable V> select,
      Function<V, String> json,
      BiFunction<V, Output, String> text) {
    return (response, output) -> {
      V view = select.apply(response);
      if (view == null) {
        return output.message(response);
      }
      output.print(output.isJson() ? json.apply(view) + "\n" : text.apply(view, output));
      return response.code();
    };
  }
}
