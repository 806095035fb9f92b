package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExplainRequest;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that explain what happened, what is, and what would happen. */
final class ExplainCommands {

  private ExplainCommands() {}

  /** {@code koi failovers}. */
  @CommandLine.Command(name = "failovers")
  static final class Failovers extends DaemonCommand {

    @Parameters(
        arity = "0..1",
        paramLabel = "N",
        description = "Explain the latest N, step by step.")
    private @Nullable String last;

    @Option(names = "--group", paramLabel = "GROUP", description = "Only those of this group.")
    private @Nullable String group;

    Failovers(Options options, World world) {
      super(Command.FAILOVERS, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    @Nullable ExplainRequest explain() {
      if (last == null) {
        return null;
      }
      int count = last.matches("[0-9]{1,9}") ? Integer.parseInt(last) : 0;
      if (count < 1 || count > ExplainRequest.MOST) {
        throw new IllegalArgumentException(
            "N is a number from 1 to " + ExplainRequest.MOST + ", not '" + last + "'");
      }
      return new ExplainRequest(count, null);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.LOOK,
          "Lists the latest changes of master. With N it shows for each the cause, who ordered it,"
              + " and every phase and script with its time and last output. The history survives"
              + " restarts.",
          "koi failovers",
          "koi failovers 1  # what happened last");
    }
  }

  /** {@code koi why}. */
  @CommandLine.Command(name = "why")
  static final class Why extends DaemonCommand {

    @Parameters(
        arity = "0..1",
        paramLabel = "GROUP",
        description = "A group's name (default: all).")
    private @Nullable String group;

    Why(Options options, World world) {
      super(Command.WHY, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.LOOK,
          "Says why a group has its master, or none. It also says why each other node is not the"
              + " master, what blocks a promotion, and the command that clears it.",
          "koi why",
          "koi why db");
    }
  }

  /** {@code koi simulate}. */
  @CommandLine.Command(name = "simulate")
  static final class Simulate extends DaemonCommand {

    @Option(names = "--kill", paramLabel = "NODE", description = "This node loses its power.")
    private @Nullable String kill;

    @Option(names = "--drain", paramLabel = "NODE", description = "This node is drained.")
    private @Nullable String drain;

    @Option(
        names = "--move",
        arity = "2",
        paramLabel = "GROUP NODE",
        hideParamSyntax = true,
        description = "The group is moved to the node.")
    private @Nullable List<String> move;

    @Option(
        names = "--maintenance",
        description = "Maintenance begins: of the cluster, a group or a node.")
    private boolean maintenance;

    @Option(
        names = "--group",
        paramLabel = "GROUP",
        description = "With --maintenance: of this group.")
    private @Nullable String group;

    @Option(
        names = "--node",
        paramLabel = "NODE",
        description = "With --maintenance: of this node.")
    private @Nullable String node;

    Simulate(Options options, World world) {
      super(Command.SIMULATE, options, world);
    }

    @Override
    @Nullable String group() {
      return move == null ? group : move.getFirst();
    }

    @Override
    @Nullable String node() {
      return move != null ? move.getLast() : kill != null ? kill : drain != null ? drain : node;
    }

    @Override
    ExplainRequest explain() {
      long given =
          Stream.of(kill != null, drain != null, move != null, maintenance).filter(b -> b).count();
      if (given != 1 || (move != null && move.size() != 2)) {
        throw new IllegalArgumentException(
            "needs one of --kill NODE, --drain NODE, --move GROUP NODE and --maintenance");
      }
      if (maintenance) {
        return new ExplainRequest(null, ExplainRequest.MAINTENANCE);
      }
      if (group != null || node != null) {
        throw new IllegalArgumentException("takes --group and --node only with --maintenance");
      }
      String other = drain != null ? ExplainRequest.DRAIN : ExplainRequest.MOVE;
      return new ExplainRequest(null, kill != null ? ExplainRequest.KILL : other);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.LOOK,
          "Shows what would move where, and why. The leader runs its decisions on a copy of the"
              + " state; nothing is changed. It warns if the quorum would be lost or a group would"
              + " get no master.",
          "koi simulate --kill a",
          "koi simulate --drain b",
          "koi simulate --move db c");
    }
  }
}
