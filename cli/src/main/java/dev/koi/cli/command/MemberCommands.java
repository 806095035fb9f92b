package dev.koi.cli.command;

import static dev.koi.cli.definition.CommandDefinition.query;

import dev.koi.cli.definition.Argument;
import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.Renderer;
import dev.koi.cli.render.MembersText;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Response;
import java.util.List;

/** The commands about the members of the store. */
final class MemberCommands {

  private MemberCommands() {}

  static List<CommandCatalog.Entry> all() {
    return List.of(
        CommandCatalog.parent(
            "member",
            Purpose.STORE,
            "Lists and changes the members of the store. Members are added or removed one at a"
                + " time, without downtime.",
            "koi member list"),
        query(Command.MEMBER_LIST)
            .renderer(
                Renderer.of(
                    Response::members,
                    ApiJson::write,
                    (view, out) -> MembersText.render(view, out.look())))
            .help(
                Purpose.STORE,
                "Shows the members that keep the store. Lists the leader, voters and learners, each"
                    + " with its log position and last contact.",
                "koi member list",
                "koi member list -w  # refresh every second"),
        CommandDefinition.of(Command.MEMBER_ADD)
            .arguments(Argument.NODE)
            .help(
                Purpose.STORE,
                "Adds a node to the store. It starts as a learner, which replicates the store and"
                    + " has no vote.",
                "koi member add d"),
        CommandDefinition.of(Command.MEMBER_REMOVE)
            .arguments(Argument.NODE)
            .confirm(line -> "remove " + line.node() + " from the members that keep the store?")
            .help(
                Purpose.STORE,
                "Removes a node from the store. Asks first on a terminal; elsewhere --yes is"
                    + " needed.",
                "koi member remove c --yes"),
        CommandDefinition.of(Command.MEMBER_PROMOTE)
            .arguments(Argument.NODE)
            .help(
                Purpose.STORE,
                "Makes a learner a voter. It waits until the learner has caught up, or --timeout is"
                    + " over.",
                "koi member promote d"),
        CommandDefinition.of(Command.MEMBER_TRANSFER)
            .arguments(Argument.NODE.optional())
            .help(
                Purpose.STORE,
                "Transfers the leadership to another member. Without NODE koi picks the best placed"
                    + " one.",
                "koi member transfer b"));
  }
}
