package dev.koi.cli.change;

import dev.koi.cli.definition.Options;
import dev.koi.cli.render.DefinitionText;
import dev.koi.cli.request.Refused;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutStep;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Shows a roll-out until it ends. The leader does the work, so it goes on without this command. */
final class RolloutFollower {
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(15);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);

  /** A shorter wait for a master is no reason to suggest an order that may lose data. */
  private static final Duration BRIEF_WAIT = Duration.ofSeconds(3);

  private static final Duration REPEAT = Duration.ofSeconds(12);

  private final DefinitionClient client;
  private final ChangeReport report;
  private final Options options;

  RolloutFollower(DefinitionClient client, ChangeReport report, Options options) {
    this.client = client;
    this.report = report;
    this.options = options;
  }

  /**
   * Returns the exit code.
   *
   * @param cancelled the user wants it taken back, so that is no failure
   */
  int follow(long id, boolean cancelled) {
    if (options.noWait) {
      return report.end(
          ExitCode.DONE,
          Rollout.Phase.RUNNING.word(),
          true,
          "It has begun; `koi config history` shows how far it is.",
          List.of());
    }
    client.bePatient();
    String goesOn =
        "The work goes on without this command; `koi config history` shows it"
            + (cancelled ? "." : ", and `koi cancel` stops it.");
    try (var _ = report.onInterrupt(goesOn)) {
      return untilItEnds(id, cancelled);
    } catch (Refused e) {
      String text = e.text() + "\n" + goesOn;
      return report.end(e.refusal().code(), Rollout.Phase.RUNNING.word(), true, text, List.of());
    }
  }

  private int untilItEnds(long id, boolean cancelled) throws Refused {
    long began = System.nanoTime();
    boolean back = false;
    String waiting = null;
    long waitingSince = began;
    while (true) {
      DefinitionView view = client.history();
      DefinitionView.Rollout rollout = view.rollout();
      if (rollout == null || rollout.id() != id) {
        throw Refused.because("another change has begun since");
      }
      report.revision(view.revision());
      Rollout.Phase phase = phase(rollout);
      if (!back && (phase == Rollout.Phase.TAKING_BACK || phase == Rollout.Phase.TAKEN_BACK)) {
        back = true;
        if (rollout.kind().equals(Operation.Verb.DRILL.word())) {
          report.say("The drill ends: " + rollout.failure());
        } else {
          report.takingBack(String.valueOf(rollout.failure()));
        }
      }
      report.progress(rollout.steps());
      if (phase != Rollout.Phase.RUNNING && phase != Rollout.Phase.TAKING_BACK) {
        return end(view, rollout, phase, cancelled);
      }
      // A wait whose numbers change is still the same one.
      String text = rollout.waiting();
      String kind = text == null ? null : text.replaceAll("(?<= )\\d+", "#");
      if (text == null || !Objects.equals(kind, waiting)) {
        waiting = kind;
        waitingSince = System.nanoTime();
      } else if (System.nanoTime() - waitingSince > BRIEF_WAIT.toNanos()) {
        report.waiting(text);
        waitingSince = System.nanoTime() + REPEAT.toNanos();
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - began);
      if (options.timeout != null && waited.compareTo(options.timeout) > 0) {
        throw new Refused(Refusal.NOT_IN_TIME, "it has not ended in time");
      }
      long pause =
          Math.clamp(waited.toMillis() / 10, SHORTEST_PAUSE.toMillis(), LONGEST_PAUSE.toMillis());
      DefinitionClient.pause(Duration.ofMillis(pause));
    }
  }

  private static Rollout.Phase phase(DefinitionView.Rollout rollout) throws Refused {
    return Stream.of(Rollout.Phase.values())
        .filter(phase -> phase.word().equals(rollout.state()))
        .findFirst()
        .orElseThrow(() -> Refused.because("this koi does not know the state " + rollout.state()));
  }

  private int end(
      DefinitionView view, DefinitionView.Rollout rollout, Rollout.Phase phase, boolean cancelled) {
    view.behind().forEach(node -> report.warn(node.node() + ": " + node.why()));
    for (DefinitionView.Step step : rollout.steps()) {
      if (step.state().equals(RolloutStep.State.DONE.word()) && step.progress() != null) {
        report.warn(step.node() + ": " + step.progress());
      }
    }
    if (cancelled && phase == Rollout.Phase.DONE) {
      report.warn("it had ended before it could be cancelled");
    }
    if (phase == Rollout.Phase.DONE
        && rollout.kind().equals("apply")
        && options.format != Options.Format.JSON) {
      client.pendingRestarts().forEach(report::note);
    }
    boolean good = phase == Rollout.Phase.DONE || cancelled;
    boolean changed = phase != Rollout.Phase.TAKEN_BACK || cancelled;
    return report.end(
        good ? ExitCode.DONE : ExitCode.FAILED,
        phase.word(),
        changed,
        DefinitionText.outcome(rollout, view.revision())
            + (good ? "" : report.lastOutput(rollout, options)),
        List.of());
  }
}
