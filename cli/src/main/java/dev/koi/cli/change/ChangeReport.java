package dev.koi.cli.change;

import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.DefinitionText;
import dev.koi.cli.render.Look;
import dev.koi.cli.render.Words;
import dev.koi.cli.request.FailureOutput;
import dev.koi.cli.request.InterruptNotice;
import dev.koi.cli.request.Refused;
import dev.koi.cli.request.RequestSender;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.RolloutStep;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeView;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.ImpactView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Prints a change of the definition as it goes on, or with {@code -o json} all of it at the end.
 */
public final class ChangeReport {
  private final String command;
  private final World world;
  private final boolean json;
  private final Look look;
  private final List<String> warnings = new ArrayList<>();
  private final Set<String> told = new HashSet<>();
  private List<String> difference = List.of();
  private List<DefinitionView.Step> steps = List.of();
  private List<String> interruptions = List.of();
  private List<ImpactView> impacts = List.of();
  private long revision;
  private boolean toldChecking;
  private ChangeView.@Nullable Upgrade upgrade;

  public ChangeReport(String command, Options options, World world) {
    this.command = command;
    this.world = world;
    this.json = options.format == Options.Format.JSON;
    boolean colour = Objects.requireNonNullElse(options.colour, world.likesColour());
    this.look =
        new Look(Instant.now(), world.width(), colour, options.format == Options.Format.WIDE);
  }

  public void revision(long number) {
    revision = number;
  }

  void difference(List<String> lines) {
    difference = lines;
    print(DefinitionText.difference(lines, look));
  }

  void upgrade(ChangeView.Upgrade view) {
    upgrade = view;
  }

  public void checking(List<String> nodes) {
    if (!toldChecking && !nodes.isEmpty()) {
      toldChecking = true;
      say("Waiting for the check on " + String.join(", ", nodes) + ".");
    }
  }

  void warn(String warning) {
    remark("warning: ", warning);
  }

  void note(String text) {
    remark(NodePlan.NOTE, text);
  }

  void waiting(String cause) {
    remark("waiting: ", cause);
  }

  /** JSON has one list for all kinds of remarks. */
  private void remark(String label, String text) {
    if (!warnings.contains(text)) {
      warnings.add(text);
      if (!json) {
        world.err().println(label + Words.oneLine(text));
      }
    }
  }

  public void plan(ChangeAnswer answer) {
    if (!answer.steps().equals(steps) || !answer.interruptions().equals(interruptions)) {
      steps = answer.steps();
      interruptions = answer.interruptions();
      print(DefinitionText.plan(steps, interruptions, look));
    }
    answer.impacts().stream()
        .filter(each -> !each.isCaution() && !impacts.contains(each))
        .forEach(each -> say(NodePlan.NOTE + Words.oneLine(each.text()) + "."));
    impacts = answer.impacts();
  }

  /** Prints a step when it begins, and again only if it reports progress, fails or is skipped. */
  public void progress(List<DefinitionView.Step> now) {
    steps = now.isEmpty() ? steps : now;
    for (DefinitionView.Step step : now) {
      String state = step.state();
      if (state.equals(RolloutStep.State.WAITING.word())) {
        continue;
      }
      boolean amiss =
          state.equals(RolloutStep.State.FAILED.word())
              || state.equals(RolloutStep.State.SKIPPED.word());
      String line = amiss ? DefinitionText.progress(step, look) : DefinitionText.step(step);
      if (told.add(line)) {
        print(line);
        // The end of its progress reports is no news.
        told.add(
            DefinitionText.step(
                new DefinitionView.Step(step.node(), step.group(), step.action(), state)));
      }
    }
  }

  /** The steps that follow go the other way, and may look like earlier ones. */
  void takingBack(String why) {
    told.clear();
    say("Stopped: " + why + "\nRestoring the former revision.");
  }

  InterruptNotice onInterrupt(String text) {
    return new InterruptNotice(world, text);
  }

  public void say(String text) {
    print(Words.lines(text) + "\n");
  }

  private void print(String text) {
    if (!json) {
      world.out().print(text);
      world.out().flush();
    }
  }

  /**
   * What the services of a failed roll-out have printed. JSON, which programs log, has none of it.
   */
  String lastOutput(DefinitionView.Rollout rollout, Options given) {
    List<String> nodes = rollout.steps().stream().map(DefinitionView.Step::node).toList();
    return json
        ? ""
        : new FailureOutput(new RequestSender(world, given))
            .ofRollout(rollout.startedMillis(), nodes);
  }

  /** Prints the outcome, and returns the exit code. */
  public int end(int code, String state, boolean changed, String message, List<String> errors) {
    if (json) {
      List<String> all = new ArrayList<>(errors);
      all.add(message);
      ChangeView view =
          new ChangeView(
              ChangeView.VERSION,
              code,
              changed,
              revision,
              state,
              String.join("\n", all),
              difference,
              steps,
              interruptions,
              errors,
              warnings,
              upgrade,
              impacts);
      world.out().println(DefinitionJson.write(ChangeView.class, view));
    } else if (code == ExitCode.DONE) {
      say(message);
    } else {
      errors.forEach(error -> world.err().println(Words.lines(error)));
      world.err().println("koi " + command + ": " + Words.lines(message));
    }
    return code;
  }

  public int refused(Refused why) {
    return end(why.refusal().code(), "refused", false, why.text(), List.of());
  }

  /** Ends with mistakes in what the user has asked for. */
  public int refused(List<String> errors) {
    return end(ExitCode.FAILED, "refused", false, "nothing is changed", errors);
  }
}
