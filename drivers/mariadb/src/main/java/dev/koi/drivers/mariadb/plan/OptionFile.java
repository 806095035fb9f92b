package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.mariadb.facts.CommitFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The text of the option files that the driver writes. Of two values, the server takes the later.
 */
public final class OptionFile {
  /** It rises when koi's own options change so that running servers should restart. */
  public static final String VERSION = "2";

  public static final String BINARY_LOG = "koi-bin";
  public static final String RELAY_LOG = "koi-relay";

  /** The administrator's files and the service's settings override these. */
  private static final List<String> DEFAULTS =
      List.of(
          "binlog_expire_logs_seconds=864000",
          "binlog_row_event_max_size=1M", // a standby flushes each event
          "log_bin_trust_function_creators=ON", // as without a binary log; row format makes it safe
          "loose_slave_connections_needed_for_purge=0", // else a standby's log never expires
          "max_binlog_size=64M",
          "max_relay_log_size=16M",
          "replicate_annotate_row_events=OFF",
          "slave_parallel_threads=4");

  /** SAFETY Q1. {@code status} restores these, since SET GLOBAL can change them. */
  private static final List<String> DURABILITY =
      List.of(
          "sync_binlog", "sync_relay_log", "innodb_flush_log_at_trx_commit", "gtid_strict_mode");

  /** They stay relative, so that a server on a copy never opens the files of the service's own. */
  static final List<String> FOLDERS =
      List.of(
          "innodb_data_home_dir",
          "innodb_log_group_home_dir",
          "innodb_undo_directory",
          "aria_log_dir_path");

  private static final List<String> REPLICATION =
      List.of(
          "read_only=ON",
          "skip_slave_start=ON",
          "event_scheduler=OFF",
          "init_rpl_role=MASTER",
          "log_slave_updates=ON",
          "binlog_format=ROW",
          "binlog_checksum=CRC32",
          "relay_log=" + RELAY_LOG,
          "relay_log_index=" + RELAY_LOG + ".index",
          "relay_log_purge=ON",
          "relay_log_recovery=OFF",
          "replicate_events_marked_for_skip=REPLICATE",
          "slave_net_timeout=4",
          // koi's accounts differ between the nodes, so a statement may name one that is missing.
          "slave_skip_errors=1133,1141,1147,1269,1396",
          "slave_exec_mode=STRICT",
          "rpl_semi_sync_master_enabled=OFF",
          "rpl_semi_sync_master_timeout=" + CommitFacts.TIMEOUT_MILLIS,
          "rpl_semi_sync_master_wait_point=AFTER_SYNC",
          "rpl_semi_sync_master_wait_no_slave=ON",
          "rpl_semi_sync_slave_enabled=OFF",
          "rpl_semi_sync_slave_kill_conn_timeout=1",
          "skip_networking=OFF");

  private OptionFile() {}

  /** What the service asks for, and what also holds after it is handed back. */
  public static List<String> service(Invocation call, String config, String socket) {
    List<String> lines = new ArrayList<>(List.of("[mariadbd]"));
    lines.addAll(DEFAULTS);
    if (!config.isEmpty()) {
      lines.addAll(List.of("!include " + config, "[mariadbd]"));
    }
    SettingsRules.spelled(call).forEach((name, value) -> lines.add(option(name, value)));
    lines.add(option("datadir", call.require("MARIADB_DATA")));
    FOLDERS.forEach(name -> lines.add(option(name, "./")));
    lines.add(option("socket", socket));
    lines.add(option("port", call.require("MARIADB_PORT")));
    lines.add(option("bind_address", call.get("LISTEN", "*")));
    lines.add("ignore_db_dirs=.koi");
    lines.add("ignore_db_dirs=lost+found"); // mariadb-backup then skips it too
    for (String part : List.of("cert", "key", "ca")) {
      String file = call.get("TLS_" + part.toUpperCase(Locale.ROOT));
      if (!file.isEmpty()) {
        lines.add(option("ssl_" + part, file.startsWith("/") ? file : call.folder() + "/" + file));
      }
    }
    return lines;
  }

  /** What makes a server use the binary log that koi has begun. */
  public static List<String> binaryLog() {
    return List.of("log_bin=" + BINARY_LOG, "log_bin_index=" + BINARY_LOG + ".index");
  }

  /** What makes a server a standby without a source. SAFETY Q6. */
  public static List<String> standby(String state, long id) {
    List<String> lines = new ArrayList<>(REPLICATION);
    lines.addAll(binaryLog());
    DURABILITY.forEach(name -> lines.add(name + "=1"));
    lines.add("server_id=" + id);
    lines.add("gtid_domain_id=" + id);
    lines.add(option("master_info_file", state + "/master.info"));
    lines.add(option("relay_log_info_file", state + "/relay-log.info"));
    lines.add(option("pid_file", state + "/server.pid"));
    lines.add(option("init_file", state + "/init.sql"));
    return lines;
  }

  /** Whether a standby flushes each event before it acknowledges. SAFETY Q10. */
  public static boolean flushesRelayLog(Invocation call) {
    return !call.get("FLUSH_RELAY_LOG").equals("false");
  }

  /** The names that a service's settings must not have. */
  static boolean isManaged(String name) {
    return !name.equals("event_scheduler")
        && (standby("", 0).stream().anyMatch(line -> line.startsWith(name + "="))
            || List.of("datadir", "user", "log_basename", "skip_grant_tables").contains(name));
  }

  public static String option(String name, String value) {
    return name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }
}
