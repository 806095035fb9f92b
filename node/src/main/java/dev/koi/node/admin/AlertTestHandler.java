package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.Self;
import dev.koi.node.port.Examiner;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Answers {@code koi alert test} for this node. Requests that come during a test share it. */
public final class AlertTestHandler implements RequestHandler {

  private final Self self;
  private final Examiner examiner;
  private final List<Reply> waiting = new ArrayList<>();
  private final Jobs jobs;

  public AlertTestHandler(Self self, Examiner examiner, Jobs jobs) {
    this.jobs = jobs;
    this.self = self;
    this.examiner = examiner;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.ALERT_TEST);
  }

  @Override
  public boolean onlyReads(Command command) {
    return true;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    if (waiting.isEmpty()) {
      jobs.<Response>run(
          job -> examiner.testAlerts(job, self.configuration(), self.settings().name()),
          (response, at) -> answer(response));
    }
    waiting.add(reply);
  }

  @Override
  public boolean keepsDeadline() {
    return false;
  }

  @Override
  public void close() {
    answer(Outcomes.stopping());
  }

  private void answer(Response response) {
    waiting.forEach(reply -> reply.with(response));
    waiting.clear();
  }
}
