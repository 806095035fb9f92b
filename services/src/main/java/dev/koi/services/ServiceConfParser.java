package dev.koi.services;

import dev.koi.config.Closest;
import dev.koi.config.DurationSlips;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Parsed;
import dev.koi.config.info.Position;
import dev.koi.config.text.LagAmounts;
import dev.koi.core.guard.Leftover;
import dev.koi.core.service.BackupSchedule;
import dev.koi.core.service.DrillFault;
import dev.koi.core.service.Probing;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.StandbyOf;
import dev.koi.core.service.VipAddress;
import dev.koi.core.service.VipRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the entries of a service.conf into options, and collects every error. */
final class ServiceConfParser {

  static final List<String> TYPES = List.of("script", "vip", "link", "run", "systemd", "ocf");

  private static final List<String> TIMED_ACTIONS =
      List.of(
          "start",
          "stop",
          "promote",
          "demote",
          "status",
          "failed",
          "position",
          "follow",
          "sync",
          "backup",
          "restore");

  /** The keys that only some types have, with those types. */
  private static final Map<String, List<String>> TYPES_OF_KEY =
      Map.of(
          "address", List.of("vip"),
          "route", List.of("vip"),
          "interface", List.of("vip", "link"),
          "probe_time", List.of("vip"),
          "gateway", List.of("link"),
          "command", List.of("run"),
          "unit", List.of("systemd"),
          "agent", List.of("ocf"),
          "params", List.of("ocf"));

  private static final List<String> REPLICATION_KEYS =
      List.of(
          "sync_replicas",
          "without_standbys",
          "position_timeout",
          "follow_timeout",
          "sync_timeout",
          "backup_timeout",
          "restore_timeout",
          "promotable",
          "synchronous",
          "max_failover_lag",
          "backup_interval",
          "backup_time");

  static final List<String> KEYS =
      Stream.of(
              Stream.of("type", "user", "environment", "role", "status_interval", "fall", "rise"),
              Stream.of("replicated", "sync_replicas", "without_standbys", "leftover"),
              Stream.of("settings", "promotable", "synchronous", "max_failover_lag"),
              Stream.of("backup_interval", "backup_time", "standby_of", "max_lag"),
              Stream.of("on_failure"),
              ProbeValues.KEYS.stream(),
              TIMED_ACTIONS.stream().map(action -> action + "_timeout"),
              TYPES_OF_KEY.keySet().stream().sorted())
          .flatMap(keys -> keys)
          .toList();

  private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
  private static final Pattern PARAMETER = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]*");

  /** A launch request holds 1,024 arguments and variables in 256 KiB, the daemon's own included. */
  private static final int MAX_SECTION_ENTRIES = 200;

  private static final int MAX_SECTION_CHARS = 16 * 1024;

  /** Of addresses, of routes and of interfaces. Every report of the node names each address. */
  private static final int MAX_REPEATS = 128;

  private final Parsed parsed;
  private final Map<String, Position> positions = new HashMap<>();
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final List<Mistake> errors;

  ServiceConfParser(Parsed parsed) {
    this.parsed = parsed;
    errors = new ArrayList<>(parsed.mistakes());
  }

  static Optional<String> closestKey(String key) {
    return Closest.to(key, KEYS.stream());
  }

  ServiceConf result() {
    collectKeys();
    ServiceType type = type();
    Map<String, Duration> timeouts = new HashMap<>();
    for (String action : TIMED_ACTIONS) {
      value(action + "_timeout", ServiceValues::duration)
          .ifPresent(time -> timeouts.put(action, time));
    }
    ServiceOptions options =
        new ServiceOptions(
            type,
            value("user", ServiceValues::user).orElse(null),
            environment(),
            choice("role", List.of("master", "standby", "any"))
                .map(word -> ServiceRole.valueOf(word.toUpperCase(Locale.ROOT)))
                .orElse(null),
            timeouts,
            value("status_interval", ServiceValues::duration).orElse(null),
            value("fall", ServiceValues::count).orElse(1),
            value("rise", ServiceValues::count).orElse(1),
            replication(),
            leftovers(),
            settings(),
            standbyOf(),
            choice("on_failure", List.of("fail", "rank")).orElse("fail").equals("rank"),
            probing());
    checkCombinations(options);
    if (options.ranksOnly()) {
      RankingChecks.objection(options).ifPresent(why -> refuse("on_failure", why));
    }
    entries.forEach((key, entry) -> positions.put(key, entry.at()));
    errors.sort(Comparator.comparingInt(error -> error.at().line()));
    return new ServiceConf(options, true, errors, parsed.warnings(), positions, slips());
  }

  private List<Mistake> slips() {
    List<Mistake> slips = new ArrayList<>();
    entries.forEach(
        (key, entry) -> {
          String slip = DurationSlips.find(key, String.valueOf(entry.value()));
          if (slip != null) {
            slips.add(new Mistake(entry.valueAt(), key + ": " + slip));
          }
        });
    return slips;
  }

  private void collectKeys() {
    Entry previous = null;
    for (Entry entry : parsed.entries()) {
      if (!KEYS.contains(entry.key())) {
        if (previous == null || !sameLine(previous, entry)) {
          error(entry.at(), "unknown key '" + entry.key() + "'" + keyHint(entry.key()));
        } else if (KEYS.contains(previous.key())) {
          error(entry.at(), previous.key() + ": " + extraWord(previous, entry));
        }
      } else if (entries.containsKey(entry.key()) && !mayRepeat(entry.key())) {
        int first = entries.get(entry.key()).at().line();
        error(entry.at(), entry.key() + " is set twice, first on line " + first);
      } else {
        entries.putIfAbsent(entry.key(), entry);
      }
      previous = entry;
    }
  }

  private boolean mayRepeat(String key) {
    return ServiceConf.REPEATABLE_KEYS.contains(key)
        && (!key.equals("interface") || "link".equals(Entries.find(parsed.entries(), "type")));
  }

  private static boolean sameLine(Entry first, Entry second) {
    return first.at().line() == second.at().line() && first.at().file().equals(second.at().file());
  }

  private static String extraWord(Entry previous, Entry extra) {
    if (extra.key().startsWith("#")) {
      return "'#' begins a comment only at the start of a line: write ';' here";
    }
    return "=".equals(previous.value())
        ? "write the key and its value with a space only, without '='"
        : "unexpected word '" + extra.key() + "'; put a value with spaces in double quotes";
  }

  private static String keyHint(String key) {
    if (key.contains("=") || key.endsWith(":")) {
      return "; write the key and its value with a space only";
    }
    return closestKey(key).map(meant -> "; did you mean '" + meant + "'?").orElse("");
  }

  private ServiceType type() {
    Optional<String> chosen = choice("type", TYPES);
    if (chosen.isEmpty() && entries.containsKey("type")) {
      return new ServiceType.Scripts();
    }
    String word = chosen.orElse("script");
    entries.forEach(
        (key, entry) -> {
          List<String> owners = TYPES_OF_KEY.getOrDefault(key, List.of(word));
          if (!owners.contains(word)) {
            String needed = "'type " + String.join("' or 'type ", owners) + "'";
            error(entry.at(), key + " needs " + needed + ", but the type is " + word);
          }
        });
    Optional<? extends ServiceType> type =
        switch (word) {
          case "vip" -> vip();
          case "link" -> link();
          case "run" -> required("command", ServiceValues::run);
          case "systemd" -> required("unit", ServiceValues::systemd);
          case "ocf" -> {
            Map<String, String> params = section("params", PARAMETER);
            yield required("agent", text -> ServiceValues.ocf(text, params));
          }
          default -> Optional.empty();
        };
    return type.isPresent() ? type.get() : new ServiceType.Scripts();
  }

  private Optional<ServiceType.Vip> vip() {
    String device = value("interface", NetworkValues::device).orElse(null);
    Duration probeTime = value("probe_time", ServiceValues::probeTime).orElse(null);
    require("address");
    List<VipAddress> addresses =
        distinctValues("address", text -> NetworkValues.address(text, device), VipAddress::key);
    boolean ipv6 = !addresses.isEmpty() && addresses.stream().allMatch(VipAddress::isIpv6);
    List<VipRoute> routes =
        distinctValues("route", text -> NetworkValues.route(text, ipv6), VipRoute::key);
    return addresses.isEmpty()
        ? Optional.empty()
        : Optional.of(new ServiceType.Vip(addresses, routes, probeTime));
  }

  private Optional<ServiceType.Link> link() {
    List<String> interfaces = distinctValues("interface", NetworkValues::device, name -> name);
    String gateway = value("gateway", NetworkValues::gateway).orElse(null);
    if (!entries.containsKey("interface")) {
      if (!entries.containsKey("gateway")) {
        refuse("type", "link needs the key 'interface' or 'gateway'");
      } else if (gateway != null && NetworkValues.isLinkLocalIpv6(gateway)) {
        refuse("gateway", "a link-local address needs the key 'interface'");
      }
    }
    return Optional.of(new ServiceType.Link(interfaces, gateway));
  }

  /**
   * The values of a key that may be repeated.
   *
   * @param identity equal for two values that must not both be there
   */
  private <T> List<T> distinctValues(
      String key, Function<String, T> reader, Function<T, String> identity) {
    List<Entry> lines = parsed.entries().stream().filter(each -> each.key().equals(key)).toList();
    if (lines.size() > MAX_REPEATS) {
      error(lines.get(MAX_REPEATS).at(), key + ": at most " + MAX_REPEATS + " in one service");
    }
    List<T> values = new ArrayList<>();
    for (Entry entry : lines) {
      T value = value(entry, reader).orElse(null);
      if (value == null) {
        continue;
      }
      Position first = positions.putIfAbsent(key + " " + identity.apply(value), entry.at());
      if (first == null) {
        values.add(value);
      } else {
        String hint = key.equals("route") ? "; give one of them another metric or table" : "";
        String what = entry.value() + " repeats the " + key + " on line " + first.line();
        error(entry.at(), key + ": " + what + hint);
      }
    }
    return values;
  }

  private Map<String, String> environment() {
    Entry section = entries.get("environment");
    for (Entry entry : section == null ? List.<Entry>of() : section.children()) {
      if (entry.key().startsWith("KOI_")) {
        error(
            entry.at(),
            "environment: " + entry.key() + ": names that start with KOI_ are reserved");
      }
    }
    return section("environment", VARIABLE);
  }

  private ServiceOptions.@Nullable Replicated replication() {
    boolean replicated =
        choice("replicated", List.of("true", "false")).orElse("false").equals("true");
    int syncReplicas = value("sync_replicas", ServiceValues::syncReplicas).orElse(1);
    Long maxLag = value("max_failover_lag", LagAmounts::parse).orElse(null);
    boolean block =
        choice("without_standbys", List.of("continue", "block")).orElse("").equals("block");
    if (!entries.containsKey("replicated")) {
      REPLICATION_KEYS.forEach(key -> refuse(key, "it needs 'replicated true'"));
    }
    boolean asynchronous = syncReplicas == 0 && maxLag != null;
    if (syncReplicas == 0 && !entries.containsKey("max_failover_lag")) {
      refuse(
          "sync_replicas",
          "with 0 a failover can lose acknowledged writes; say how much with max_failover_lag, such"
              + " as 1MB, or for MariaDB a number of transactions");
    } else if (syncReplicas > 0) {
      refuse(
          "max_failover_lag",
          "it needs 'sync_replicas 0', with which a failover can lose acknowledged writes");
    }
    if (asynchronous && block) {
      refuse(
          "without_standbys",
          "with 'sync_replicas 0' no write waits for a standby; remove this line");
    }
    ServiceOptions.Replicated settings =
        new ServiceOptions.Replicated(
            asynchronous ? 0 : Math.max(1, syncReplicas),
            block && !asynchronous,
            List.of(),
            isNotFalse("promotable"),
            isNotFalse("synchronous"),
            asynchronous ? maxLag : null,
            backups());
    return replicated ? settings : null;
  }

  private Probing probing() {
    ProbeValues.Port port = value("probe", ProbeValues::probe).orElse(null);
    if (!entries.containsKey("probe_interval")) {
      refuse("probe_failure", "it needs probe_interval");
    }
    if (!entries.containsKey("drill_window")) {
      refuse("drill_fault", "it needs drill_window; for a single drill, use `koi drill --fault`");
    }
    return new Probing(
        port == null ? null : port.number(),
        port == null ? null : port.path(),
        value("probe_address", ProbeValues::address).orElse(null),
        value("probe_interval", ProbeValues::interval).orElse(null),
        value("probe_timeout", ServiceValues::duration).orElse(Probing.DEFAULT.timeout()),
        choice("probe_failure", List.of("report", "move")).orElse("report").equals("move"),
        new Probing.Drills(
            value("drill_window", ProbeValues::window).orElse(null),
            value("drill_fault", ProbeValues::scheduledFault).orElse(DrillFault.MOVE),
            value("drill_query", text -> text).orElse(null),
            value("drill_database", text -> text).orElse(null),
            value("drill_folder", ProbeValues::folder).orElse(null)));
  }

  private boolean isNotFalse(String key) {
    return choice(key, List.of("true", "false")).orElse("true").equals("true");
  }

  private @Nullable BackupSchedule backups() {
    Duration time = value("backup_time", ServiceValues::timeOfDay).orElse(null);
    Duration interval =
        value("backup_interval", ServiceValues::duration)
            .orElse(time == null ? null : Duration.ofDays(1));
    if (interval != null && interval.toMinutes() < 1) {
      refuse("backup_interval", "expected at least 1m");
    }
    return interval == null ? null : new BackupSchedule(interval, time);
  }

  /** Each travels as one line. */
  private Map<String, String> settings() {
    Entry section = entries.get("settings");
    for (Entry entry : section == null ? List.<Entry>of() : section.children()) {
      if (String.valueOf(entry.value()).chars().anyMatch(c -> c == '\n' || c == '\r')) {
        error(entry.valueAt(), "settings: " + entry.key() + ": a value cannot hold a line break");
      }
    }
    return section("settings", PARAMETER);
  }

  private @Nullable StandbyOf standbyOf() {
    Long maxLag = value("max_lag", LagAmounts::parse).orElse(null);
    if (!entries.containsKey("standby_of")) {
      refuse(
          "max_lag",
          "it needs 'standby_of GROUP'; the limit of asynchronous replication is max_failover_lag");
    }
    return value("standby_of", ServiceValues::group)
        .map(group -> new StandbyOf(group, maxLag))
        .orElse(null);
  }

  private List<Leftover> leftovers() {
    return parsed.entries().stream()
        .filter(entry -> entry.key().equals("leftover"))
        .flatMap(entry -> value(entry, ServiceValues::leftover).stream())
        .distinct()
        .toList();
  }

  private void checkCombinations(ServiceOptions options) {
    ServiceType type = options.type();
    if (options.replication() != null && !(type instanceof ServiceType.Scripts)) {
      refuse("replicated", "type " + type.word() + " has no position and follow; use type script");
    } else if (options.replication() != null
        && options.role() != null
        && options.role() != ServiceRole.ANY) {
      refuse("role", "a replicated service runs on every node; remove this line");
    }
    if (!(type instanceof ServiceType.Scripts)) {
      refuse("settings", "only scripts can apply them, and the type is " + type.word());
    }
    if (options.replication() != null) {
      refuse("standby_of", "a replicated service cannot depend on another one; remove this line");
    }
    if (type instanceof ServiceType.Vip) {
      refuse("user", "only root can add an address; remove this line");
      if (options.role() != null && options.role() != ServiceRole.MASTER) {
        refuse("role", "an address can be on one node only, so its role is master");
      }
    }
    if (type instanceof ServiceType.Link) {
      refuse("user", "koi checks the links itself; remove this line");
      if (options.role() != null && options.role() != ServiceRole.ANY) {
        refuse("role", "links are checked on every node; remove this line");
      }
    }
    if (type instanceof ServiceType.Systemd) {
      refuse("user", "systemd starts the unit; set User= in the unit");
      refuse("environment", "systemd starts the unit; set Environment= in the unit");
    }
  }

  private void refuse(String key, String why) {
    Entry entry = entries.get(key);
    if (entry != null) {
      error(entry.at(), key + ": " + why);
    }
  }

  private Optional<String> choice(String key, List<String> words) {
    return value(
        key,
        text -> {
          if (words.contains(text)) {
            return text;
          }
          String hint =
              Closest.to(text, words.stream()).map(w -> "; did you mean '" + w + "'?").orElse("");
          throw new IllegalArgumentException(
              "expected one of " + String.join(", ", words) + ", found '" + text + "'" + hint);
        });
  }

  private <T> Optional<T> required(String key, Function<String, T> reader) {
    require(key);
    return value(key, reader);
  }

  private void require(String key) {
    Entry type = entries.get("type");
    if (type != null && !entries.containsKey(key)) {
      error(type.at(), "type " + type.value() + " needs the key '" + key + "'");
    }
  }

  /**
   * Empty if the key is absent or wrong. The reader throws IllegalArgumentException with the cause.
   */
  private <T> Optional<T> value(String key, Function<String, T> reader) {
    Entry entry = entries.get(key);
    return entry == null ? Optional.empty() : value(entry, reader);
  }

  private <T> Optional<T> value(Entry entry, Function<String, T> reader) {
    String key = entry.key();
    String text = plainValue(key, entry);
    if (text == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(reader.apply(text));
    } catch (IllegalArgumentException e) {
      error(entry.valueAt(), key + ": " + e.getMessage());
      return Optional.empty();
    }
  }

  private @Nullable String plainValue(String name, Entry entry) {
    String text = entry.value();
    if (entry.section()) {
      error(entry.at(), name + " takes a value, not a section in braces");
    } else if (entry.valueAt().equals(entry.at())) {
      error(entry.at(), name + " has no value");
    } else if (text != null && text.indexOf('\0') >= 0) {
      error(entry.valueAt(), name + ": a value cannot hold a NUL character");
    } else {
      return text;
    }
    return null;
  }

  private Map<String, String> section(String key, Pattern names) {
    Entry section = entries.get(key);
    if (section == null) {
      return Map.of();
    }
    if (!section.section() || !"".equals(section.value())) {
      error(section.at(), key + " is a section: write " + key + " { NAME value }");
      return Map.of();
    }
    Map<String, String> values = new HashMap<>();
    int size = 0;
    for (Entry entry : section.children()) {
      String name = entry.key();
      if (!names.matcher(name).matches()) {
        error(entry.at(), key + ": expected a name, a space and a value, found '" + name + "'");
        continue;
      }
      String text = plainValue(key + ": " + name, entry);
      if (text != null && values.put(name, text) != null) {
        error(entry.at(), key + ": " + name + " is set twice");
      }
      size += name.length() + (text == null ? 0 : text.length());
    }
    if (values.size() > MAX_SECTION_ENTRIES || size > MAX_SECTION_CHARS) {
      refuse(
          key,
          "at most " + MAX_SECTION_ENTRIES + " entries and " + MAX_SECTION_CHARS + " characters");
    }
    return values;
  }

  private void error(Position at, String text) {
    errors.add(new Mistake(at, text));
  }
}
