package dev.koi.cli.command;

import dev.koi.cli.change.ChangeReport;
import dev.koi.cli.change.DefinitionChange;
import dev.koi.cli.change.DefinitionClient;
import dev.koi.cli.change.RolloutFlags;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.definition.World;
import dev.koi.cli.request.Consent;
import dev.koi.cli.request.GroupLookup;
import dev.koi.cli.request.Refused;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.Operation;
import dev.koi.services.definition.DefinitionEdits;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/**
 * {@code koi service hand-back}. A service of the definition first becomes a local one, which
 * touches nothing that runs. So the command can be repeated wherever it was interrupted.
 */
@CommandLine.Command(name = "hand-back")
final class HandBackCommand implements Callable<Integer>, Documented {
  private static final String COMMAND = "service hand-back";

  private final Options options;
  private final World world;

  @Parameters(
      paramLabel = "SERVICE",
      description = "A service of the cluster's definition, or a local one.")
  private String name = "";

  HandBackCommand(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  @Override
  public Integer call() {
    ChangeReport report = new ChangeReport(COMMAND, options, world);
    try {
      if (options.noWait) {
        throw new Refused(
            Refusal.MALFORMED, "takes no --no-wait: it ends with what is left to you");
      }
      return run(new DefinitionClient(world, options), report);
    } catch (Refused e) {
      return report.refused(e);
    } catch (IllegalArgumentException e) {
      return report.refused(Refused.because(String.valueOf(e.getMessage())));
    }
  }

  private int run(DefinitionClient client, ChangeReport report) throws Refused {
    ChangeAnswer plan = preview(client, report);
    if (plan.state() == ChangeAnswer.State.REFUSED) {
      return report.refused(
          plan.errors().stream()
              .map(note ->
                  (note.nodes().isEmpty() ? "" : "on " + String.join(", ", note.nodes()) + ": ")
                      + note.text())
              .toList());
    }
    if (plan.state() == ChangeAnswer.State.UNCHANGED) {
      return report.end(
          ExitCode.DONE,
          "unchanged",
          false,
          reports(plan) + name + " was handed back earlier.",
          List.of());
    }
    report.plan(plan);
    if (options.has(RolloutFlags.DRY_RUN)) {
      return report.end(
          ExitCode.DONE, "planned", true, reports(plan) + "Nothing is changed.", List.of());
    }
    if (!options.yes) {
      report.say(reports(plan));
    }
    Response refusal = Consent.refusal("hand " + name + " back?", options, world);
    if (refusal != null) {
      throw new Refused(refusal);
    }
    options.yes = true;
    GroupLookup.resolveOption(world, options);
    DefinitionEdits defined =
        new DefinitionEdits(client.open(client.log().currentRevision()), options.group, name);
    int code =
        defined.exists() ? step(change -> change.release(defined.group(), name)) : ExitCode.DONE;
    if (code == ExitCode.DONE) {
      code = step(change -> change.operate(operation()));
    }
    if (code != ExitCode.DONE) {
      report.say("Run the command again: it continues, and says what each node has done.");
      return code;
    }
    DefinitionView.Rollout rollout = client.history().rollout();
    report.progress(rollout == null ? List.of() : rollout.steps());
    String end =
        name
            + " is handed back."
            + (defined.exists() ? " Remove it from the file that you give to `koi apply`." : "");
    return report.end(
        ExitCode.DONE, "done", true, reports(preview(client, report)) + end, List.of());
  }

  /** Runs one roll-out, whose own output is shown only if it fails. */
  private int step(DefinitionChange.Work work) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int code =
        DefinitionChange.run(
            COMMAND,
            options,
            world.into(new PrintStream(output, true, StandardCharsets.UTF_8)),
            work);
    if (code != ExitCode.DONE) {
      PrintStream to = options.format == Options.Format.JSON ? world.out() : world.err();
      output
          .toString(StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("warning: "))
          .forEach(to::println);
    }
    return code;
  }

  private Operation operation() {
    return Operation.of(
        Operation.Verb.HAND_BACK,
        new ServiceName(name),
        options.group == null ? null : new GroupName(options.group),
        null);
  }

  private ChangeAnswer preview(DefinitionClient client, ChangeReport report) throws Refused {
    long id = ThreadLocalRandom.current().nextLong(1, 1L << 53);
    ChangeRequest request =
        new ChangeRequest(
            ChangeRequest.Intent.PREVIEW,
            id,
            0,
            -1,
            "",
            0,
            0,
            null,
            "",
            operation(),
            RolloutFlags.of(options),
            "");
    ChangeAnswer answer = client.change(request, Bundle.EMPTY, report::checking);
    report.revision(answer.revision());
    return answer;
  }

  private static String reports(ChangeAnswer answer) {
    return answer.warnings().stream()
        .map(note -> "On " + String.join(", ", note.nodes()) + ":\n" + note.text().strip() + "\n\n")
        .sorted()
        .collect(Collectors.joining());
  }

  @Override
  public boolean asksQuestions() {
    return true;
  }

  @Override
  public boolean asksDaemon() {
    return true;
  }

  @Override
  public List<OptionDefinition> sharedOptions() {
    return List.of(
        RolloutFlags.DRY_RUN.describedAs("Print what each node would do, and change nothing."),
        SharedOptions.REASON,
        SharedOptions.GROUP.describedAs("Its group, if several have a service of that name."));
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.FILES,
        "Takes a service out of koi, and lets the system run it. It is stopped on all nodes, and"
            + " started with its settings on the master; a database is writable only there. It asks"
            + " first, and then says what each node did and what is left to you.",
        "koi service hand-back postgresql --dry-run",
        "koi service hand-back postgresql");
  }
}
