package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.port.Examiner;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.AlertTestView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Answers {@code koi alert test} for this node. Requests that come during a test share it. */
public final class AlertTestHandler implements RequestHandler {

  private static final Duration POLL = Duration.ofMillis(100);

  private final Self self;
  private final Examiner examiner;
  private final List<Reply> waiting = new ArrayList<>();
  private @Nullable Future<AlertTestView> running;

  public AlertTestHandler(Self self, Examiner examiner) {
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
    if (running == null) {
      running = examiner.testAlerts(self.configuration(), self.settings().name());
    }
    waiting.add(reply);
  }

  @Override
  public boolean keepsDeadline() {
    return false;
  }

  @Override
  public void step(Moment now) {
    if (running != null && running.isDone()) {
      answer(
          running.state() == Future.State.SUCCESS
              ? Response.done(DefinitionJson.pack(AlertTestView.class, running.resultNow()))
              : Response.refused(Refusal.FAILED, "the test failed: " + running.exceptionNow()));
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    return running == null ? atLatest : atLatest.min(now.plus(POLL));
  }

  @Override
  public void close() {
    answer(Outcomes.stopping());
  }

  private void answer(Response response) {
    waiting.forEach(reply -> reply.with(response));
    waiting.clear();
    running = null;
  }
}
