package dev.koi.cli.command;

import dev.koi.cli.change.DefinitionChange;
import dev.koi.cli.change.RestoredDatabase;
import dev.koi.cli.change.RolloutFlags;
import dev.koi.cli.definition.Argument;
import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Output;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.Renderer;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.BackupsText;
import dev.koi.cli.render.ReplicasText;
import dev.koi.cli.request.BackupSearch;
import dev.koi.cli.request.Refused;
import dev.koi.cli.request.RequestSender;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Upgrade;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Response;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The commands about the data of a group's replicated service. */
final class ReplicaCommands {
  static final String WHICH_GROUP = "The group, if several have a replicated service.";

  private static final OptionDefinition FULL =
      OptionDefinition.of(
          "--full", List.of(), "Build on no earlier backup, as after a damaged one.");

  private static final OptionDefinition TO =
      OptionDefinition.of(
          "--to",
          List.of("VERSION"),
          "The major version, such as 18. Its packages must be installed on every node.");

  private static final OptionDefinition PROGRAM =
      OptionDefinition.of(
          "--program",
          List.of("FILE"),
          "The new server program, if it is not where packages put it.");

  private ReplicaCommands() {}

  static List<CommandCatalog.Entry> all() {
    return List.of(
        CommandCatalog.parent(
            "replica",
            Purpose.MASTER,
            "Looks after the replicas of a database. It copies, backs up and restores their data.",
            "koi replica list",
            "koi replica reinit c"),
        CommandDefinition.query(Command.GROUP_LIST)
            .named("replica list")
            .renderer(
                Renderer.of(
                    Response::groups,
                    ApiJson::write,
                    (view, out) -> ReplicasText.list(view, out.look())))
            .help(
                Purpose.MASTER,
                "Lists the replicas of every group. It also shows the last backup, pending"
                    + " restarts, and the copies of data that were set aside.",
                "koi replica list"),
        operation("reinit")
            .arguments(Argument.text("NODE", "The name of a standby."))
            .options(RolloutFlags.ofOperation(true))
            .action(
                (line, world) -> run(line, world, Operation.Verb.REINIT, line.words().getFirst()))
            .help(
                Purpose.MASTER,
                "Replaces a standby's data by a copy of the master's. A database sets the former"
                    + " data aside; DRBD overwrites it. It asks first, and waits until the standby"
                    + " follows again.",
                "koi replica reinit c"),
        operation("prune")
            .options(SharedOptions.NODE.describedAs("Only on this node."))
            .options(RolloutFlags.ofOperation(false))
            .action((line, world) -> run(line, world, Operation.Verb.PRUNE, line.node()))
            .help(
                Purpose.MASTER,
                "Deletes the copies of data that were set aside. It lists them, and asks first.",
                "koi replica prune --dry-run",
                "koi replica prune --node b"),
        operation("backup")
            .options(FULL)
            .options(RolloutFlags.ofOperation(false))
            .action((line, world) -> run(line, world, Operation.Verb.BACKUP, null))
            .help(
                Purpose.MASTER,
                "Has the master take a backup of its data now. 'koi backup' saves koi's own store"
                    + " instead.",
                "koi replica backup",
                "koi replica backup --full"),
        CommandDefinition.of(Command.BACKUP_LIST)
            .named("replica backups")
            .group(WHICH_GROUP)
            .options(SharedOptions.NODE.describedAs("Only as this node sees them."))
            .action(ReplicaCommands::backups)
            .help(
                Purpose.MASTER,
                "Lists the backups of a group's data. It also shows the period that can be"
                    + " restored, and needs no master, only one node that can read them.",
                "koi replica backups"),
        operation("restore")
            .options(RestoreFlags.ALL.toArray(OptionDefinition[]::new))
            .options(
                SharedOptions.NODE.describedAs(
                    "The node that restores, if the group has no master."))
            .options(RolloutFlags.ofOperation(true))
            .validator(line -> RestoreFlags.problem(line.options()))
            .action((line, world) -> run(line, world, Operation.Verb.RESTORE, line.node()))
            .help(
                Purpose.MASTER,
                "Returns a group's data to a point in time, on all nodes. The master recovers a"
                    + " copy from the backups while the service runs; then the group stops, and"
                    + " starts with that copy. The former data is set aside. It asks first.",
                "koi replica restore --to '2026-03-14 09:26:00' --dry-run",
                "koi replica restore --to '2026-03-14 09:26:00'",
                "koi replica restore --to-point before_migration"),
        operation("upgrade")
            .options(TO, PROGRAM)
            .options(RolloutFlags.ofOperation(true))
            .validator(ReplicaCommands::upgradeProblem)
            .action(ReplicaCommands::upgrade)
            .help(
                Purpose.MASTER,
                "Upgrades a group's database to another major version. Every node checks it first,"
                    + " and the command says what it interrupts and asks. 'koi upgrade' is about"
                    + " koi itself instead.",
                "koi replica upgrade --to 18 --dry-run",
                "koi replica upgrade --to 18"),
        new CommandCatalog.Annotated("replica copy", ReplicaCopy::new),
        CommandDefinition.order(Command.REPLICA_FORGET)
            .arguments(Argument.GROUP, Argument.NODE)
            .help(
                Purpose.MASTER,
                "Removes a lost node from a group's replica set. Failovers then no longer wait for"
                    + " it. The group needs a master, and the node's service must be down for good."
                    + " A service with a sync script rarely needs this: koi removes its lost"
                    + " standbys by itself.",
                "koi replica forget db c"));
  }

  private static CommandDefinition.Builder operation(String name) {
    return CommandDefinition.of(Command.DEFINITION_CHANGE)
        .named("replica " + name)
        .group(WHICH_GROUP);
  }

  private static int run(Invocation line, World world, Operation.Verb verb, @Nullable String node) {
    String group = line.group();
    int code =
        DefinitionChange.run(
            line.definition().name(),
            line.options(),
            world,
            change ->
                change.operate(
                    new Operation(
                        verb,
                        null,
                        group == null ? null : new GroupName(group),
                        node == null ? null : new NodeName(node),
                        verb == Operation.Verb.RESTORE ? RestoreFlags.read(line.options()) : null,
                        null,
                        line.options().has(FULL) ? Boolean.TRUE : null,
                        null)));
    if (verb == Operation.Verb.RESTORE && code == ExitCode.DONE) {
      RestoredDatabase.release(line.definition().name(), line.options(), world);
    }
    return code;
  }

  private static @Nullable String upgradeProblem(Invocation line) {
    String to = value(line, TO);
    String program = value(line, PROGRAM);
    if (to == null) {
      return "needs --to VERSION, such as --to 18";
    }
    if (!Upgrade.isVersion(to)) {
      return "--to: expected a major version such as 18 or 11.8, found '" + to + "'";
    }
    return program == null || program.matches("/\\P{Cntrl}{1,300}")
        ? null
        : "--program: expected an absolute path, found '" + program + "'";
  }

  private static int upgrade(Invocation line, World world) {
    String group = line.group();
    Upgrade upgrade = Upgrade.asked(Objects.requireNonNull(value(line, TO)), value(line, PROGRAM));
    return DefinitionChange.run(
        line.definition().name(),
        line.options(),
        world,
        change -> change.upgrade(group == null ? null : new GroupName(group), upgrade));
  }

  private static @Nullable String value(Invocation line, OptionDefinition option) {
    return line.options().has(option) ? line.options().values(option).getLast() : null;
  }

  private static int backups(Invocation line, World world) {
    Output out = new Output(line, world);
    RequestSender sender = new RequestSender(world, line.options());
    try {
      BackupsView view = new BackupSearch(sender::answer, line.group()).find(line.node());
      out.print(
          out.isJson()
              ? ApiJson.write(view) + "\n"
              : BackupsText.of(view, out.look(), ZoneId.systemDefault()));
      return ExitCode.DONE;
    } catch (Refused e) {
      return out.message(Response.refused(e.refusal(), e.text()));
    }
  }
}
