package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.wire.api.Command;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The commands that show groups and place their masters. */
final class GroupCommands {

  private GroupCommands() {}

  /** {@code koi group} and the commands below it. */
  static CommandLine groups(Options options, World world) {
    Page page =
        new Page(
            Purpose.LOOK,
            "Shows groups. A group is a set of services with one master, its own lease and "
                + "its own epoch.",
            "koi group list");
    return new CommandLine(new Verbs.DocumentedParent(page))
        .addSubcommand(new ListAll(options, world))
        .addSubcommand(new Show(options, world));
  }

  /** {@code koi group list}. */
  @CommandLine.Command(name = "list")
  static final class ListAll extends DaemonCommand {

    ListAll(Options options, World world) {
      super(Command.GROUP_LIST, options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.LOOK,
          "Lists every group with its master. STANDBYS counts the other nodes that could "
              + "take it over. -o wide adds the epoch and the settings.",
          "koi group list",
          "koi group list -o json | jq -r '.groups[].status.name'");
    }
  }

  /** {@code koi group show}. */
  @CommandLine.Command(name = "show")
  static final class Show extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = GROUP)
    private @Nullable String group;

    Show(Options options, World world) {
      super(Command.GROUP_SHOW, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.LOOK,
          "Shows one group in full. Its master, its replicated settings, each node that has"
              + " it and why that node can or cannot take it, and its problems.",
          "koi group show db");
    }
  }

  /** {@code koi move}. */
  @CommandLine.Command(name = "move")
  static final class Move extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = GROUP)
    private @Nullable String group;

    @Parameters(index = "1", paramLabel = "NODE", description = NODE)
    private @Nullable String node;

    Move(Options options, World world) {
      super(Command.MOVE, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    @Nullable String node() {
      return node;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.MASTER,
          "Moves a group's master to a node, once. The old master is demoted first; waits "
              + "until the new one is promoted. It leaves no rule behind: the next failover or "
              + "failback places the group as usual.",
          "koi move db b",
          "koi move db b --reason 'b has the faster disk'");
    }
  }

  /** {@code koi drain}. */
  @CommandLine.Command(name = "drain")
  static final class Drain extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "NODE", description = NODE)
    private @Nullable String node;

    Drain(Options options, World world) {
      super(Command.DRAIN, options, world);
    }

    @Override
    @Nullable String node() {
      return node;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.NODE,
          "Moves all groups off a node. Its services keep running as standbys, and it is "
              + "given no group until 'koi undrain', also after a restart. A group that no other "
              + "node can take stays there.",
          "koi drain b --reason 'kernel update'");
    }
  }

  /** {@code koi undrain}. */
  @CommandLine.Command(name = "undrain")
  static final class Undrain extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "NODE", description = NODE)
    private @Nullable String node;

    Undrain(Options options, World world) {
      super(Command.UNDRAIN, options, world);
    }

    @Override
    @Nullable String node() {
      return node;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.NODE,
          "Lets a drained node take groups again. Nothing moves back, except groups with "
              + "'failback after'.",
          "koi undrain b");
    }
  }
}
