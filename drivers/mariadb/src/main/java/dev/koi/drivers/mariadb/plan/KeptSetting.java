package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.mariadb.facts.Row;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings that the driver relies on, and that SET GLOBAL can change. SAFETY Q1 and Q8. */
public enum KeptSetting {
  SYNC_BINLOG(Kind.FLUSH),
  INNODB_FLUSH_LOG_AT_TRX_COMMIT(Kind.FLUSH),
  SYNC_RELAY_LOG(Kind.FLUSH),
  BINLOG_FORMAT(Kind.PLAIN),
  GTID_STRICT_MODE(Kind.PLAIN),
  SLAVE_EXEC_MODE(Kind.PLAIN),
  SLAVE_NET_TIMEOUT(Kind.PLAIN),
  SERVER_ID(Kind.IDENTITY),
  GTID_DOMAIN_ID(Kind.IDENTITY),
  READ_ONLY(Kind.OF_STANDBY),
  EVENT_SCHEDULER(Kind.OF_STANDBY),
  RPL_SEMI_SYNC_MASTER_ENABLED(Kind.OF_STANDBY),
  REPLICATE_EVENTS_MARKED_FOR_SKIP(Kind.FILTER);

  /** What another value means, and when the setting is kept. */
  public enum Kind {
    PLAIN,
    /** Commits may not have reached the disk. */
    FLUSH,
    /** A promotion changes it, so it is kept only while none can be under way. */
    IDENTITY,
    OF_STANDBY,
    /** A standby may have left transactions out. */
    FILTER
  }

  private final Kind kind;

  KeptSetting(Kind kind) {
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  public String variable() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Its value in these lines of an option file, of which the last one counts. */
  public Optional<String> in(List<String> options) {
    return options.reversed().stream()
        .filter(line -> line.startsWith(variable() + "="))
        .findFirst()
        .map(line -> Text.after(line, "="));
  }

  /** Those that differ from the options. */
  public static List<KeptSetting> changed(
      Row values, List<String> options, boolean isPrimary, boolean isRoleSettled) {
    return Stream.of(values())
        .filter(setting ->
            switch (setting.kind) {
              case PLAIN, FLUSH -> true;
              case IDENTITY -> isRoleSettled;
              case OF_STANDBY, FILTER -> !isPrimary;
            })
        .filter(setting ->
            setting
                .in(options)
                .filter(wanted -> !plain(wanted).equals(plain(values.text(setting.variable()))))
                .isPresent())
        .toList();
  }

  private static String plain(String value) {
    return Map.of("ON", "1", "OFF", "0").getOrDefault(value, value);
  }
}
