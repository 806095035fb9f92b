package dev.koi.cli.request;

import dev.koi.cli.definition.World;
import dev.koi.cli.render.Words;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import org.jspecify.annotations.Nullable;

/** For what goes on until Ctrl-C: an answer that fails is told once, and asked for again. */
public final class Trying {

  private final World world;
  private final String verb;
  private @Nullable String complaint;

  public Trying(World world, String verb) {
    this.world = world;
    this.verb = verb;
  }

  /** An answer came. */
  public void succeeded() {
    complaint = null;
  }

  /** None came: says so, unless it has been said. */
  public void failed(Response wrong) {
    String text = Words.lines(String.valueOf(wrong.message()));
    if (!text.equals(complaint)) {
      complaint = text;
      world.err().println("koi " + verb + ": " + text + "\ntrying again until Ctrl-C");
      world.err().flush();
    }
  }

  /** Whether waiting may mend it. */
  public static boolean mayHelp(Response wrong) {
    Refusal refusal = wrong.refusal();
    if (refusal == null) {
      return false;
    }
    return switch (refusal) {
      case UNREACHABLE, NO_LEADER, NO_QUORUM, NOT_IN_TIME, OVERLOADED, STOPPING -> true;
      case MALFORMED, NOT_ALLOWED, UNKNOWN_NODE, UNKNOWN_GROUP, NOT_ELIGIBLE, MAINTENANCE,
          SUPERSEDED, FAILED, NO_STORE, NOT_WRITABLE, KEY_OR_FOLDER, TOO_LONG, ALREADY,
          CONDITION_FALSE, NOTHING_TO_TEST, NO_FOLDER, NO_KEY ->
          false;
    };
  }
}
