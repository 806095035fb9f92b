package dev.koi.cli.command;

import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.request.Asking;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.Steps;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.template.NodeRefresh;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;

/**
 * {@code koi handover}: orders the running daemon to hand over, and asks its successor how that
 * went.
 */
final class Handover {

  private static final Duration SUCCESSOR_PATIENCE = Duration.ofSeconds(20);
  private static final Duration RETRY = Duration.ofMillis(100);

  private final Options options;
  private final World world;
  private final Asking asking;

  Handover(Invocation line, World world) {
    this.options = line.options();
    this.world = world;
    this.asking = new Asking(world, line);
  }

  /** Returns the exit code. */
  int run() {
    Request result = Request.of(Command.HANDOVER_STATUS);
    Response answer = asking.answer();
    if (answer.code() != ExitCode.DONE || options.noWait) {
      return asking.print(answer);
    }
    long end = System.nanoTime() + SUCCESSOR_PATIENCE.toNanos();
    do {
      try {
        Steps.pause(RETRY);
      } catch (Steps.Failed e) {
        return e.report(new Reply("koi handover", options, world));
      }
      answer = asking.sender().answer(result);
    } while (isOpen(answer) && System.nanoTime() - end < 0);
    if (answer.refusal() == Refusal.UNREACHABLE) {
      answer =
          Response.refused(
              Refusal.FAILED,
              "Handover failed: the old daemon has ended, and no new one answers. The guards demote"
                  + " this node's masters.\n"
                  + "next: see the log, and start koinode");
    }
    int code = asking.print(answer);
    if (code == ExitCode.DONE) {
      refreshScripts();
    }
    return code;
  }

  /**
   * The last step of an upgrade. The exit code and the JSON stay those of the handover. Another
   * machine's files cannot be reached.
   */
  private void refreshScripts() {
    if (options.host != null) {
      return;
    }
    PrintStream out = options.format == Options.Format.JSON ? world.err() : world.out();
    try {
      GroupFolders groups = ServiceCommands.groupFolders(options);
      NodeRefresh result = NodeRefresh.run(groups, groups.all().keySet(), Problems::of);
      result.notes().forEach(out::println);
      result.failures().forEach(failure -> world.err().println("warning: " + failure));
    } catch (TemplateException | IOException e) {
      world
          .err()
          .println(
              "warning: no scripts were refreshed: "
                  + e.getMessage()
                  + "\nnext: run `koi service refresh` as root");
    }
  }

  private static boolean isOpen(Response answer) {
    return answer.refusal() == Refusal.UNREACHABLE || answer.refusal() == Refusal.NOT_IN_TIME;
  }
}
