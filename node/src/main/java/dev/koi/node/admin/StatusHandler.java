package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.base.ReadFaults;
import dev.koi.node.status.FailureList;
import dev.koi.node.status.Reply;
import dev.koi.node.status.StatusBuilder;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Set;

/** Answers the questions about the present state of the cluster and its groups. */
public final class StatusHandler implements RequestHandler {

  private final StatusBuilder status;
  private final FailureList failures;
  private final ReadFaults faults;

  public StatusHandler(StatusBuilder status, FailureList failures, ReadFaults faults) {
    this.faults = faults;
    this.status = status;
    this.failures = failures;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.STATUS, Command.FAILURES, Command.GROUP_LIST, Command.GROUP_SHOW);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    reply.with(withoutLeader(request, now));
  }

  @Override
  public Response withoutLeader(Request request, Moment now) {
    return switch (request.command()) {
      case STATUS -> status.status(request, now);
      case FAILURES -> failures.response(request.group());
      case GROUP_LIST, GROUP_SHOW -> status.groups(request, now);
      default ->
          throw new IllegalArgumentException("no question about the state: " + request.command());
    };
  }

  @Override
  public String complete(Request request, String answer, Moment now) {
    return request.command() == Command.STATUS ? status.completed(answer, now) : answer;
  }

  @Override
  public void step(Moment now) {
    faults.run("following the phases for status", () -> status.step(now), _ -> {});
  }
}
