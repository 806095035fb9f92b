package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.status.EventList;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Set;

/** Answers {@code koi events}. */
public final class EventsHandler implements RequestHandler {

  private final EventList events;

  public EventsHandler(EventList events) {
    this.events = events;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.EVENTS);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    events.ask(request, now, reply);
  }

  @Override
  public boolean keepsDeadline() {
    return false;
  }

  @Override
  public Response withoutLeader(Request request, Moment now) {
    return events.response(request, now);
  }

  @Override
  public void step(Moment now) {
    events.step(now);
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    return events.nextWake(now, atLatest);
  }
}
