package dev.koi.cli.command;

import dev.koi.cli.change.DefinitionChange;
import dev.koi.cli.change.RolloutFlags;
import dev.koi.cli.client.Pages;
import dev.koi.cli.definition.Argument;
import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Output;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.DrillsText;
import dev.koi.cli.request.RequestSender;
import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillRecord;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.Operation;
import dev.koi.core.service.DrillFault;
import dev.koi.services.definition.DrillKeys;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.DrillsView;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** {@code koi drill} and its report. */
final class DrillCommands {

  /** A machine may take minutes to boot. */
  private static final Duration READY_AFTER_FENCE = Duration.ofMinutes(15);

  private static final OptionDefinition FAULT =
      new OptionDefinition(
          List.of("--fault"),
          List.of("FAULT"),
          "How each master loses the group: move (default), daemon for a crash of its daemon,"
              + " silence for a lost machine, or fence for the real fence device.",
          (_, value) -> fault(value));

  private static final OptionDefinition ONLY =
      new OptionDefinition(
          List.of("--only"),
          List.of("PART"),
          "Prove only the failover, or only the backup.",
          (_, value) -> scope(value));

  private DrillCommands() {}

  static List<CommandCatalog.Entry> all() {
    return List.of(
        CommandDefinition.of(Command.DEFINITION_CHANGE)
            .named("drill")
            .arguments(Argument.GROUP.optional("A group's name, if there are several."))
            .options(FAULT, ONLY, SharedOptions.NODE.describedAs("Only this standby."))
            .options(RolloutFlags.ofDrill())
            .action(DrillCommands::drill)
            .help(
                Purpose.MASTER,
                "Proves that the failover and the backup work. Each standby becomes master in turn"
                    + " while another node uses the service, and the group returns. Then the latest"
                    + " backup is restored beside production, and checked. It asks first.",
                "koi drill --dry-run",
                "koi drill db --fault silence",
                "koi drill --only backup"),
        CommandDefinition.of(Command.CONFIG_HISTORY)
            .named("drill report")
            .arguments(Argument.GROUP.optional("Only this group."))
            .action(DrillCommands::report)
            .help(
                Purpose.MASTER,
                "Prints the history of drills. It has the last 200 of each group, with who began"
                    + " them and what they have measured.",
                "koi drill report",
                "koi drill report db -o json"));
  }

  private static DrillFault fault(String word) {
    return Stream.of(DrillFault.values())
        .filter(fault -> fault.word().equals(word))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--fault: expected move, daemon, silence or fence, found '" + word + "'"));
  }

  private static Drill.Scope scope(String word) {
    return switch (word) {
      case "failover" -> Drill.Scope.FAILOVER;
      case "backup" -> Drill.Scope.BACKUP;
      default ->
          throw new IllegalArgumentException(
              "--only: expected failover or backup, found '" + word + "'");
    };
  }

  private static int drill(Invocation line, World world) {
    Options options = line.options();
    DrillFault fault =
        options.has(FAULT) ? fault(options.values(FAULT).getLast()) : DrillFault.MOVE;
    Drill.Scope scope = options.has(ONLY) ? scope(options.values(ONLY).getLast()) : Drill.Scope.ALL;
    String group = line.group();
    String node = line.node();
    return DefinitionChange.run(
        "drill",
        options,
        world,
        change -> {
          if (fault == DrillFault.FENCE) {
            change.waitForNodes(READY_AFTER_FENCE);
          }
          return change.operate(
              Operation.ofDrill(
                  group == null ? null : new GroupName(group),
                  node == null ? null : new NodeName(node),
                  Drill.asked(fault, scope, null)));
        });
  }

  private static int report(Invocation line, World world) {
    Output out = new Output(line, world);
    Pages pages =
        new RequestSender(world, line.options())
            .pages(Command.KV_EXPORT, KvRequest.of(DrillKeys.HISTORY.path()));
    List<DrillsView.Entry> drills = new ArrayList<>();
    while (pages.next()) {
      for (KvView.Item item : Pages.items(pages.view())) {
        try {
          drills.add(DrillsView.Entry.of(DefinitionJson.read(DrillRecord.class, item.value())));
        } catch (MalformedResponse e) {
          String text = "the key " + item.key() + " cannot be read: " + e.getMessage();
          return out.message(Response.refused(Refusal.FAILED, text));
        }
      }
    }
    Response wrong = pages.wrong();
    if (wrong != null && wrong.refusal() != Refusal.NO_FOLDER) {
      return out.message(wrong);
    }
    drills.removeIf(drill -> line.group() != null && !drill.group().equals(line.group()));
    if (drills.isEmpty() && line.group() != null && !out.isJson()) {
      out.print("No drill of a group %s is on record.\n".formatted(line.group()));
      return ExitCode.DONE;
    }
    drills.sort(Comparator.comparing(DrillsView.Entry::started).reversed());
    DrillsView view = new DrillsView(DrillsView.VERSION, drills);
    out.print(
        out.isJson()
            ? ApiJson.write(view) + "\n"
            : DrillsText.report(view, ZoneId.systemDefault()));
    return ExitCode.DONE;
  }
}
