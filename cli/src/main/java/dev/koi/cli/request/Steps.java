package dev.koi.cli.request;

import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** For commands that make several requests to the daemon, and say how far they are. */
public final class Steps {

  private final Options options;
  private final World world;

  public Steps(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  /** A request that was refused, or a step that cannot be done. */
  public static final class Failed extends Exception {
    private static final long serialVersionUID = 1L;

    private final Refusal refusal;

    public Failed(@Nullable Refusal refusal, String text) {
      super(text);
      this.refusal = refusal == null ? Refusal.FAILED : refusal;
    }

    public int report(Reply reply) {
      return reply.refused(refusal, String.valueOf(getMessage()));
    }

    /** The same with text before and behind it. */
    public Failed within(String before, String behind) {
      return new Failed(refusal, before + getMessage() + behind);
    }
  }

  /** Requests are not traced with {@code -d}: some carry keys. */
  public Response ask(Request request) {
    Options quiet = new Options();
    quiet.files.addAll(options.files);
    PrintStream nowhere =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    return new RequestSender(world.into(nowhere), quiet).answer(request);
  }

  /** The message of an answer that is no refusal. */
  public String order(Request request) throws Failed {
    return message(ask(request));
  }

  public static String message(Response response) throws Failed {
    String message = Objects.requireNonNullElse(response.message(), "");
    if (response.code() != ExitCode.DONE) {
      throw new Failed(response.refusal(), message);
    }
    return message;
  }

  /** Progress is for people: it goes to standard error, and there is none with {@code -o json}. */
  public void progress(String line) {
    if (options.format != Options.Format.JSON) {
      world.err().println(line);
      world.err().flush();
    }
  }

  public static void pause(Duration time) throws Failed {
    try {
      Thread.sleep(time);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failed(Refusal.FAILED, "interrupted");
    }
  }
}
