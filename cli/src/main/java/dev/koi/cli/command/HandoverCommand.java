package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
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
            + " keep running. It waits for the result. When it is refused, the running daemon goes"
            + " on.",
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
    return asking.print(answer);
  }

  private static boolean isOpen(Response answer) {
    return answer.refusal() == Refusal.UNREACHABLE || answer.refusal() == Refusal.NOT_IN_TIME;
  }
}
