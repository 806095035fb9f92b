package dev.koi.cli.command;

import dev.koi.wire.api.Command;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The table of commands for people: what each is for, what happens, examples. Help, the man page,
 * the completion and docs/commands.md are made of it and of the options that the parser knows, so
 * that none of them can say anything else.
 */
final class Manual {

  /** What one wants to do: the order and the headings of the list in {@code koi --help}. */
  enum Purpose {
    LOOK("Inspect the cluster"),
    MASTER("Choose the master"),
    NODE("Work on nodes and services"),
    PACKAGE("Run failover packages"),
    STORE("Use the replicated key-value store"),
    FILES("Write and check configurations and keys"),
    OTHER("About koi itself");

    private final String heading;

    Purpose(String heading) {
      this.heading = heading;
    }

    String heading() {
      return heading;
    }
  }

  /** An example: what to type, and what for; empty if that is plain. */
  record Example(String command, String why) {}

  /** One command's; the first sentence of {@code about} is what lists of commands show. */
  record Page(Purpose purpose, String about, List<Example> shown) {

    Page(Purpose purpose, String about, String... shown) {
      this(purpose, about, examples(shown));
    }

    private static List<Example> examples(String... shown) {
      List<Example> examples = new ArrayList<>();
      for (String line : shown) {
        int mark = line.indexOf("  # ");
        examples.add(
            mark < 0
                ? new Example(line, "")
                : new Example(line.substring(0, mark).strip(), line.substring(mark + 4)));
      }
      return List.copyOf(examples);
    }

    String summary() {
      int end = about.indexOf(". ") + 1;
      return end == 0 ? about : about.substring(0, end);
    }

    String more() {
      return about.substring(summary().length()).strip();
    }
  }

  private static final Map<String, Page> PAGES = new LinkedHashMap<>();

  static {
    page("koi", Purpose.OTHER, "Shows and controls a koi high-availability cluster.",
        "koi status  # the state of the cluster, from any node",
        "koi promote b  # make node b the master, and wait until it is",
        "koi demote --reason 'new disk'  # no master until 'koi elect'",
        "koi -f ./b/koi.conf local  # ask the daemon of this configuration",
        "koi -H 10.0.0.2 status  # ask a remote node, with the key of koi.conf");
    look();
    events();
    steer();
    ManualOfStore.pages(PAGES);
    files();
    page("koi version", Purpose.OTHER, "Prints the version.", "koi version");
  }

  private Manual() {}

  private static void look() {
    page("koi status", Purpose.LOOK,
        "Shows the cluster as its leader sees it. The verdict comes first (OK, DEGRADED, NO MASTER, NO QUORUM"
            + ", MAINTENANCE), then groups, nodes and problems with the next step, each with its age; with a"
            + " NODE only what is about that one. OK means that a failover would work: the store commits, no"
            + " node has lost a folder that it needs, and a standby could take over, unless there is none or"
            + " all were stopped by order. -o wide also shows the optional privileges that a node lacks."
            + " Of more than 8 groups it lists only those that need attention; -o wide lists all.",
        "koi status  # the verdict is also the exit code: 0 or 4",
        "koi status -w  # refresh every second",
        "koi status b  # one node, with all of its services",
        "koi status --group db  # one group",
        "koi status -o json | jq -r '.groups[].master'  # for programs",
        "until koi status -C; do sleep 1; done");
    page("koi tree", Purpose.LOOK,
        "Shows nodes and their services as a tree. Each service is followed by its running script and any"
            + " failure. With more than 8 groups, services that are well and idle are counted;"
            + " -o wide lists them.",
        "koi tree");
    page("koi local", Purpose.LOOK,
        "Shows the state of this daemon. It answers even when no other node is reachable.",
        "koi local",
        "koi local -o json | jq -r .state");
    page("koi failures", Purpose.LOOK, "Shows the last ten failures of services: when, where, what.",
        "koi failures",
        "koi failures -o json | jq -r '.failures[-1].what'");
  }

  private static void events() {
    page("koi events", Purpose.LOOK,
        "Shows what happened in the cluster, and why. The last 50 events: leaders lost and"
            + " elected, which node was granted a group and why, promotions and demotions with their"
            + " duration,"
            + " scripts that failed, nodes that fell silent, orders and who gave them. The events of all"
            + " nodes form one timeline, by the clock of the queried node; with a NODE, only events on or"
            + " about that node. A time followed by ~ is approximate, because that node was cut off. Here"
            + " -f means --follow; use --file for the configuration.",
        "koi events",
        "koi events -f  # keep printing new events until Ctrl-C",
        "koi events b --since 10m  # what happened at b, or is about it, in ten minutes",
        "koi events -n 1000 -o json | jq -r 'select(.what == \"granted\") | .why'");
  }

  private static void steer() {
    page("koi promote", Purpose.MASTER,
        "Makes this node the master. The old master is demoted first, the new one promoted once that is"
            + " confirmed; ends manual mode; waits until it is done.",
        "koi promote b --reason 'kernel update on a'",
        "koi promote b --group db",
        "koi promote b --timeout 2m  # give up waiting after 2 minutes; the move continues");
    page("koi demote", Purpose.MASTER,
        "Demotes the master. No master is elected (manual mode) until 'koi elect' or 'koi promote'.",
        "koi demote --reason 'restore from backup'");
    page("koi elect", Purpose.MASTER, "Leaves manual mode: a master is elected.", "koi elect");
    page("koi start", Purpose.NODE,
        "Starts the services that 'koi stop' stopped. Acts on this node, or on NODE.",
        "koi start",
        "koi start b");
    page("koi stop", Purpose.NODE,
        "Demotes and stops the services. Acts on this node, or on NODE; if it was master, another node"
            + " takes over. They stay stopped until 'koi start', even if the daemon restarts.",
        "koi stop b --reason 'new disk'");
    page("koi recover", Purpose.NODE,
        "Clears failures and retries at once. Without NODE it acts on every failed node. Like every order,"
            + " it prints on standard error what it waits for once it has taken 2 s, except with -o json.",
        "koi recover",
        "koi recover b");
    page("koi confirm-dead", Purpose.NODE,
        "Confirms that a node is permanently down. Use it for a destroyed, wiped or stolen machine when"
            + " 'koi status' names this command: the node held the group when it became unreachable, and"
            + " its demotion is not confirmed. Refused while any node hears it. If its services are still"
            + " running there will be two masters: check first, or power it off.",
        "koi confirm-dead b --reason 'power supply burnt, unplugged'",
        "koi confirm-dead b --yes --reason 'wiped'  # in a script, without a prompt");
    page("koi maintenance", Purpose.NODE,
        "Switches maintenance of the cluster, a group or a node. While it is on, no script runs there, no"
            + " master is elected and promoted services stay promoted, so you can work on them by hand."
            + " When it ends, koi checks the status of every service.",
        "koi maintenance on --reason 'database upgrade'",
        "koi maintenance on --group db --for 2h  # ends by itself",
        "koi maintenance on --node b",
        "koi maintenance off --node b",
        "koi maintenance off");
    page("koi reconfigure", Purpose.NODE,
        "Reloads the configuration of a node. A setting that cannot change in place restarts the services"
            + " and moves the master; the output names such settings. Without NODE it acts on this node.",
        "koi reconfigure",
        "koi reconfigure b  # that of another node");
  }

  private static void files() {
    page("koi init", Purpose.FILES,
        "Writes a koi.conf and a key. Without --address it creates a cluster of this node, and prints tokens"
            + " for 'koi join' on the others. With --loopback it writes a whole cluster on this machine. Of"
            + " the nodes that it knows by name all keep the store (cluster.electors), unless --electors"
            + " names fewer.",
        "koi init  # the first node",
        "koi init --name a --address a=10.0.0.1,b=10.0.0.2,c=10.0.0.3",
        "koi init --address db-1,db-2,db-3  # nodes that are called like their hosts",
        "koi init --name w --no-runner --address a=10.0.0.1,b=10.0.0.2,w=10.0.0.3  # w only votes",
        "koi init --loopback 3 --folder ./demo  # to try koi out");
    page("koi config", Purpose.FILES, "Reads, checks and edits configurations.", "koi config check");
    page("koi config check", Purpose.FILES,
        "Checks a configuration. Prints all problems with file, line and column, then what it promises about"
            + " a failover. A key file that cannot be used and a group's class that this machine cannot hold"
            + " are errors, so run it on the node itself. It also lists the optional privileges that koinode"
            + " would lack if you started it.",
        "koi config check",
        "koi config check -f /etc/koi/koi.conf");
    page("koi config list", Purpose.FILES,
        "Prints every key that has an effect, its value, and the file and line that say so. A password is not"
            + " shown.",
        "koi config list",
        "koi config list -o json | jq -r '.keys[] | select(.file) | .name'  # what is written");
    page("koi config get", Purpose.FILES,
        "Prints the value of one key. That is the default if the key is not set.",
        "koi config get node.port");
    page("koi config set", Purpose.FILES,
        "Changes the value of a key in the file. Comments, layout and quotes stay; a missing key or"
            + " section is added. It is checked before it is written: what would be an error changes nothing."
            + " Of several"
            + " files the last that has the key is edited, also one that is included; else the last.",
        "koi config set time.profile fast",
        "koi config set cluster.transport '10.0.0.1, 10.0.0.2, 10.0.0.3'",
        "koi config set group.default.prefer a");
    page("koi key", Purpose.FILES, "Makes and rotates the cluster key.", "koi key new /etc/koi/koi.key");
    page("koi key new", Purpose.FILES,
        "Makes a key for cluster.keyfile. The file is readable by its owner only (0600); without one the key"
            + " is printed. All nodes need the same.",
        "koi key new /etc/koi/koi.key");
  }

  /** The page of a command such as {@code koi config check}, null for the library's own. */
  static @Nullable Page page(CommandSpec spec) {
    return spec.userObject() instanceof Documented own ? own.page() : PAGES.get(spec.qualifiedName());
  }

  /** Whether a daemon answers it. */
  static boolean asksADaemon(String path) {
    return path.equals("koi") || path.startsWith("koi token ") || command(path) != null;
  }

  /** Whether it has -w: what only looks, but for the store and events, which are followed in other ways. */
  static boolean isWatchable(String path) {
    Command command = command(path);
    return command != null
        && !command.changesTheCluster()
        && !command.isAboutKeys()
        && command != Command.DOCTOR
        && command != Command.EVENTS;
  }

  /** Whether any node may answer from what it knows, if that is asked for. */
  static boolean canBeStale(Command command) {
    return command == Command.KV_GET || command == Command.KV_LIST || command == Command.KV_EXPORT;
  }

  /** Whether it is accepted before it is done, so that one need not wait for that. */
  static boolean isDoneLater(Command command) {
    return command.changesTheCluster() && !command.isAboutKeys() && !command.isAboutMembers();
  }

  /** Whether the daemon tells why it was given. */
  static boolean keepsTheReason(Command command) {
    return isDoneLater(command) && command != Command.RECONFIGURE && command != Command.HANDOVER;
  }

  /** What --group means for it, null if it takes none. */
  static @Nullable String groupOption(Command command) {
    return switch (command) {
      case PROMOTE, DEMOTE, ELECT -> "The group to act on (default: the group 'default').";
      case START, STOP, RECOVER, CONFIRM_DEAD -> "Only this group (default: all of the node's).";
      case MAINTENANCE -> "Only this group.";
      case STATUS, FAILURES, EVENTS -> "Show only what is about this group.";
      default -> null;
    };
  }

  /** The command behind a path such as {@code koi kv get}, null if a daemon has no part in it. */
  static @Nullable Command command(String path) {
    if (path.equals("koi tree")) {
      return Command.STATUS;
    }
    if (path.equals("koi package start")) {
      return Command.PACKAGE_RUN;
    }
    return path.startsWith("koi ") ? Command.named(path.substring(4)) : null;
  }

  /** How a command ends, as {@code code:meaning}. */
  static List<String> exitCodes(String path) {
    List<String> codes = new ArrayList<>(List.of("0:done", "1:refused or failed", "2:wrong arguments"));
    if (asksADaemon(path) || Set.of("koi exec", "koi join").contains(path)) {
      codes.add("3:no daemon reachable, or no quorum in time");
    }
    if (path.equals("koi") || path.equals("koi status")) {
      codes.add("4:(status) any verdict but OK and MAINTENANCE");
    }
    if (path.equals("koi doctor")) {
      codes.removeLast(); // a node that is not reached is a finding
      codes.add("4:there are findings");
    }
    codes.addAll(ManualOfStore.exitCodes(path));
    if (path.equals("koi") || path.equals("koi exec")) {
      codes.addAll(ExecCommand.EXIT_CODES);
    }
    return codes;
  }

  private static void page(String path, Purpose purpose, String about, String... shown) {
    PAGES.put(path, new Page(purpose, about, shown));
  }
}
