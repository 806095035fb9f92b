package dev.koi.cli.command;

import static dev.koi.cli.definition.CommandDefinition.order;
import static dev.koi.cli.definition.CommandDefinition.query;

import dev.koi.cli.definition.Argument;
import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.Renderer;
import dev.koi.cli.render.PackagesText;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Response;
import java.util.List;

/** The commands for failover packages. A package is the group of its name. */
final class PackageCommands {

  private static final Argument NAME =
      new Argument(
          "NAME", Argument.Kind.GROUP, true, "The package: the file name of its control script.");
  private static final Argument NAME_OR_ALL = NAME.optional("The package (default: all).");

  private PackageCommands() {}

  static List<CommandCatalog.Entry> all() {
    return List.of(
        CommandCatalog.parent(
            "package",
            Purpose.PACKAGE,
            "Manages failover packages. A package is one control script in package.folder "
                + "that runs on exactly one node.",
            "koi package status"),
        order(Command.PACKAGE_INIT)
            .arguments(NAME)
            .help(
                Purpose.PACKAGE,
                "Declares a package as a group of that name. Run it once, on a node that has the"
                    + " control script. A group with 'type package' in koi.conf needs neither init"
                    + " nor run.",
                "koi package init web"),
        order(Command.PACKAGE_RUN)
            .arguments(NAME)
            .help(
                Purpose.PACKAGE,
                "Makes this node a candidate for a package, and returns. Run it on every node "
                    + "that may own the package: one starts it, the others stand by.",
                "koi package run web"),
        order(Command.PACKAGE_RUN)
            .named("package start")
            .arguments(NAME)
            .help(Purpose.PACKAGE, "Another name for 'koi package run'.", "koi package start web"),
        order(Command.PACKAGE_STOP)
            .arguments(NAME)
            .help(
                Purpose.PACKAGE,
                "Halts a package on this node. A standby takes it over, and this node is no "
                    + "candidate until 'koi package run'.",
                "koi package stop web"),
        query(Command.PACKAGE_STATUS)
            .arguments(NAME_OR_ALL)
            .renderer(
                Renderer.of(
                    Response::packages,
                    ApiJson::write,
                    (view, out) ->
                        PackagesText.status(view, out.line().group() != null, out.look())))
            .help(
                Purpose.PACKAGE,
                "Shows the owner and state of packages. The states are unknown, starting, "
                    + "running, halting, halted, failing and failed.",
                "koi package status",
                "koi package status web  # with the role of each node"),
        query(Command.PACKAGE_CHECK)
            .arguments(NAME_OR_ALL)
            .renderer(
                Renderer.of(
                    Response::packages,
                    ApiJson::write,
                    (view, out) -> PackagesText.check(view, out.look())))
            .help(
                Purpose.PACKAGE,
                "Compares the control scripts of all nodes by checksum. The exit code is 1 if "
                    + "they differ.",
                "koi package check"),
        order(Command.PACKAGE_REMOVE)
            .arguments(NAME)
            .confirmOnTerminal(
                line -> "halt package " + line.group() + " and remove it from the cluster?")
            .help(
                Purpose.PACKAGE,
                "Halts a package and removes it from the cluster. The control scripts stay. On a "
                    + "terminal it asks first.",
                "koi package remove web"));
  }
}
