package dev.koi.cli.request;

import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.Map;

/** How commands that need no daemon say how they ended: a text, or with -o json a {@link Response}. */
public record Reply(String command, Options options, World world) {

  /** Prints what was done and returns the exit code. */
  public int done(String text) {
    boolean json = options.format == Options.Format.JSON;
    world.out().println(json ? ApiJson.write(Response.done(text)) : text);
    return ExitCode.DONE;
  }

  /** The same with further fields in the JSON. */
  public int done(String text, Map<String, ?> fields) {
    boolean json = options.format == Options.Format.JSON;
    world.out().println(json ? JsonObjects.extend(Response.done(text), fields) : text);
    return ExitCode.DONE;
  }

  /** Prints what went wrong and returns the exit code. */
  public int failed(String text) {
    return refused(Refusal.FAILED, text);
  }

  /** The same with the exit code of this refusal. */
  public int refused(Refusal refusal, String text) {
    if (options.format == Options.Format.JSON) {
      world.out().println(ApiJson.write(Response.refused(refusal, text)));
    } else {
      world.err().println(command + ": " + text);
    }
    return refusal.code();
  }
}
