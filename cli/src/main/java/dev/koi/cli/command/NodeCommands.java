package dev.koi.cli.command;

import static dev.koi.cli.definition.CommandDefinition.order;

import dev.koi.cli.definition.Argument;
import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.wire.api.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The orders about nodes and their services. */
final class NodeCommands {

  private static final String ONE_GROUP = "Only this group (default: all of the node's).";

  private static final OptionDefinition ZONE =
      OptionDefinition.of("--zone", List.of("ZONE"), "All runners of this zone, in place of NODE.");

  private NodeCommands() {}

  static List<CommandCatalog.Entry> all() {
    return List.of(
        order(Command.START)
            .arguments(Argument.NODE.optional())
            .group(ONE_GROUP)
            .help(
                Purpose.NODE,
                "Starts the services that 'koi stop' stopped. Acts on this node, or on NODE.",
                "koi start",
                "koi start b"),
        order(Command.STOP)
            .arguments(Argument.NODE.optional())
            .group(ONE_GROUP)
            .help(
                Purpose.NODE,
                "Demotes and stops the services. Acts on this node, or on NODE; if it was master,"
                    + " another node takes over. They stay stopped until 'koi start', even if the"
                    + " daemon restarts.",
                "koi stop b --reason 'new disk'"),
        order(Command.RECOVER)
            .arguments(Argument.NODE.optional())
            .group(ONE_GROUP)
            .help(
                Purpose.NODE,
                "Clears failures and retries at once. Without NODE it acts on every failed node."
                    + " Like every order, it prints on standard error what it waits for once it has"
                    + " taken 2 s, except with -o json.",
                "koi recover",
                "koi recover b"),
        ofNodeOrZone(Command.DRAIN)
            .help(
                Purpose.NODE,
                "Moves all groups off a node. Its services keep running as standbys, and it is"
                    + " given no group until 'koi undrain', also after a restart. A group that no"
                    + " other node can take stays there.",
                "koi drain b --reason 'kernel update'",
                "koi drain --zone east"),
        ofNodeOrZone(Command.UNDRAIN)
            .help(
                Purpose.NODE,
                "Lets a drained node take groups again. Nothing moves back, except groups with "
                    + "'failback after'.",
                "koi undrain b",
                "koi undrain --zone east"),
        order(Command.MAINTENANCE)
            .arguments(Argument.text("on|off", "One of these words."))
            .group("Only this group.")
            .options(SharedOptions.NODE, SharedOptions.FOR)
            .request(line -> line.request(line.node(), line.group(), isOn(line.first()), null))
            .help(
                Purpose.NODE,
                "Switches maintenance of the cluster, a group or a node. While it is on, no script"
                    + " runs there, no master is elected and promoted services stay promoted, so"
                    + " you can work on them by hand. When it ends, koi checks the status of every"
                    + " service.",
                "koi maintenance on --reason 'database upgrade'",
                "koi maintenance on --group db --for 2h  # ends by itself",
                "koi maintenance on --node b",
                "koi maintenance off --node b",
                "koi maintenance off"),
        CommandDefinition.of(Command.RECONFIGURE)
            .arguments(Argument.NODE.optional())
            .options(SharedOptions.NO_WAIT)
            .help(
                Purpose.NODE,
                "Reloads the configuration of a node. A setting that cannot change in place"
                    + " restarts the services and moves the master; the output names such settings."
                    + " Without NODE it acts on this node.",
                "koi reconfigure",
                "koi reconfigure b  # that of another node"),
        order(Command.CONFIRM_DEAD)
            .arguments(Argument.NODE)
            .group(ONE_GROUP)
            .validator(NodeCommands::checkReason)
            .confirm(line ->
                "is "
                    + line.node()
                    + " down for certain, and what it ran with it? If not: two masters.")
            .help(
                Purpose.NODE,
                "Confirms that a node is permanently down. Use it for a destroyed, wiped or stolen"
                    + " machine when 'koi status' names this command: the node held the group when"
                    + " it became unreachable, and its demotion is not confirmed. Refused while any"
                    + " node hears it. If its services are still running there will be two masters:"
                    + " check first, or power it off.",
                "koi confirm-dead b --reason 'power supply burnt, unplugged'",
                "koi confirm-dead b --yes --reason 'wiped'  # in a script, without a prompt"));
  }

  private static CommandDefinition.Builder ofNodeOrZone(Command command) {
    return order(command)
        .arguments(Argument.NODE.optional())
        .options(ZONE)
        .validator(line ->
            line.node() == null && !line.options().has(ZONE)
                ? Invocation.missing("NODE", line.definition())
                : null)
        .request(line ->
            line.options().has(ZONE)
                ? line.zoneRequest(line.options().values(ZONE).getLast(), null)
                : line.request());
  }

  private static boolean isOn(@Nullable String word) {
    return switch (word) {
      case "on" -> true;
      case "off" -> false;
      case null, default ->
          throw new IllegalArgumentException("maintenance is on or off, not '" + word + "'");
    };
  }

  private static @Nullable String checkReason(Invocation line) {
    String reason = line.options().reason;
    return reason == null || reason.isBlank()
        ? "needs --reason TEXT: how it is known that the node is down"
        : null;
  }
}
