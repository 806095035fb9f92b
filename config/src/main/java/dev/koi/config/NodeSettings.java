package dev.koi.config;

import dev.koi.config.Configuration.LogLevel;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Section {@code node}. */
final class NodeSettings {

  static final Setting<NodeName> NAME =
      Setting.optional(
          "node.name",
          new Kind.Name(),
          "the host's name at the first start",
          "What this node is called; `koinode -n` wins.");

  static final Setting<ZoneName> ZONE =
      Setting.optional(
          "node.zone",
          new Kind.Zone(),
          "no zone",
          "The room or data centre of this node. koi then prepares for the loss of any one"
              + " [zone](../explanation/zones.md).")
          .inPlace();

  static final Setting<Boolean> DISTANT =
      Setting.of(
          "node.distant",
          new Kind.Flag(),
          "false",
          "Whether this node is a [copy for disasters](../how-to/disaster-recovery.md): it has no vote,"
              + " delays no commit, and becomes master only by order.")
          .inPlace();

  static final Setting<Boolean> ELECTOR =
      Setting.of("node.elector", new Kind.Flag(), "true", "Whether it takes part in the election.");

  static final Setting<Boolean> RUNNER =
      Setting.of("node.runner", new Kind.Flag(), "false", "Whether it runs services.");

  static final Setting<Integer> PORT =
      Setting.of("node.port", new Kind.Whole(1, 65535), "42012", "UDP port of the cluster.");

  static final Setting<Boolean> MAINTENANCE =
      Setting.of(
          "node.maintenance",
          new Kind.Flag(),
          "false",
          "Whether a new cluster starts in maintenance. A node that has run before ignores it: `koi"
              + " maintenance on`.")
          .atStartOnly();

  static final Setting<Boolean> REUSE_ADDRESS =
      Setting.of(
          "node.reuse_address",
          new Kind.Flag(),
          "true",
          "Whether other programs of this machine may receive from the same multicast group and port"
              + " (SO_REUSEADDR); two daemons on one node.port are refused in any case.");

  static final Setting<Boolean> INCREMENT_PORT =
      Setting.of(
          "node.increment_port",
          new Kind.Flag(),
          "false",
          "Whether the next port is tried when one is taken, up to 1000 of them. The others find such a"
              + " node by hearing it, or by multicast: what they have configured leads to node.port.");

  static final Setting<LogLevel> LOGLEVEL =
      Setting.of("node.loglevel", new Kind.Choice<>(levels()), "info", "How much goes to the log.")
          .inPlace();

  static final Setting<Boolean> FORCE_RESTART =
      Setting.of(
          "node.force_restart",
          new Kind.Flag(),
          "false",
          "Whether a reload of the configuration always restarts the services and moves the master.")
          .inPlace();

  static final Setting<Boolean> CLUSTER_SCRIPTS =
      Setting.of(
          "node.cluster_scripts",
          new Kind.Flag(),
          "true",
          "Whether it installs what the [cluster definition](definition.md#who-may-change-it) would have it"
              + " run: services other than addresses, fence agents and hooks.")
          .inPlace();

  static final Setting<Integer> PRIORITY =
      Setting.of(
          "node.priority",
          new Kind.Whole(-1000, 1000),
          "0",
          "Without `cluster.electors`: who leads, the highest priority, and among equals the highest node"
              + " id. With them only -1000 counts: a node that is no runner then [passes the lead"
              + " on](../how-to/witness.md#who-leads). It never decides who is master.")
          .inPlace();

  static final Setting<String> STATE_DIR =
      Setting.of(
          "node.state_dir",
          new Kind.Place("folder"),
          "/var/lib/koi",
          "Where the store, epochs and the node's id are kept; made (mode 0700) when missing; for one"
              + " daemon only.");

  static final Setting<String> RUN_DIR =
      Setting.of(
          "node.run_dir",
          new Kind.Place("folder"),
          "/run/koi",
          "Where the socket `koi.sock` is; made (mode 0700) when missing; for one daemon only."
              + " Nobody but root and the daemon's user may write there.");

  static final Setting<String> LOGFILE =
      Setting.optional(
          "node.logfile",
          new Kind.Place("file"),
          "/var/log/koi/NAME.log",
          "The file of `--log file`.")
          .inPlace();

  static final Setting<Boolean> GUARD =
      Setting.of(
          "node.guard",
          new Kind.Switch(),
          "on",
          "Whether two processes beside the daemon end its services when the lease ends or the daemon"
              + " dies; status warns when it is off.");

  static final Setting<Boolean> REBOOTS =
      Setting.of(
          "node.last_resort",
          new Kind.Choice<>(lastResorts()),
          "none",
          "What the guards do with a machine on which a demotion is not confirmed within"
              + " lease_hard + guard_budget.");

  static final List<Setting<?>> ALL =
      List.of(
          NAME,
          ZONE,
          DISTANT,
          ELECTOR,
          RUNNER,
          PORT,
          PRIORITY,
          MAINTENANCE,
          LOGLEVEL,
          LOGFILE,
          STATE_DIR,
          RUN_DIR,
          GUARD,
          REBOOTS,
          INCREMENT_PORT,
          REUSE_ADDRESS,
          FORCE_RESTART,
          CLUSTER_SCRIPTS);

  private NodeSettings() {}

  private static Map<String, Boolean> lastResorts() {
    Map<String, Boolean> reboots = new LinkedHashMap<>();
    reboots.put("none", false);
    reboots.put("reboot", true);
    return reboots;
  }

  private static Map<String, LogLevel> levels() {
    Map<String, LogLevel> levels = new LinkedHashMap<>();
    levels.put("trace", LogLevel.TRACE);
    levels.put("info", LogLevel.INFO);
    levels.put("warn", LogLevel.WARN);
    levels.put("error", LogLevel.ERROR);
    return levels;
  }
}
