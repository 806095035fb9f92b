package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.cli.setup.template.GroupFolders;
import dev.koi.cli.setup.template.NodeRefresh;
import dev.koi.cli.setup.template.TemplateException;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/**
 * {@code koi handover}: orders the running daemon to hand over, and asks its successor how that
 * went.
 */
@CommandLine.Command(name = "handover")
final class HandoverCommand implements Callable<Integer>, Documented {

  private static final Duration SUCCESSOR_PATIENCE = Duration.ofSeconds(20);
  private static final Duration RETRY = Duration.ofMillis(100);

  private final Options options;
  private final World world;

  HandoverCommand(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  /** {@code koi handover status}. */
  @CommandLine.Command(name = "status")
  static final class Status extends DaemonCommand {

    Status(Options options, World world) {
      super(Command.HANDOVER_STATUS, options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.NODE,
          "Shows whether the masters stayed when the running daemon took over.",
          "koi handover status");
    }
  }

  /** {@code koi handover} and the command below it. */
  static CommandLine handover(Options options, World world) {
    return new CommandLine(new HandoverCommand(options, world))
        .addSubcommand(new Status(options, world));
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.NODE,
        "Replaces this node's daemon with the koinode that is installed now. Masters and services"
            + " keep running. It waits for the result, and then runs 'koi service refresh'. When it"
            + " is refused, the running daemon goes on.",
        "koi handover");
  }

  @Override
  public Integer call() throws InterruptedException {
    Asking asking = new Asking(world, new QuickLine(Command.HANDOVER, List.of(), false, options));
    Request result = Request.of(Command.HANDOVER_STATUS);
    Response answer = asking.answer();
    if (answer.code() != ExitCode.DONE || options.noWait) {
      return asking.print(answer);
    }
    long end = System.nanoTime() + SUCCESSOR_PATIENCE.toNanos();
    do {
      Thread.sleep(RETRY);
      answer = asking.answer(result);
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
