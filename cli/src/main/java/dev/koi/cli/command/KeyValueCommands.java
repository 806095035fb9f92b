package dev.koi.cli.command;

import dev.koi.cli.definition.Argument;
import dev.koi.cli.definition.CommandCatalog;
import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.CommandParent;
import dev.koi.cli.definition.ExitCodes;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.kv.Keys;
import dev.koi.cli.request.Asking;
import dev.koi.core.store.Comparison;
import dev.koi.wire.api.Command;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code koi kv} and {@code koi noop}. {@link Keys} carries them out. */
final class KeyValueCommands {

  private static final String ALREADY =
      "5:(kv if) the condition holds, and the value is NEW already";
  private static final String FALSE = "6:(kv if, kv cas) the condition does not hold";
  private static final String NOTHING = "7:(kv if) there is no such key";
  private static final String NO_FOLDER = "8:(kv list, kv export) there is no such folder";
  private static final String NO_KEY = "9:(kv get, kv unset) there is no such key";

  private static final List<String> EXIT_CODES =
      List.of(ALREADY, FALSE, NOTHING, NO_FOLDER, NO_KEY);

  private static final Argument KEY = Argument.text("KEY", "A path such as a/b/c.");
  private static final Argument FOLDER = KEY.optional("A path such as a/b/c (default: all).");
  private static final Argument NEW =
      Argument.text("NEW", "The new value; - reads it from standard input.");

  private KeyValueCommands() {}

  static List<CommandCatalog.Entry> all() {
    return List.of(
        new CommandCatalog.Annotated(
            "kv",
            (_, _) ->
                new CommandParent(
                    new Page(
                        Purpose.STORE,
                        "Reads and writes the store. A write succeeds once a majority of the"
                            + " electors has it on disk. The store needs cluster.electors. Put --"
                            + " before a key, VALUE or NEW that starts with a dash, unless it is a"
                            + " number.",
                        "koi kv set site/owner a",
                        "koi kv get site/owner"),
                    ExitCodes.join(ExitCodes.LOCAL, EXIT_CODES))),
        kv(Command.KV_GET, KEY)
            .options(SharedOptions.STALE)
            .exitCodes(NO_KEY)
            .help(
                Purpose.STORE,
                "Prints the value of a key. It is the latest one, whichever node is asked; without"
                    + " a quorum only --stale works.",
                "koi kv get site/owner",
                "koi kv get site/owner -o json | jq .revision  # for koi kv cas",
                "koi kv get --stale site/owner  # also when cut off"),
        kv(Command.KV_LIST, FOLDER)
            .options(SharedOptions.STALE)
            .exitCodes(NO_FOLDER)
            .help(
                Purpose.STORE,
                "Prints what is directly below a folder. One name a line, folders with a slash"
                    + " behind them; without KEY what is at the top.",
                "koi kv list site"),
        kv(Command.KV_SET, KEY, Argument.text("VALUE", NEW.description()))
            .help(
                Purpose.STORE,
                "Sets the value of a key. A key is a path such as a/b/c, and never a folder too; a"
                    + " value has 32 KiB at most. A trailing newline on standard input is dropped.",
                "koi kv set site/owner a",
                "koi kv set site/motd - < motd.txt  # the contents of a file",
                "koi kv set -- site/offset --5  # a value that starts with a dash"),
        kv(Command.KV_UNSET, KEY)
            .exitCodes(NO_KEY)
            .help(
                Purpose.STORE,
                "Removes a key. Folders that become empty are removed too.",
                "koi kv unset site/owner"),
        kv(
                Command.KV_IF,
                KEY,
                Argument.text(
                    "OP", "= != < > compare texts, -eq -ne -lt -le -gt -ge whole numbers."),
                Argument.text("VALUE", "What the key's value is compared with."),
                Argument.text("set", "This word."),
                NEW)
            .exitCodes(ALREADY, FALSE, NOTHING)
            .validator(KeyValueCommands::checkCondition)
            .help(
                Purpose.STORE,
                "Sets a key if its current value meets a condition. The test and the write are"
                    + " atomic. The operators are those of test(1); a numeric comparison is false"
                    + " unless both sides are integers.",
                "koi kv if site/owner = a set b  # hand over, unless somebody else has",
                "koi kv if site/tick -lt 10 set 10"),
        kv(
                Command.KV_CAS,
                KEY,
                Argument.text(
                    "REVISION",
                    "Of the key's latest write ('koi kv get KEY -o json'); 0: there is no such"
                        + " key."),
                NEW.optional())
            .options(SharedOptions.UNSET)
            .exitCodes(FALSE)
            .validator(KeyValueCommands::checkSwap)
            .help(
                Purpose.STORE,
                "Sets a key if its revision is unchanged. REVISION is the one that 'koi kv get -o"
                    + " json' returned; 0: the key must not exist.",
                "koi kv cas site/lock 0 \"$HOSTNAME\"  # the first writer gets the lock",
                "koi kv cas site/lock 4711 --unset"),
        kv(Command.KV_WATCH, FOLDER)
            .help(
                Purpose.STORE,
                "Prints what is at and below a key, then each change. One a line: the key, a blank,"
                    + " the value, in which newline, return, tab and backslash are \\n"
                    + ", \\r"
                    + ", \\t, \\\\ and other control characters \\uXXXX; a removed key is followed"
                    + " by \\gone. Of several changes of a key in quick succession at least the"
                    + " last is shown. It goes on until Ctrl-C, also while there is no leader.",
                "koi kv watch site",
                "koi kv watch site -o json | jq -c '[.key, .value]'  # value null: removed"),
        kv(Command.KV_EXPORT, FOLDER)
            .options(SharedOptions.STALE)
            .exitCodes(NO_FOLDER)
            .help(
                Purpose.STORE,
                "Prints all keys and values at and below a key. Each line is a JSON object with key"
                    + " and value, in the order of the keys; what changes meanwhile may be in it or"
                    + " not.",
                "koi kv export > all.json",
                "koi kv export --stale site > site.json  # without a quorum"),
        kv(
                Command.KV_IMPORT,
                Argument.text("FILE", "What 'koi kv export' wrote (default: standard input).")
                    .optional())
            .help(
                Purpose.STORE,
                "Imports the output of 'koi kv export'. Other keys stay as they are. Up to 56 KiB"
                    + " is written atomically; more is split into atomic parts, in key order. Keys"
                    + " below koi/ are left out. Asks first on a terminal; elsewhere --yes is"
                    + " needed.",
                "koi kv import --yes site.json",
                "koi -H 10.1.0.1 kv export site | koi kv import --yes  # from another cluster"),
        kv(Command.NOOP)
            .help(
                Purpose.STORE,
                "Checks that the store accepts writes. It commits an empty entry, and succeeds once"
                    + " a majority has that on disk.",
                "koi noop"));
  }

  private static CommandDefinition.Builder kv(Command command, Argument... arguments) {
    return CommandDefinition.of(command)
        .arguments(arguments)
        .action((line, world) -> new Keys(world, line, new Asking(world, line)).run());
  }

  private static @Nullable String checkCondition(Invocation line) {
    String operator = line.words().get(1);
    if (Comparison.of(operator).isEmpty()) {
      List<String> all = Stream.of(Comparison.values()).map(Comparison::word).toList();
      return "OP is one of " + String.join(" ", all) + ", not '" + operator + "'";
    }
    String word = line.words().get(3);
    return word.equals("set") ? null : "KEY OP VALUE set NEW: 'set' expected, not '" + word + "'";
  }

  private static @Nullable String checkSwap(Invocation line) {
    String revision = line.words().get(1);
    if (!isRevision(revision)) {
      return "REVISION is a whole number from 0 on, not '" + revision + "'";
    }
    return line.options().unset == (line.words().size() == 3)
        ? "takes NEW or --unset, one of them"
        : null;
  }

  private static boolean isRevision(String text) {
    try {
      return Long.parseLong(text) >= 0;
    } catch (NumberFormatException _) {
      return false;
    }
  }
}
