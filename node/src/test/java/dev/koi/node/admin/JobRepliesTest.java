package dev.koi.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.ReadFaults;
import dev.koi.node.port.Job;
import dev.koi.node.real.RealClock;
import dev.koi.node.real.RealEntropy;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobRepliesTest {

  private static final Moment NOW = Moment.ofMillis(0);

  private final List<String> log = new ArrayList<>();
  private final ReadFaults faults = new ReadFaults((_, text) -> log.add(text), new RealClock());
  private final Jobs jobs = new Jobs(new RealEntropy(), faults);
  private final JobReplies replies = new JobReplies(jobs, 3, "too many");
  private final List<Job<String>> begun = new ArrayList<>();
  private final List<Response> answers = new ArrayList<>();

  private void ask() {
    Reply reply =
        new Reply() {
          @Override
          public void with(Response response) {
            answers.add(response);
          }

          @Override
          public void again() {
            throw new AssertionError("no other node can answer");
          }
        };
    replies.<String>answer(reply, begun::add, Response::done);
  }

  @Test
  void waitsForNoJobAndRefusesOneTooMany() {
    for (int i = 0; i < 4; i++) {
      ask();
    }
    jobs.ended(begun.get(1).ended("lines"), NOW);
    jobs.ended(begun.get(1).ended("again"), NOW);
    ask();

    assertThat(answers)
        .containsExactly(Response.refused(Refusal.OVERLOADED, "too many"), Response.done("lines"));
    assertThat(begun).hasSize(4);
  }

  @Test
  void anExceptionInAJobIsAnsweredLoggedAndReported() {
    ask();
    jobs.ended(begun.getFirst().run(() -> "".substring(1), why -> why), NOW);

    assertThat(answers).singleElement().asString().contains("internal error");
    assertThat(log).singleElement().asString().contains("JobRepliesTest");
    assertThat(faults.findings()).hasSize(1);
  }

  @Test
  void aResultAfterTheEndIsNoSecondAnswer() {
    ask();
    replies.close(Outcomes.stopping());
    jobs.ended(begun.getFirst().ended("lines"), NOW);

    assertThat(answers).containsExactly(Outcomes.stopping());
  }

  @Test
  void aWatchHasResultsUntilItIsCancelled() {
    long ticket = jobs.<String>watch(begun::add, (result, _) -> log.add(result));
    jobs.ended(begun.getFirst().ended("one"), NOW);
    jobs.ended(begun.getFirst().ended("two"), NOW);
    jobs.cancel(ticket);
    jobs.ended(begun.getFirst().ended("three"), NOW);

    assertThat(log).containsExactly("one", "two");
  }

  @Test
  void readingLogsNeedsTheRightToChangeTheDefinition() {
    assertThat(Command.LOGS.access()).isEqualTo(Command.DEFINITION_CHANGE.access());
  }
}
