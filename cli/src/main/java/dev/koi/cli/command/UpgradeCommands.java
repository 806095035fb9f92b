package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.wire.api.Command;
import picocli.CommandLine;

/** The commands that finish a rolling upgrade. */
final class UpgradeCommands {

  private UpgradeCommands() {}

  /** {@code koi upgrade} and the commands below it. */
  static CommandLine upgrade(Options options, World world) {
    Page page =
        new Page(
            Purpose.NODE,
            "Finishes a rolling upgrade. A cluster keeps its old formats, and can be "
                + "downgraded, until 'koi upgrade finalize'.",
            "koi upgrade status");
    return new CommandLine(new Verbs.DocumentedParent(page))
        .addSubcommand(new Status(options, world))
        .addSubcommand(new Finalize(options, world));
  }

  /** {@code koi upgrade status}. */
  @CommandLine.Command(name = "status")
  static final class Status extends DaemonCommand {

    Status(Options options, World world) {
      super(Command.UPGRADE_STATUS, options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.NODE,
          "Shows the active feature level and what each node supports. It also says what "
              + "prevents 'koi upgrade finalize'.",
          "koi upgrade status");
    }
  }

  /** {@code koi upgrade finalize}. */
  @CommandLine.Command(name = "finalize")
  static final class Finalize extends DaemonCommand {

    Finalize(Options options, World world) {
      super(Command.UPGRADE_FINALIZE, options, world);
    }

    @Override
    String confirmation() {
      return "raise the feature level? No node can be downgraded afterwards.";
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.NODE,
          "Raises the feature level, which enables groups and packages. It is refused while"
              + " a node does not support the level. It cannot be undone: older versions of koi "
              + "cannot join afterwards. On a terminal it asks first.",
          "koi upgrade finalize");
    }
  }
}
