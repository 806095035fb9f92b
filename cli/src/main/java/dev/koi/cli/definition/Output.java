package dev.koi.cli.definition;

import dev.koi.cli.render.Look;
import dev.koi.cli.render.Words;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Response;
import java.time.Instant;

/** Where and how the answer to a command line is printed. */
public record Output(Invocation line, World world) {

  public boolean isJson() {
    return line.options().format == Options.Format.JSON;
  }

  public Look look() {
    Options options = line.options();
    boolean colour = options.colour == null ? world.likesColour() : options.colour;
    return new Look(Instant.now(), world.width(), colour, options.format == Options.Format.WIDE);
  }

  /** For text that programs read too: only a terminal cuts its lines. */
  public Look uncutLook() {
    return world.terminal() ? look() : look().unlimited();
  }

  public void print(String text) {
    world.out().print(text);
  }

  /** Prints the answer's message, or all of it as JSON. Returns the exit code. */
  public int message(Response response) {
    String message = response.message();
    String text = Words.lines(message == null ? "exit code " + response.code() : message);
    if (isJson()) {
      world.out().println(ApiJson.write(response));
    } else if (response.code() == ExitCode.DONE) {
      world.out().println(text);
    } else {
      world.err().println("koi " + line.definition().name() + ": " + text);
    }
    return response.code();
  }
}
