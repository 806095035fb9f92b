package dev.koi.cli.parse;

import dev.koi.cli.definition.Argument;
import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.definition.WaitNotice;
import dev.koi.cli.definition.World;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Program;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The catalog as picocli's model: reads what {@link FastParser} leaves, and prints help and errors.
 */
public final class PicocliModel {

  /** picocli reads arguments from @FILE, but the arguments of these commands are text. */
  private static final Set<String> WITHOUT_ARGUMENT_FILES = Set.of("kv", "set", "exec", "service");

  private final CommandCatalog catalog;
  private final Supplier<Documented> root;
  private final World world;
  private final ToIntFunction<Invocation> runner;
  private final ToIntFunction<String> problemHelp;
  private @Nullable WaitNotice notice;

  /**
   * A model that prints to this world.
   *
   * @param root makes the picocli command {@code koi} itself
   * @param runner runs a command that has a definition, and returns its exit code
   */
  public PicocliModel(
      CommandCatalog catalog,
      Supplier<Documented> root,
      World world,
      ToIntFunction<Invocation> runner,
      ToIntFunction<String> problemHelp) {
    this.catalog = catalog;
    this.root = root;
    this.world = world;
    this.runner = runner;
    this.problemHelp = problemHelp;
  }

  /** Starts this notice once the command and its options are known. */
  public PicocliModel announcing(WaitNotice waits) {
    notice = waits;
    return this;
  }

  /** Runs a command line and returns its exit code. */
  public int run(String... arguments) {
    List<String> words = List.of(arguments);
    IntSupplier withAllCommands = () -> commandLine(_ -> true, words).execute(arguments);
    if (words.contains("help")) {
      return withAllCommands.getAsInt();
    }
    // The model of all commands takes longer to build than most commands to run, so at first only
    // the named ones are built. The help and the errors of `koi` itself need all.
    CommandLine named = commandLine(words::contains, words);
    CommandLine.IExecutionStrategy execution = named.getExecutionStrategy();
    return named
        .setParameterExceptionHandler((e, _) ->
            e.getCommandLine().getParent() == null
                ? withAllCommands.getAsInt()
                : Complaint.print(e))
        .setExecutionStrategy(parsed ->
            parsed.hasSubcommand() && !parsed.isUsageHelpRequested()
                ? execution.execute(parsed)
                : withAllCommands.getAsInt())
        .execute(arguments);
  }

  /** All commands. */
  public CommandLine commandLine() {
    return commandLine(_ -> true, List.of());
  }

  private CommandLine commandLine(Predicate<String> wanted, List<String> arguments) {
    Options options = new Options();
    boolean groupOption =
        arguments.stream().anyMatch(a -> a.equals("--group") || a.startsWith("--group="));
    CommandLine koi = new CommandLine(root.get());
    for (CommandCatalog.Entry entry : catalog.all()) {
      List<String> name = List.of(entry.name().split(" ", -1));
      if (wanted.test(name.getFirst())) {
        CommandLine parent = name.size() == 1 ? koi : koi.getSubcommands().get(name.getFirst());
        Object command =
            switch (entry) {
              case CommandDefinition definition -> spec(definition, groupOption);
              case CommandCatalog.Annotated annotated -> annotated.factory().apply(options, world);
            };
        Objects.requireNonNull(parent).addSubcommand(name.getLast(), command);
      }
    }
    if (wanted.test("help")) {
      koi.addSubcommand("help", new CommandLine.HelpCommand());
    }
    koi.setOut(new PrintWriter(world.out(), true, world.out().charset()));
    koi.setErr(new PrintWriter(world.err(), true, world.err().charset()));
    koi.setColorScheme(
        CommandLine.Help.defaultColorScheme(world.likesColour() ? Ansi.ON : Ansi.OFF));
    koi.setOverwrittenOptionsAllowed(true);
    koi.setExpandAtFiles(arguments.stream().noneMatch(WITHOUT_ARGUMENT_FILES::contains));
    koi.setUsageHelpWidth(Math.clamp(world.width(), 55, 100)); // picocli refuses less
    koi.setParameterExceptionHandler((e, _) -> Complaint.print(e));
    koi.setExecutionStrategy(parsed -> execute(parsed, options));
    List.of(SharedOptions.GROUP, SharedOptions.REASON, SharedOptions.NO_WAIT)
        .forEach(option -> koi.getCommandSpec().addOption(spec(option)));
    complete(koi.getCommandSpec());
    HelpText.arrange(koi);
    if (!arguments.contains("help")) {
      HelpOverview.install(koi);
    }
    return koi;
  }

  /**
   * With {@code --group} an argument may be left out, so {@link Invocation#of} counts them then.
   */
  private static CommandSpec spec(CommandDefinition definition, boolean groupOption) {
    CommandSpec spec = CommandSpec.wrapWithoutInspection(definition);
    boolean counted = !groupOption || definition.indexOf(Argument.Kind.GROUP) < 0;
    for (Argument argument : definition.arguments()) {
      boolean required = argument.required() && counted;
      spec.addPositional(
          PositionalParamSpec.builder()
              .index(Integer.toString(spec.positionalParameters().size()))
              .arity(required ? "1" : "0..1")
              .required(required)
              .paramLabel(argument.label())
              .type(String.class)
              .description(argument.description())
              .build());
    }
    definition.options().forEach(option -> spec.addOption(spec(option)));
    spec.parser().unmatchedOptionsArePositionalParams(definition.takesArbitraryText());
    return spec;
  }

  private static OptionSpec spec(OptionDefinition option) {
    int arity = option.labels().size();
    OptionSpec.Builder spec =
        OptionSpec.builder(option.names().toArray(String[]::new))
            .userObject(option)
            .description(option.description());
    if (arity == 0) {
      return spec.type(boolean.class).build();
    }
    return spec.type(arity == 1 ? String.class : String[].class)
        .arity(Integer.toString(arity))
        .paramLabel(String.join(" ", option.labels()))
        .hideParamSyntax(arity > 1)
        .build();
  }

  /** Adds the general options and the help to a command and to all below it. */
  private static void complete(CommandSpec spec) {
    spec.version("koi " + Program.VERSION);
    if (spec.userObject() instanceof Documented documented) { // picocli's own `help` is not
      documented.sharedOptions().forEach(option -> spec.addOption(spec(option)));
      List<OptionDefinition> general = new ArrayList<>(SharedOptions.COMMON);
      if (documented.asksDaemon()) {
        general.addAll(SharedOptions.DAEMON);
      }
      for (OptionDefinition option : general) {
        String[] free =
            option.names().stream().filter(n -> spec.findOption(n) == null).toArray(String[]::new);
        spec.addOption(spec(option.named(free)));
      }
      spec.addOption(
          OptionSpec.builder("-h", "--help")
              .usageHelp(true)
              .description("Print this help.")
              .build());
      HelpText.describe(spec, documented);
    }
    spec.exitCodeOnInvalidInput(ExitCode.USAGE).exitCodeOnExecutionException(ExitCode.FAILED);
    spec.subcommands().values().forEach(child -> complete(child.getCommandSpec()));
  }

  private int execute(ParseResult parsed, Options options) {
    ParseResult named = parsed.subcommand();
    if (named != null && named.commandSpec().helpCommand()) {
      String topic = named.matchedPositionalValue(0, "");
      // Each code of a problem has an underscore, and each alert begins with Koi. No command does.
      if (topic.contains("_") || topic.startsWith("Koi") || topic.equals("problems")) {
        return problemHelp.applyAsInt(topic);
      }
      // The library's help takes one word, and ignores the second of `koi help replica upgrade`.
      CommandLine parent = parsed.commandSpec().subcommands().get(topic);
      CommandLine nested =
          parent == null || named.unmatched().isEmpty()
              ? null
              : parent.getSubcommands().get(named.unmatched().getFirst());
      if (nested != null) {
        nested.usage(nested.getOut(), nested.getColorScheme());
        return 0;
      }
    }
    Integer helped = CommandLine.executeHelpRequest(parsed);
    if (helped != null) {
      return helped;
    }
    List<CommandLine> lines = parsed.asCommandLineList();
    lines.forEach(line -> readOptions(line, options));
    CommandSpec spec = lines.getLast().getCommandSpec();
    if (notice != null && spec.userObject() instanceof Documented command) {
      notice.start(spec.qualifiedName(), command, options);
    }
    return spec.userObject() instanceof CommandDefinition definition
        ? runner.applyAsInt(invocation(definition, spec, options))
        : new CommandLine.RunLast().execute(parsed);
  }

  /** Passes each occurrence of an option to its definition, in the order of the line. */
  private static void readOptions(CommandLine line, Options options) {
    if (line.getParseResult().hasMatchedOption("--file")) {
      options.files.clear(); // those behind a command's name replace those before it
    }
    IdentityHashMap<OptionSpec, Integer> occurrences = new IdentityHashMap<>();
    for (OptionSpec spec : line.getParseResult().matchedOptions()) {
      // A flag may be written --flag=false.
      if (spec.userObject() instanceof OptionDefinition option
          && !Boolean.FALSE.equals(spec.getValue())) {
        int arity = option.labels().size();
        int end = arity * occurrences.merge(spec, 1, Integer::sum);
        try {
          options.read(option, spec.originalStringValues().subList(end - arity, end));
        } catch (IllegalArgumentException e) {
          throw new ParameterException(line, String.valueOf(e.getMessage()), e);
        }
      }
    }
  }

  private static Invocation invocation(
      CommandDefinition definition, CommandSpec spec, Options options) {
    List<String> words = Complaint.words(spec);
    String unknown = Dashes.odd(words, spec.commandLine().getParseResult().originalArgs());
    if (unknown != null) {
      throw new ParameterException(spec.commandLine(), Complaint.noOption(unknown, spec));
    }
    try {
      return Invocation.of(definition, words, options);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
