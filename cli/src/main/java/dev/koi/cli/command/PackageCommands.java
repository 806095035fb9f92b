package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.wire.api.Command;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** The commands for failover packages. A package is the group of its name. */
final class PackageCommands {

  private static final String NAME = "The package: the file name of its control script.";
  private static final String NAME_OR_ALL = "The package (default: all).";

  private PackageCommands() {}

  /** {@code koi package} and the commands below it. */
  static CommandLine packages(Options options, World world) {
    Page page =
        new Page(
            Purpose.PACKAGE,
            "Manages failover packages. A package is one control script in package.folder "
                + "that runs on exactly one node.",
            "koi package status");
    return new CommandLine(new Verbs.DocumentedParent(page))
        .addSubcommand(new Declare(options, world))
        .addSubcommand(new Run(options, world))
        .addSubcommand(new Start(options, world))
        .addSubcommand(new Stop(options, world))
        .addSubcommand(new Status(options, world))
        .addSubcommand(new Check(options, world))
        .addSubcommand(new Remove(options, world));
  }

  /** {@code koi package init}. */
  @CommandLine.Command(name = "init")
  static final class Declare extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private @Nullable String group;

    Declare(Options options, World world) {
      super(Command.PACKAGE_INIT, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.PACKAGE,
          "Declares a package as a group of that name. Run it once, on a node that has the "
              + "control script. A group with 'type package' in koi.conf needs neither init nor "
              + "run.",
          "koi package init web");
    }
  }

  /** {@code koi package run}. */
  @CommandLine.Command(name = "run")
  static final class Run extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private @Nullable String group;

    Run(Options options, World world) {
      super(Command.PACKAGE_RUN, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.PACKAGE,
          "Makes this node a candidate for a package, and returns. Run it on every node "
              + "that may own the package: one starts it, the others stand by.",
          "koi package run web");
    }
  }

  /** {@code koi package start}. */
  @CommandLine.Command(name = "start")
  static final class Start extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private @Nullable String group;

    Start(Options options, World world) {
      super(Command.PACKAGE_RUN, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.PACKAGE, "Another name for 'koi package run'.", "koi package start web");
    }
  }

  /** {@code koi package stop}. */
  @CommandLine.Command(name = "stop")
  static final class Stop extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private @Nullable String group;

    Stop(Options options, World world) {
      super(Command.PACKAGE_STOP, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.PACKAGE,
          "Halts a package on this node. A standby takes it over, and this node is no "
              + "candidate until 'koi package run'.",
          "koi package stop web");
    }
  }

  /** {@code koi package status}. */
  @CommandLine.Command(name = "status")
  static final class Status extends DaemonCommand {

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = NAME_OR_ALL)
    private @Nullable String group;

    Status(Options options, World world) {
      super(Command.PACKAGE_STATUS, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.PACKAGE,
          "Shows the owner and state of packages. The states are unknown, starting, "
              + "running, halting, halted, failing and failed.",
          "koi package status",
          "koi package status web  # with the role of each node");
    }
  }

  /** {@code koi package check}. */
  @CommandLine.Command(name = "check")
  static final class Check extends DaemonCommand {

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = NAME_OR_ALL)
    private @Nullable String group;

    Check(Options options, World world) {
      super(Command.PACKAGE_CHECK, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.PACKAGE,
          "Compares the control scripts of all nodes by checksum. The exit code is 1 if "
              + "they differ.",
          "koi package check");
    }
  }

  /** {@code koi package remove}. */
  @CommandLine.Command(name = "remove")
  static final class Remove extends DaemonCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = NAME)
    private @Nullable String group;

    Remove(Options options, World world) {
      super(Command.PACKAGE_REMOVE, options, world);
    }

    @Override
    @Nullable String group() {
      return group;
    }

    @Override
    String confirmation() {
      return "halt package " + group + " and remove it from the cluster?";
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.PACKAGE,
          "Halts a package and removes it from the cluster. The control scripts stay. On a "
              + "terminal it asks first.",
          "koi package remove web");
    }
  }
}
