package dev.koi.cli.command;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Program;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;

/** All commands with their help: reads what {@link QuickLine} leaves, and explains. */
public final class FullLine {

  private FullLine() {}

  public static int run(String[] arguments, World world) {
    // picocli reads further arguments from @FILE. A key, a value or a command's argument is text.
    boolean takesValues = Stream.of(arguments).anyMatch(Set.of("kv", "set", "exec", "service")::contains);
    IntSupplier withAllCommands = () -> commandLine(world).setExpandAtFiles(!takesValues).execute(arguments);
    // The model of all commands takes longer to build than most commands to run. Errors and help need it.
    List<String> words = List.of(arguments);
    if (words.contains("help")) {
      return withAllCommands.getAsInt();
    }
    return commandLine(world, words::contains)
        .setExpandAtFiles(!takesValues)
        .setParameterExceptionHandler(
            (e, _) ->
                e.getCommandLine().getParent() == null ? withAllCommands.getAsInt() : Complaint.print(e))
        .setExecutionStrategy(
            parsed ->
                parsed.hasSubcommand() && !parsed.isUsageHelpRequested()
                    ? new CommandLine.RunLast().execute(parsed)
                    : withAllCommands.getAsInt())
        .execute(arguments);
  }

  static CommandLine commandLine(World world) {
    return commandLine(world, _ -> true);
  }

  /** The top-level commands by name, in the order of the help. Each is built only when it is needed. */
  private static Map<String, Supplier<Object>> commands(Options options, World world) {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    for (Command command : Command.values()) {
      if (command.existsAtLevel1() && !command.word().contains(" ")) { // later ones have classes
        commands.put(command.word(), () -> asking(command, false, options, world));
      }
    }
    commands.put("kv", () -> family("kv ", options, world));
    commands.put("member", () -> family("member ", options, world));
    commands.put("tree", () -> asking(Command.STATUS, true, options, world));
    commands.put("why", () -> new ExplainCommands.Why(options, world));
    commands.put("failovers", () -> new ExplainCommands.Failovers(options, world));
    commands.put("simulate", () -> new ExplainCommands.Simulate(options, world));
    commands.put("group", () -> GroupCommands.groups(options, world));
    commands.put("move", () -> new GroupCommands.Move(options, world));
    commands.put("replica", () -> ReplicaCommands.replicas(options, world));
    commands.put("drain", () -> new GroupCommands.Drain(options, world));
    commands.put("undrain", () -> new GroupCommands.Undrain(options, world));
    commands.put("exec", () -> new CommandLine(new ExecCommand(options, world)).setStopAtPositional(true));
    commands.put("handover", () -> HandoverCommand.handover(options, world));
    commands.put("upgrade", () -> UpgradeCommands.upgrade(options, world));
    commands.put("doctor", () -> new DoctorCommand(options, world));
    commands.put("package", () -> PackageCommands.packages(options, world));
    commands.put("config", () -> new CommandLine(new Verbs.Parent())
        .addSubcommand("check", new ConfigCheck(options, world))
        .addSubcommand("list", new ConfigKeys.ListAll(options, world))
        .addSubcommand("get", new ConfigKeys.Get(options, world))
        .addSubcommand("set", new ConfigKeys.Change(options, world)));
    commands.put("key", () -> new CommandLine(new Verbs.Parent())
        .addSubcommand("new", new KeyNew(options, world))
        .addSubcommand(new KeyRotate(options, world)));
    commands.put("backup", () -> new BackupCommand(options, world));
    commands.put("restore", () -> new RecoveryCommand.Restore(options, world));
    commands.put("force-new-cluster", () -> new RecoveryCommand.ForceNewCluster(options, world));
    commands.put("rejoin", () -> new RecoveryCommand.Rejoin(options, world));
    commands.put("token", () -> TokenCommands.tokens(options, world));
    commands.put("init", () -> new Init(options, world));
    commands.put("join", () -> new JoinCommand(options, world));
    commands.put("join-token", () -> new JoinTokenCommand(options, world));
    commands.put("service", () -> ServiceCommands.services(options, world));
    commands.put("version", () -> new Verbs.Version(options, world));
    commands.put("help", CommandLine.HelpCommand::new);
    return commands;
  }

  /** The commands of level 1 whose names begin with this word, under one parent. */
  private static CommandLine family(String prefix, Options options, World world) {
    CommandLine parent = new CommandLine(new Verbs.Parent());
    for (Command command : Command.values()) {
      if (command.existsAtLevel1() && command.word().startsWith(prefix)) {
        String name = command.word().substring(prefix.length());
        parent.addSubcommand(name, asking(command, false, options, world));
      }
    }
    return parent;
  }

  private static CommandLine commandLine(World world, Predicate<String> wanted) {
    Options options = new Options();
    CommandLine koi = new CommandLine(new Verbs.Root(world));
    commands(options, world).forEach((name, command) -> {
      if (wanted.test(name)) {
        koi.addSubcommand(name, command.get());
      }
    });
    koi.setOut(new PrintWriter(world.out(), true, world.out().charset()));
    koi.setErr(new PrintWriter(world.err(), true, world.err().charset()));
    Ansi ansi = world.likesColour() ? Ansi.ON : Ansi.OFF;
    koi.setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
    koi.setOverwrittenOptionsAllowed(true);
    koi.setUsageHelpWidth(Math.clamp(world.width(), 55, 100)); // picocli refuses less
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
