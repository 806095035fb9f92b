package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.wire.api.Command;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** {@code koi replica} and the commands below it. */
final class ReplicaCommands {

  private ReplicaCommands() {}

  static CommandLine replicas(Options options, World world) {
    Page page =
        new Page(
            Purpose.MASTER,
            "Changes the replica set of a group. These are the nodes whose positions count in a"
                + " failover.",
            "koi replica forget db c");
    return new CommandLine(new Verbs.DocumentedParent(page))
        .addSubcommand(new Forget(options, world));
  }

  /** {@code koi replica forget}. */
  @CommandLine.Command(name = "forget")
  static final class Forget extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = GROUP)
    private @Nullable String group;

    @Parameters(index = "1", paramLabel = "NODE", description = NODE)
    private @Nullable String node;

    Forget(Options options, World world) {
      super(Command.REPLICA_FORGET, options, world);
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
          "Removes a lost node from a group's replica set. Failovers then no longer wait for it."
              + " The group needs a master, and the node's service must be down for good. A service"
              + " with a sync script rarely needs this: koi removes its lost standbys by itself.",
          "koi replica forget db c");
    }
  }
}
