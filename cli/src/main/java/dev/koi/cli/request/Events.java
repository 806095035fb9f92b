package dev.koi.cli.request;

import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Output;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.EventsText;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.EventsView;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.ZoneId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code koi events}, once or until Ctrl-C. Who follows asks for what has come since, and is answered when
 * something has; if another node answers than before, it says all, and what was printed is left out.
 */
public final class Events {

  /** Of what was printed: four times what another node can say again. */
  private static final int REMEMBERED = 4 * EventsRequest.MOST;

  private final World world;
  private final Invocation line;
  private final Options options;
  private final Asking asking;
  private final EventsText text;
  private final Trying trying;
  private final LinkedHashSet<String> printed = new LinkedHashSet<>();

  public Events(World world, Invocation line) {
    this.world = world;
    this.line = line;
    this.options = line.options();
    this.asking = new Asking(world, line);
    this.text = new EventsText(new Output(line, world).uncutLook(), ZoneId.systemDefault());
    this.trying = new Trying(world, "events");
  }

  /**
   * Prints what is known, then what comes.
   *
   * @param pause waits before it is tried again; false: it is over
   */
  public int run(BooleanSupplier pause) {
    Response first = ask(null);
    EventsView view = first.events();
    if (view == null) {
      return asking.print(first);
    }
    print(view.events(), !options.follow);
    while (options.follow) {
      Response next = ask(view.mark());
      if (next.events() != null) {
        view = next.events();
        trying.succeeded();
        print(view.events(), false);
      } else if (Trying.mayHelp(next)) {
        trying.failed(next);
        if (!pause.getAsBoolean()) {
          return ExitCode.DONE;
        }
      } else {
        return asking.print(next);
      }
      if (world.out().checkError()) {
        return ExitCode.FAILED; // nobody reads any more
      }
    }
    return ExitCode.DONE;
  }

  private Response ask(@Nullable String after) {
    int last = options.last == null ? EventsRequest.USUAL : options.last;
    long age = options.since == null ? 0 : options.since.toMillis();
    EventsRequest events = new EventsRequest(last, age, after);
    long waits = after == null ? 0 : Request.LONGEST_WATCH.toMillis(); // until there are new ones
    try {
      return asking.sender().answer(Request.ofEvents(line.node(), line.group(), events, waits));
    } catch (IllegalArgumentException e) {
      return Response.refused(Refusal.MALFORMED, String.valueOf(e.getMessage()));
    }
  }

  private void print(List<EventView> events, boolean alone) {
    List<EventView> fresh = events.stream().filter(event -> printed.add(event.id())).toList();
    while (printed.size() > REMEMBERED) {
      printed.removeFirst();
    }
    if (options.format == Options.Format.JSON) {
      fresh.forEach(event -> world.out().println(ApiJson.write(event)));
    } else {
      world.out().print(fresh.isEmpty() && alone ? "no events\n" : text.lines(fresh));
    }
    world.out().flush();
  }
}
