package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Decides which settings and parameters a service may not have. */
public final class SettingsRules {
  private static final Pattern MANAGED =
      Pattern.compile(
          "(?i)port|listen_addresses|hot_standby|wal_log_hints|full_page_writes|restart_after_crash"
              + "|recovery_min_apply_delay|recovery_target.*|promote_trigger_file"
              + "|primary_conninfo|primary_slot_name|synchronous_standby_names"
              + "|data_directory|config_file|hba_file|ident_file|include.*");
  private static final String LOWERED = "off|false|no|0|local|remote_write";

  private static final int NEWEST_TESTED = 18;

  private SettingsRules() {}

  /** The warning for a language in {@code settings} that the server's command line overrides. */
  public static Optional<String> translated(Invocation call) {
    return has(call, "lc_messages", "(?!C\\b|POSIX|en_).+")
        ? Optional.of(
            "settings: lc_messages has no effect, because koi reads the server's messages. Set it"
                + " for one database with ALTER DATABASE.")
        : Optional.empty();
  }

  /** The warning for a major version that is newer than any in koi's tests. */
  public static Optional<String> untested(long version) {
    return version <= NEWEST_TESTED
        ? Optional.empty()
        : Optional.of(
            ("This koi was tested with PostgreSQL up to %d, and not with %d."
                    + " Try a failover with `koi drill` before you rely on it.")
                .formatted(NEWEST_TESTED, version));
  }

  /** The names in {@code settings} that koi sets itself, and ignores. */
  public static List<String> managed(Parameters parameters) {
    return parameters.call().settings().keySet().stream()
        .filter(name ->
            MANAGED.matcher(name).matches()
                || (parameters.hasStanza() && name.matches("(?i)archive_(command|library|mode)"))
                || (parameters.keepsLogicalSlots()
                    && name.matches("(?i)wal_level|synchronized_standby_slots")))
        .toList();
  }

  /**
   * Refuses what {@code status} would report as a problem: the roll-out would wait for a healthy
   * node, and then be taken back.
   *
   * @param current gives the value that the server has now, or an empty text
   */
  public static Optional<String> unhealthy(Invocation call, UnaryOperator<String> current) {
    if (!call.has("KOI_CHANGED") || call.catchesUp()) {
      return Optional.empty();
    }
    if (!call.flag("ALLOW_ASYNC_COMMITS")
        && has(call, "synchronous_commit", LOWERED)
        && (call.changes("ALLOW_ASYNC_COMMITS")
            || introduces(call, "synchronous_commit", LOWERED, current))) {
      return Optional.of(
          "settings: with this synchronous_commit a failover can lose acknowledged commits."
              + " If that is intended, also set the parameter allow_async_commits=true.");
    }
    if (introduces(call, "fsync", "off?|f|false|no?|0", current)) {
      return Optional.of(
          "settings: without fsync a power cut can corrupt the database,"
              + " so no node would count as healthy.");
    }
    if (introduces(call, "default_transaction_read_only", "on|t|true|y|yes|1", current)) {
      return Optional.of(
          "settings: with default_transaction_read_only the master would refuse writes,"
              + " and not count as healthy. Set it for one database with ALTER DATABASE.");
    }
    return Optional.empty();
  }

  private static boolean has(Invocation call, String name, String values) {
    return call.settings().entrySet().stream()
        .anyMatch(each ->
            each.getKey().equalsIgnoreCase(name) && each.getValue().matches("(?i)" + values));
  }

  private static boolean introduces(
      Invocation call, String name, String values, UnaryOperator<String> current) {
    return has(call, name, values) && mayChange(call, name) && !current.apply(name).matches(values);
  }

  /** Whether the change that is validated can give this setting another value. */
  public static boolean mayChange(Invocation call, String name) {
    return call.changes("CONFIG_DIR")
        || (name.equals("wal_level") && call.changes("LOGICAL_SLOTS"))
        || Text.lines(call.get("KOI_CHANGED")).stream()
            .anyMatch(("settings." + name)::equalsIgnoreCase);
  }

  /** A server with a logical slot does not start with a lower wal_level. */
  public static Optional<String> unusableSlots(List<String> logicalSlots, String walLevel) {
    return logicalSlots.isEmpty() || walLevel.equals("logical")
        ? Optional.empty()
        : Optional.of(
            "With wal_level %s the server would not start again, because it has the logical slots %s."
                    .formatted(walLevel, String.join(", ", logicalSlots))
                + " Drop them first with pg_drop_replication_slot; the standbys then drop their"
                + " copies.");
  }

  /** Refuses what does not fit together, or does not suit this version of the server. */
  public static Optional<String> contradiction(Parameters parameters, long version) {
    Invocation call = parameters.call();
    if (parameters.keepsLogicalSlots() && version < 17) {
      return Optional.of(
          "logical_slots needs PostgreSQL 17 or newer, and %s is version %d."
              .formatted(call.get("POSTGRES"), version));
    }
    List<String> managed = managed(parameters);
    if (!managed.isEmpty()) {
      return Optional.of(
          "settings: koi manages "
              + String.join(" ", managed)
              + ". Remove that; `koi service templates postgresql` lists parameters.");
    }
    if ((call.has("TLS_CERT") || call.has("TLS_KEY") || call.has("TLS_CA"))
        && !(call.has("TLS_CERT") && call.has("TLS_KEY"))) {
      return Optional.of("TLS needs both tls_cert and tls_key.");
    }
    if (TlsMode.of(call) != TlsMode.OFF && has(call, "ssl", "off?|f|false|no?|0")) {
      return Optional.of("settings: ssl is off, but the parameter tls asks for it. Remove one.");
    }
    return parameters.isRehearsal() && !parameters.hasStanza()
        ? Optional.of("rehearsal needs the parameter stanza.")
        : Optional.empty();
  }
}
