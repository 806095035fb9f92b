package dev.koi.node.admin;

import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** {@code koi package init}, on the node that was asked: that is where the control script is. */
public final class PackageInitHandler implements RequestHandler {

  private record Waiting(GroupName name, Declaration declaration, Moment deadline, Reply reply) {}

  private final GroupDeclarer declarer;
  private final List<Waiting> waiting = new ArrayList<>();

  public PackageInitHandler(GroupDeclarer declarer) {
    this.declarer = declarer;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.PACKAGE_INIT);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    String text = Objects.requireNonNull(request.group());
    if (!GroupName.isLegal(text)) {
      String rule =
          "The name of a package has 1 to 64 letters, digits, '-' or '_', unlike '" + text + "'.";
      reply.with(Response.refused(Refusal.FAILED, rule));
      return;
    }
    GroupName name = new GroupName(text);
    waiting.add(new Waiting(name, declarer.initPackage(name, now), deadline, reply));
  }

  @Override
  public void step(Moment now) {
    for (Waiting one : List.copyOf(waiting)) {
      Declaration.Outcome outcome = one.declaration().outcome();
      if (outcome != null || !now.isBefore(one.deadline())) {
        waiting.remove(one);
        one.reply().with(outcome == null ? late(one.name()) : response(one.name(), outcome));
      }
    }
  }

  private static Response late(GroupName name) {
    return Response.refused(
        Refusal.NOT_IN_TIME,
        "Package "
            + name
            + " was not declared in time, and may be yet; `koi package status` shows it.");
  }

  private static Response response(GroupName name, Declaration.Outcome outcome) {
    String lines = String.join("\n", outcome.lines());
    Refusal refusal = outcome.refusal();
    if (refusal != null) {
      return Response.refused(refusal, lines);
    }
    return Response.done(
        lines.isEmpty() ? "package " + name + " is declared already, with these settings" : lines);
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = atLatest;
    for (Waiting one : waiting) {
      next = next.min(one.deadline());
    }
    return next;
  }

  @Override
  public void close() {
    waiting.forEach(one -> one.reply().with(PackageOrders.stopping()));
    waiting.clear();
  }
}
