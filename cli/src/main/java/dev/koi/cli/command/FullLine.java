package dev.koi.cli.command;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Program;
import java.io.PrintWriter;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

/** All commands with their help: reads what {@link QuickLine} leaves, and explains. */
public final class FullLine {

  private FullLine() {}

  public static int run(String[] arguments, World world) {
    // picocli reads further arguments from @FILE. A key, a value or a command's argument is text.
    boolean takesValues = Stream.of(arguments).anyMatch(Set.of("kv", "set", "exec")::contains);
    return commandLine(world).setExpandAtFiles(!takesValues).execute(arguments);
  }

  static CommandLine commandLine(World world) {
    Options options = new Options();
    CommandLine koi = new CommandLine(new Verbs.Root(world));
    CommandLine kv = new CommandLine(new Verbs.Parent());
    CommandLine member = new CommandLine(new Verbs.Parent());
    for (Command command : Command.values()) {
      if (!command.existsAtLevel1()) {
        continue; // it has a class of its own
      }
      String word = command.word();
      CommandLine parent = word.startsWith("kv ") ? kv : command.isAboutMembers() ? member : koi;
      String name = word.substring(word.indexOf(' ') + 1);
      parent.addSubcommand(name, asking(command, false, options, world));
    }
    koi.addSubcommand("kv", kv);
    koi.addSubcommand("member", member);
    koi.addSubcommand("tree", asking(Command.STATUS, true, options, world));
    koi.addSubcommand("group", GroupCommands.groups(options, world));
    koi.addSubcommand(new GroupCommands.Move(options, world));
    koi.addSubcommand(new GroupCommands.Drain(options, world));
    koi.addSubcommand(new GroupCommands.Undrain(options, world));
    koi.addSubcommand(new CommandLine(new ExecCommand(options, world)).setStopAtPositional(true));
    koi.addSubcommand("upgrade", UpgradeCommands.upgrade(options, world));
    koi.addSubcommand("package", PackageCommands.packages(options, world));
    koi.addSubcommand("config", new CommandLine(new Verbs.Parent())
        .addSubcommand("check", new ConfigCheck(options, world))
        .addSubcommand("list", new ConfigKeys.ListAll(options, world))
        .addSubcommand("get", new ConfigKeys.Get(options, world))
        .addSubcommand("set", new ConfigKeys.Change(options, world)));
    koi.addSubcommand("key", new CommandLine(new Verbs.Parent())
        .addSubcommand("new", new KeyNew(options, world)));
    koi.addSubcommand("init", new Init(options, world));
    koi.addSubcommand("version", new Verbs.Version(options, world));
    koi.addSubcommand("help", new CommandLine.HelpCommand());
    koi.setOut(new PrintWriter(world.out(), true, world.out().charset()));
    koi.setErr(new PrintWriter(world.err(), true, world.err().charset()));
    Ansi ansi = world.likesColour() ? Ansi.ON : Ansi.OFF;
    koi.setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
    koi.setOverwrittenOptionsAllowed(true);
    koi.setUsageHelpWidth(Math.min(100, world.width()));
    koi.setParameterExceptionHandler((e, _) -> Complaint.print(e));
    describe(koi, "koi", options);
    HelpText.arrange(koi);
    return koi;
  }

  private static CommandSpec asking(
      Command command, boolean tree, Options options, World world) {
    return Verbs.Ask.spec(command, tree, options, world);
  }

  private static void describe(CommandLine line, String path, Options options) {
    CommandSpec spec = line.getCommandSpec();
    spec.version("koi " + Program.VERSION);
    Manual.Page page = Manual.page(spec);
    if (page != null) { // the library's own "help" has neither page nor options
      Command command = Manual.command(path);
      CommandSpec common = CommandSpec.forAnnotatedObject(new CommonOptions(options, spec));
      if (command == Command.EVENTS) {
        EventsOptions.takeOver(common);
        mix(new EventsOptions(options, spec), spec);
      }
      spec.addMixin(CommonOptions.class.getSimpleName(), common);
      if (Manual.asksADaemon(path)) {
        mix(new AskingOptions(options, spec), spec);
      }
      SomeOptions.add(path, command, options, spec);
      HelpText.describe(spec, path, page);
    }
    spec.exitCodeOnInvalidInput(ExitCode.USAGE).exitCodeOnExecutionException(ExitCode.FAILED);
    line.getSubcommands().forEach((name, child) -> describe(child, path + " " + name, options));
  }

  private static void mix(Object more, CommandSpec spec) {
    spec.addMixin(more.getClass().getSimpleName(), CommandSpec.forAnnotatedObject(more));
  }
}
