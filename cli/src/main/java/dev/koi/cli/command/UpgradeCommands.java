package dev.koi.cli.command;

import static dev.koi.cli.definition.CommandDefinition.order;
import static dev.koi.cli.definition.CommandDefinition.query;

import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Output;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.Renderer;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.render.UpgradeText;
import dev.koi.cli.request.RequestSender;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.UpgradeView;
import java.util.List;

/** The commands of a rolling upgrade. */
final class UpgradeCommands {

  private UpgradeCommands() {}

  static List<CommandCatalog.Entry> all() {
    return List.of(
        CommandDefinition.of(Command.HANDOVER)
            .options(
                SharedOptions.NO_WAIT,
                SharedOptions.REASON.describedAs("Accepted, but not logged."))
            .action((line, world) -> new Handover(line, world).run())
            .help(
                Purpose.NODE,
                "Replaces this node's daemon with the installed koinode. Masters and"
                    + " services keep running. It waits for the result, and then runs 'koi service"
                    + " refresh'. When it is refused, the running daemon goes on.",
                "koi handover"),
        query(Command.HANDOVER_STATUS)
            .help(
                Purpose.NODE,
                "Shows whether the masters stayed when the running daemon took over.",
                "koi handover status"),
        CommandCatalog.parent(
            "upgrade",
            Purpose.NODE,
            "Finishes a rolling upgrade. A cluster keeps its old formats, and can be "
                + "downgraded, until 'koi upgrade finalize'.",
            "koi upgrade status"),
        query(Command.UPGRADE_STATUS)
            .renderer(
                Renderer.of(
                    Response::upgrade,
                    ApiJson::write,
                    (view, out) -> UpgradeText.render(view, out.look())))
            .help(
                Purpose.NODE,
                "Shows the active feature level and what each node supports. It also says what "
                    + "prevents 'koi upgrade finalize'.",
                "koi upgrade status"),
        order(Command.UPGRADE_FINALIZE)
            .renderer((answer, out) -> out.message(unlessLeaderIsOlder(answer, out)))
            .confirmOnTerminal(
                _ -> "raise the feature level? No node can be downgraded afterwards.")
            .help(
                Purpose.NODE,
                "Raises the feature level, which enables the features of this release. It is"
                    + " refused while a node does not support the level. It cannot be undone: older"
                    + " versions of koi cannot join afterwards. On a terminal it asks first.",
                "koi upgrade finalize"));
  }

  /** A leader of an earlier release takes its own highest level for the end of the upgrade. */
  private static Response unlessLeaderIsOlder(Response answer, Output out) {
    if (!String.valueOf(answer.message())
        .matches("The cluster is at feature level \\d+ already\\.")) {
      return answer;
    }
    RequestSender sender = new RequestSender(out.world(), out.line().options());
    Response status = sender.answer(Request.of(Command.UPGRADE_STATUS));
    UpgradeView view = status.upgrade();
    if (view == null) {
      return status;
    }
    String older = UpgradeText.olderLeader(view);
    return older == null
        ? answer
        : Response.refused(
            Refusal.NOT_ELIGIBLE,
            "The cluster stays at feature level " + view.level() + ": " + older);
  }
}
