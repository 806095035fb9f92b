package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.status.PackageList;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.util.Set;

/** {@code koi package status} and {@code check}, on the leader. */
public record PackageStatusHandler(PackageList packages) implements RequestHandler {

  @Override
  public Set<Command> commands() {
    return Set.of(Command.PACKAGE_STATUS, Command.PACKAGE_CHECK);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    reply.with(packages.response(request.group(), request.command() == Command.PACKAGE_CHECK, now));
  }
}
