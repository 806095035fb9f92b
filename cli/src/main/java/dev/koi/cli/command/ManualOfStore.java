package dev.koi.cli.command;

import dev.koi.cli.command.Manual.Page;
import dev.koi.cli.command.Manual.Purpose;
import dev.koi.wire.api.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The part of {@link Manual} about the store and its members. */
final class ManualOfStore {

  private static final String ALREADY = "5:(kv if) the condition holds, and the value is NEW already";
  private static final String FALSE = "6:(kv if, kv cas) the condition does not hold";
  private static final String NOTHING = "7:(kv if) there is no such key";
  private static final String NO_FOLDER = "8:(kv list, kv export) there is no such folder";
  private static final String NO_KEY = "9:(kv get, kv unset) there is no such key";

  private ManualOfStore() {}

  static void pages(Map<String, Page> pages) {
    writing(pages);
    reading(pages);
    members(pages);
  }

  /** Those beyond the ones of all commands. */
  static List<String> exitCodes(String path) {
    List<String> codes = new ArrayList<>();
    if (path.equals("koi kv") || path.equals("koi")) {
      codes.addAll(List.of(ALREADY, FALSE, NOTHING, NO_FOLDER, NO_KEY));
    }
    Command command = Manual.command(path);
    if (command == Command.KV_IF) {
      codes.addAll(List.of(ALREADY, FALSE, NOTHING));
    } else if (command == Command.KV_CAS) {
      codes.add(FALSE);
    } else if (command == Command.KV_LIST || command == Command.KV_EXPORT) {
      codes.add(NO_FOLDER);
    } else if (command == Command.KV_GET || command == Command.KV_UNSET) {
      codes.add(NO_KEY);
    }
    return codes;
  }

  private static void writing(Map<String, Page> pages) {
    page(pages, "koi kv",
        "Reads and writes the store. A write succeeds once a majority of the electors has it on disk. The"
            + " store needs cluster.electors. Put -- before a key, VALUE or NEW that starts with a dash,"
            + " unless it is a number.",
        "koi kv set site/owner a", "koi kv get site/owner");
    page(pages, "koi kv set",
        "Sets the value of a key. A key is a path such as a/b/c, and never a folder too; a value has 32"
            + " KiB at most. A trailing newline on standard input is dropped.",
        "koi kv set site/owner a",
        "koi kv set site/motd - < motd.txt  # the contents of a file",
        "koi kv set -- site/offset --5  # a value that starts with a dash");
    page(pages, "koi kv unset",
        "Removes a key. Folders that become empty are removed too.",
        "koi kv unset site/owner");
    page(pages, "koi kv if",
        "Sets a key if its current value meets a condition. The test and the write are atomic. The"
            + " operators are those of test(1); a numeric comparison is false unless both sides are"
            + " integers.",
        "koi kv if site/owner = a set b  # hand over, unless somebody else has",
        "koi kv if site/tick -lt 10 set 10");
    page(pages, "koi kv cas",
        "Sets a key if its revision is unchanged. REVISION is the one that 'koi kv get -o json' returned;"
            + " 0: the key must not exist.",
        "koi kv cas site/lock 0 \"$HOSTNAME\"  # the first writer gets the lock",
        "koi kv cas site/lock 4711 --unset");
    page(pages, "koi kv import",
        "Imports the output of 'koi kv export'. Other keys stay as they are. Up to 56 KiB is written"
            + " atomically; more is split into atomic parts, in key order. Keys below"
            + " koi/ are left out. Asks first on a terminal; elsewhere --yes is needed.",
        "koi kv import --yes site.json",
        "koi -H 10.1.0.1 kv export site | koi kv import --yes  # from another cluster");
    page(pages, "koi noop",
        "Commits an empty entry to check that the store accepts writes. It succeeds once a majority has the"
            + " entry on disk.",
        "koi noop");
  }

  private static void reading(Map<String, Page> pages) {
    page(pages, "koi kv get",
        "Prints the value of a key. It is the latest one, whichever node is asked; without a quorum only"
            + " --stale works.",
        "koi kv get site/owner",
        "koi kv get site/owner -o json | jq .revision  # for koi kv cas",
        "koi kv get --stale site/owner  # also when cut off");
    page(pages, "koi kv list",
        "Prints what is directly below a folder. One name a line, folders with a slash behind them;"
            + " without KEY what is at the top.",
        "koi kv list site");
    page(pages, "koi kv watch",
        "Prints what is at and below a key, then each change. One a line: the key, a blank, the"
            + " value, in which newline, return, tab and backslash are \\n, \\r, \\t, \\\\ and other control"
            + " characters \\uXXXX; a removed key is followed by \\gone. Of several changes of a key"
            + " in quick succession at least the last is shown. It goes on until Ctrl-C, also while there"
            + " is no leader.",
        "koi kv watch site",
        "koi kv watch site -o json | jq -c '[.key, .value]'  # value null: removed");
    page(pages, "koi kv export",
        "Prints all keys and values at and below a key. Each line is a JSON object with key and"
            + " value, in the order of the keys; what changes meanwhile may be in it or not.",
        "koi kv export > all.json",
        "koi kv export --stale site > site.json  # without a quorum");
  }

  private static void members(Map<String, Page> pages) {
    page(pages, "koi member",
        "Lists and changes the members of the store. Members are added or removed one at a time, without"
            + " downtime.",
        "koi member list");
    page(pages, "koi member list",
        "Shows the members that keep the store. Lists the leader, voters and learners, each with its log"
            + " position and last contact.",
        "koi member list", "koi member list -w  # refresh every second");
    page(pages, "koi member add",
        "Adds a node to the store. It starts as a learner, which replicates the store and has no vote.",
        "koi member add d");
    page(pages, "koi member remove",
        "Removes a node from the store. Asks first on a terminal; elsewhere --yes is needed.",
        "koi member remove c --yes");
    page(pages, "koi member promote",
        "Makes a learner a voter. It waits until the learner has caught up, or --timeout is over.",
        "koi member promote d");
    page(pages, "koi member transfer",
        "Transfers the leadership to another member. Without NODE koi picks the best placed one.",
        "koi member transfer b");
  }

  private static void page(Map<String, Page> pages, String path, String about, String... shown) {
    pages.put(path, new Page(Purpose.STORE, about, shown));
  }
}
