package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns what the server and the repository say into problems and notices. */
public record HealthRules(Invocation call, ServerFacts server) {

  /** What endangers or prevents commits, now or after a failover to this node. */
  public List<Finding> commits(boolean inDefinition) {
    String node = call.node();
    List<Finding> findings = new ArrayList<>();
    if (!server.fsync()) {
      findings.add(
          Finding.problem(
              "POSTGRESQL_FSYNC_OFF",
              "fsync is off on " + node + ": a power cut can corrupt the database",
              "set fsync = on and reload"));
    }
    if (!server.asyncCommits().isEmpty()) {
      String lowered = server.asyncCommits() + (server.isPrimary() ? "" : " on " + node);
      String allow =
          inDefinition
              ? "set the service's parameter allow_async_commits in the cluster definition"
              : "add ALLOW_ASYNC_COMMITS true to the environment in service.conf";
      findings.add(
          Finding.problem(
                  "POSTGRESQL_ASYNC_COMMITS",
                  "synchronous_commit is " + lowered + ": a failover can lose acknowledged commits",
                  "set it to on; if that is intended, " + allow)
              .noticeUnless(!call.flag("ALLOW_ASYNC_COMMITS")));
    }
    if (server.connectionsLeft() <= 0) {
      findings.add(
          Finding.critical(
              "POSTGRESQL_OUT_OF_CONNECTIONS",
              "PostgreSQL on " + node + " is out of connections",
              "close idle sessions, or raise max_connections"));
    }
    if (server.readOnly().equals("server")) {
      String refusal =
          server.isPrimary() ? "refuses writes" : "on " + node + " would refuse writes as master";
      findings.add(
          Finding.critical(
              "POSTGRESQL_READ_ONLY",
              "PostgreSQL " + refusal + ": default_transaction_read_only is on",
              "set it to off and reload, and reset it with ALTER ROLE ALL if that has set it"));
    } else if (!server.readOnly().isEmpty()) {
      findings.add(
          Finding.notice(
              "POSTGRESQL_DATABASE_READ_ONLY",
              "The database "
                  + server.readOnly()
                  + " refuses writes: default_transaction_read_only is on",
              "unless that is intended, reset it with ALTER DATABASE"));
    }
    return findings;
  }

  public String primaryReport() {
    String report = "primary, " + server.standbys() + " streaming";
    if (!server.fsync()) {
      return report + ", UNSAFE: fsync is off";
    }
    if (!server.asyncCommits().isEmpty()) {
      return report + ", UNSAFE: synchronous_commit is " + server.asyncCommits();
    }
    return server.syncSetting().isEmpty() ? report + ", commits wait for no standby" : report;
  }

  /**
   * Whether more WAL waits for the archive than a standby keeps, so that a failover would leave a
   * gap.
   */
  public boolean isArchiveBehind(long waitingFiles) {
    return waitingFiles > Math.max(4, server.keptSegments());
  }

  /**
   * The line that nodes compare. An older leader would take the file for a setting that the older
   * nodes lack.
   */
  public String comparison(String rulesChecksum, String settings) {
    boolean withRules = call.featureLevel() >= 4 && !rulesChecksum.isEmpty();
    return "KOI_COMPARE " + (withRules ? "/pg_hba.conf=" + rulesChecksum + " " : "") + settings;
  }

  /** What a line of the file {@code facts} means for the administrator. */
  public Optional<Finding> fact(String name, String value) {
    String node = call.node();
    String reload = "`koi reload " + call.service() + "`";
    return Optional.ofNullable(
        switch (name) {
          case "collation" ->
              Finding.notice(
                  "POSTGRESQL_COLLATION_VERSION",
                  "Indexes may be wrong on "
                      + node
                      + ": its collation version is not that of the database "
                      + value,
                  "once all nodes have the same system, run REINDEX and"
                      + " ALTER DATABASE NAME REFRESH COLLATION VERSION");
          case "overridden" -> {
            boolean archive =
                call.has("STANZA")
                    && Text.containsAny(
                        value, "archive_command", "archive_library", "archive_mode");
            yield Finding.problem(
                    "POSTGRESQL_SETTINGS_OVERRIDDEN",
                    "ALTER SYSTEM on " + node + " overrides the service's settings: " + value,
                    "run ALTER SYSTEM RESET for each there, then "
                        + reload
                        + (archive ? ", and take a backup" : ""))
                .noticeUnless(archive);
          }
          case "unapplied" ->
              call.has("KOI_SETTINGS") || call.has("STANZA")
                  ? Finding.notice(
                      "POSTGRESQL_SETTINGS_NOT_LOADED",
                      "PostgreSQL on " + node + " has not read the service's settings",
                      "run " + reload)
                  : null;
          case "managed" ->
              Finding.notice(
                  "POSTGRESQL_SETTINGS_IGNORED",
                  "These settings are ignored, because koi manages them: " + value,
                  "remove them");
          case "logical" -> unsafeSlots(value);
          case "unsynchronized" ->
              Finding.notice(
                  "POSTGRESQL_SLOT_NOT_SYNCHRONIZED",
                  node + " does not copy the master's logical slots, so a failover could lose them",
                  "leave sync_replication_slots and hot_standby_feedback on, and let each slot's"
                      + " consumer read on; the server's log there has the cause");
          case "published" ->
              Finding.notice(
                  "POSTGRESQL_PROBE_PUBLISHED",
                  "The probe writes nothing, because the publication "
                      + value
                      + " includes its tables",
                  "run DROP SCHEMA koi_probe CASCADE in the database postgres, or publish only"
                      + " your own tables");
          case "slots_lost" ->
              Finding.problem(
                      "POSTGRESQL_SLOT_LOST",
                      "These replication slots on "
                          + node
                          + " have lost the WAL that they need: "
                          + value,
                      "drop each with pg_drop_replication_slot and set its consumer up again;"
                          + " max_slot_wal_keep_size is the limit")
                  .fromLevel(4, call);
          case "slots_unreserved" ->
              Finding.problem(
                      "POSTGRESQL_SLOT_LOSING_WAL",
                      "These replication slots on "
                          + node
                          + " lose their WAL at the next checkpoint: "
                          + value,
                      "let their consumers read on, or raise max_slot_wal_keep_size")
                  .fromLevel(4, call);
          case "slots_left", "slots_left_long" ->
              Finding.problem(
                      "POSTGRESQL_SLOT_LEFT_BEHIND",
                      "These unused slots on the standby "
                          + node
                          + " keep WAL, and can hold back vacuum on the master: "
                          + value,
                      "unless their consumers return to that node, drop them there with"
                          + " pg_drop_replication_slot")
                  .noticeUnless(name.equals("slots_left_long"))
                  .fromLevel(5, call);
          case "subscription" ->
              Finding.problem(
                      "POSTGRESQL_ASYNC_COMMITS",
                      "The subscription "
                          + value
                          + " waits for no standby: a failover can lose its rows",
                      "run `ALTER SUBSCRIPTION "
                          + value
                          + " SET (synchronous_commit = on)` in its database")
                  .noticeUnless(!call.flag("ALLOW_ASYNC_COMMITS"))
                  .fromLevel(5, call);
          case "unstartable" ->
              Finding.problem(
                      "POSTGRESQL_CONFIGURATION_INVALID",
                      "PostgreSQL on " + node + " would not work after a restart, with " + value,
                      "undo that with ALTER SYSTEM RESET there, or in the file that sets it")
                  .fromLevel(5, call);
          case "slots_wal" ->
              Finding.notice(
                  "POSTGRESQL_SLOT_HOLDS_WAL",
                  "These replication slots on " + node + " hold back much WAL: " + value,
                  "let their consumers read on, or drop the slots that nothing needs");
          case "slots_vacuum" ->
              Finding.notice(
                  "POSTGRESQL_SLOT_HOLDS_VACUUM",
                  "These replication slots on " + node + " hold back vacuum: " + value,
                  "let their consumers read on, or drop the slots that nothing needs");
          case "slots_standby" ->
              Finding.notice(
                  "POSTGRESQL_STANDBY_SLOT_LOST",
                  "The standbys of these slots on "
                      + node
                      + " will need the archive or a clone: "
                      + value,
                  "bring them back; max_slot_wal_keep_size limits the WAL that is kept for them");
          case "lacks" ->
              new Finding(
                      "POSTGRESQL_MACHINE_INCOMPLETE",
                      // A standby counts as a warning all the same, and is the last successor.
                      server.isPrimary() ? Finding.Severity.WARNING : Finding.Severity.CRITICAL,
                      "A database %s not work on %s, which lacks %s"
                          .formatted(server.isPrimary() ? "does" : "would", node, value),
                      "give all nodes the same packages, locales and folders, or drop what uses"
                          + " them")
                  .fromLevel(4, call);
          case "extensions" ->
              Finding.notice(
                  "POSTGRESQL_EXTENSION_MISSING",
                  "These extensions are not installed on "
                      + node
                      + ", or in an older version: "
                      + value,
                  "install the same packages on all nodes");
          case "collations" ->
              Finding.notice(
                  "POSTGRESQL_COLLATION_VERSION",
                  "Indexes may be wrong on "
                      + node
                      + ", which has another version of these collations: "
                      + value,
                  "once all nodes have the same system, run REINDEX and ALTER COLLATION NAME"
                      + " REFRESH VERSION");
          case "versions" -> olderVersion(value);
          case "failed" ->
              Finding.problem(
                      "CHECK_IMPOSSIBLE",
                      "koi cannot check all settings and slots on " + node + ": " + value,
                      "correct that; the server's log has the query")
                  .fromLevel(5, call);
          case "patroni" ->
              Finding.problem(
                  "POSTGRESQL_PATRONI_RUNNING",
                  "Patroni runs on " + node + ", and may stop or promote its server",
                  "stop and disable it there");
          default -> null;
        });
  }

  /** A later minor version reads the WAL of an earlier one, but the reverse is not promised. */
  private @Nullable Finding olderVersion(String ownAndMasters) {
    String what = "the versions of a standby and its master";
    List<Long> versions =
        Text.fields(what, ownAndMasters, 2).stream().map(each -> Text.number(what, each)).toList();
    long own = versions.getFirst();
    long masters = versions.getLast();
    return own >= masters
        ? null
        : Finding.notice(
            "POSTGRESQL_OLDER_VERSION",
            "%s runs PostgreSQL %d.%d, and its master %d.%d"
                .formatted(call.node(), own / 10000, own % 10000, masters / 10000, masters % 10000),
            "upgrade its packages, then run `koi restart " + call.service() + "`");
  }

  private Finding unsafeSlots(String names) {
    if (!server.isPrimary()) {
      return Finding.notice(
          "POSTGRESQL_SLOT_NOT_SYNCHRONIZED",
          "A failover to "
              + call.node()
              + " would lose these logical slots, which it has not synchronized yet: "
              + names,
          "let their consumers read on");
    }
    return Finding.notice(
        "POSTGRESQL_SLOT_WITHOUT_FAILOVER",
        "A failover would lose these logical slots: " + names,
        call.flag("LOGICAL_SLOTS")
            ? "create them with the option failover"
            : "with PostgreSQL 17 or newer, set logical_slots");
  }

  /**
   * An empty database has nothing to archive, and must pass the roll-out that comes before a
   * restore.
   */
  public Optional<Finding> repository(RepositoryNote note, boolean awaitsRestore) {
    String stanza = call.get("STANZA") + note.place();
    String here = "The repository of pgBackRest on " + call.node();
    return Optional.ofNullable(
        switch (note.state()) {
          case OK, NEW -> null;
          case FAILING ->
              Finding.problem(
                  "POSTGRESQL_REPOSITORY_FAILING",
                  "The repository of pgBackRest fails on " + call.node() + ": " + note.cause(),
                  "let the service's user reach, read and write it");
          case LOST ->
              Finding.problem(
                  "POSTGRESQL_STANZA_LOST",
                  here + " no longer has the stanza " + stanza,
                  "mount it; if it was emptied on purpose, run `koi replica backup`");
          case UNSHARED ->
              Finding.problem(
                  "POSTGRESQL_REPOSITORY_NOT_SHARED",
                  here + " lacks the stanza " + stanza + ", which the master sees",
                  "give all nodes the same repository, such as one on NFS or S3");
          case FOREIGN ->
              Finding.problem(
                      "POSTGRESQL_STANZA_FOREIGN",
                      "The stanza " + stanza + " holds the backups of another database",
                      "choose another stanza, or bring that database back"
                          + " with `koi replica restore --to latest`"
                          + (awaitsRestore && new DeclaredDatabase(call).isDeclared()
                              ? "; `koi database begin` uses this empty one, without backups"
                              : ""))
                  .noticeUnless(!awaitsRestore);
          case OLDER ->
              Finding.problem(
                  "POSTGRESQL_STANZA_OLDER",
                  "The stanza " + stanza + " holds the backups of an older version of PostgreSQL",
                  "after pg_upgrade, run `koi replica backup`; else use another stanza, or that"
                      + " version");
        });
  }
}
