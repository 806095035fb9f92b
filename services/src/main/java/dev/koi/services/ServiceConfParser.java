package dev.koi.services;

import dev.koi.config.Closest;
import dev.koi.config.DurationSlips;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Parsed;
import dev.koi.config.info.Position;
import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.service.BackupSchedule;
import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.Dependencies;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.Probing;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServicePlace;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.StandbyOf;
import dev.koi.core.service.VipAddress;
import dev.koi.core.service.VipRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns the entries of a service.conf into options, and collects every error. */
final class ServiceConfParser {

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
    return Closest.to(key, ServiceKeys.NAMES.stream());
  }

  ServiceConf result() {
    collectKeys();
    ServiceType type = type();
    String role = find(ServiceKeys.ROLE);
    ServiceOptions options =
        new ServiceOptions(
            type,
            find(ServiceKeys.USER),
            environment(),
            role == null ? null : ServiceRole.valueOf(role.toUpperCase(Locale.ROOT)),
            timeouts(),
            find(ServiceKeys.STATUS_INTERVAL),
            get(ServiceKeys.FALL),
            get(ServiceKeys.RISE),
            replication(),
            leftovers(),
            settings(),
            standbyOf(),
            get(ServiceKeys.ON_FAILURE).equals("rank"),
            probing(),
            find(ServiceKeys.SUSPEND),
            dependencies());
    var _ = get(ServiceKeys.ACCEPT_UNFENCED); // Only the check of a change uses the value.
    checkCombinations(options);
    if (options.ranksOnly()) {
      RankingChecks.objection(options).ifPresent(why -> refuse("on_failure", why));
    }
    entries.forEach((key, entry) -> positions.put(key, entry.at()));
    errors.sort(Comparator.comparingInt(error -> error.at().line()));
    return new ServiceConf(options, true, errors, parsed.warnings(), positions, slips());
  }

  private Map<String, Duration> timeouts() {
    Map<String, Duration> timeouts = new HashMap<>();
    for (String key : writtenKeys(ServiceKey.Trait.ACTION_TIMEOUT)) {
      value(key, ServiceValues::duration)
          .ifPresent(time -> timeouts.put(key.replace(ServiceKeys.TIMEOUT_SUFFIX, ""), time));
    }
    return timeouts;
  }

  private List<String> writtenKeys(ServiceKey.Trait trait) {
    return entries.keySet().stream().filter(key -> ServiceKeys.has(key, trait)).toList();
  }

  private List<Mistake> slips() {
    List<Mistake> slips = new ArrayList<>();
    entries.forEach((key, entry) -> {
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
      if (!ServiceKeys.NAMES.contains(entry.key())) {
        if (previous == null || !sameLine(previous, entry)) {
          error(entry.at(), "unknown key '" + entry.key() + "'" + keyHint(entry.key()));
        } else if (ServiceKeys.NAMES.contains(previous.key())) {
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
    return ServiceKeys.has(key, ServiceKey.Trait.REPEATABLE)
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
    Optional<String> chosen = value("type", ServiceKeys.TYPE.format()::read);
    if (chosen.isEmpty() && entries.containsKey("type")) {
      return new ServiceType.Scripts();
    }
    String word = chosen.orElse("script");
    entries.forEach((key, entry) -> {
      List<String> owners = ServiceKeys.named(key).orElseThrow().types();
      if (!owners.isEmpty() && !owners.contains(word)) {
        String needed = "'type " + String.join("' or 'type ", owners) + "'";
        error(entry.at(), key + " needs " + needed + ", but the type is " + word);
      }
    });
    Optional<? extends ServiceType> type =
        switch (word) {
          case "vip" -> vip();
          case "link" -> link();
          case "run" -> required(ServiceKeys.COMMAND);
          case "systemd" -> required(ServiceKeys.UNIT);
          case "ocf" -> {
            Map<String, String> params = section(ServiceKeys.PARAMS);
            yield required(ServiceKeys.AGENT, text -> ServiceValues.ocf(text, params));
          }
          default -> Optional.empty();
        };
    return type.isPresent() ? type.get() : new ServiceType.Scripts();
  }

  private Optional<ServiceType.Vip> vip() {
    String device = find(ServiceKeys.INTERFACE);
    Duration probeTime = find(ServiceKeys.PROBE_TIME);
    boolean resets = get(ServiceKeys.RESET_CONNECTIONS);
    require("address");
    List<VipAddress> addresses =
        distinctValues(
            ServiceKeys.ADDRESS, text -> NetworkValues.address(text, device), VipAddress::key);
    boolean ipv6 = !addresses.isEmpty() && addresses.stream().allMatch(VipAddress::isIpv6);
    List<VipRoute> routes =
        distinctValues(ServiceKeys.ROUTE, text -> NetworkValues.route(text, ipv6), VipRoute::key);
    return addresses.isEmpty()
        ? Optional.empty()
        : Optional.of(new ServiceType.Vip(addresses, routes, probeTime, resets));
  }

  private Optional<ServiceType.Link> link() {
    List<String> interfaces =
        distinctValues(ServiceKeys.INTERFACE, NetworkValues::device, name -> name);
    String gateway = find(ServiceKeys.GATEWAY);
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
      ServiceKey<?> declared, Function<String, T> reader, Function<T, String> identity) {
    String key = declared.name();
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
    return section(ServiceKeys.ENVIRONMENT);
  }

  private ServiceOptions.@Nullable Replicated replication() {
    boolean replicated = get(ServiceKeys.REPLICATED);
    int syncReplicas = get(ServiceKeys.SYNC_REPLICAS);
    Long maxLag = find(ServiceKeys.MAX_FAILOVER_LAG);
    boolean block = get(ServiceKeys.WITHOUT_STANDBYS).equals("block");
    if (!entries.containsKey("replicated")) {
      writtenKeys(ServiceKey.Trait.REPLICATION)
          .forEach(key -> refuse(key, "it needs 'replicated true'"));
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
    OtherZone otherZone = OtherZone.valueOf(get(ServiceKeys.OTHER_ZONE).toUpperCase(Locale.ROOT));
    if (asynchronous && otherZone == OtherZone.REQUIRE) {
      refuse("other_zone", "with 'sync_replicas 0' no write waits for a standby; remove this line");
      otherZone = OtherZone.PREFER;
    }
    ServiceOptions.Replicated settings =
        new ServiceOptions.Replicated(
            asynchronous ? 0 : Math.max(1, syncReplicas),
            block && !asynchronous,
            List.of(),
            get(ServiceKeys.PROMOTABLE),
            get(ServiceKeys.SYNCHRONOUS),
            asynchronous ? maxLag : null,
            backups());
    return replicated ? settings.with(otherZone) : null;
  }

  private Probing probing() {
    ProbeValues.Port port = find(ServiceKeys.PROBE);
    Duration interval = find(ServiceKeys.PROBE_INTERVAL);
    boolean off = Duration.ZERO.equals(interval);
    if (off || !entries.containsKey("probe_interval")) {
      refuse("probe_failure", "it needs probe_interval");
    }
    if (!entries.containsKey("drill_window")) {
      refuse("drill_fault", "it needs drill_window; for a single drill, use `koi drill --fault`");
    }
    return new Probing(
        port == null ? null : port.number(),
        port == null ? null : port.path(),
        find(ServiceKeys.PROBE_ADDRESS),
        off ? null : interval,
        get(ServiceKeys.PROBE_TIMEOUT),
        get(ServiceKeys.PROBE_FAILURE).equals("move"),
        new Probing.Drills(
            find(ServiceKeys.DRILL_WINDOW),
            get(ServiceKeys.DRILL_FAULT),
            find(ServiceKeys.DRILL_QUERY),
            find(ServiceKeys.DRILL_DATABASE),
            find(ServiceKeys.DRILL_FOLDER)));
  }

  private @Nullable BackupSchedule backups() {
    Duration time = find(ServiceKeys.BACKUP_TIME);
    Duration interval = find(ServiceKeys.BACKUP_INTERVAL);
    return interval == null && time == null
        ? null
        : new BackupSchedule(Objects.requireNonNullElse(interval, Duration.ofDays(1)), time);
  }

  /** Each travels as one line. */
  private Map<String, String> settings() {
    Entry section = entries.get("settings");
    for (Entry entry : section == null ? List.<Entry>of() : section.children()) {
      if (String.valueOf(entry.value()).chars().anyMatch(c -> c == '\n' || c == '\r')) {
        error(entry.valueAt(), "settings: " + entry.key() + ": a value cannot hold a line break");
      }
    }
    return section(ServiceKeys.SETTINGS);
  }

  private @Nullable StandbyOf standbyOf() {
    Long maxLag = find(ServiceKeys.MAX_LAG);
    if (!entries.containsKey("standby_of")) {
      refuse(
          "max_lag",
          "it needs 'standby_of GROUP'; the limit of asynchronous replication is max_failover_lag");
    }
    GroupName group = find(ServiceKeys.STANDBY_OF);
    return group == null ? null : new StandbyOf(group, maxLag);
  }

  private Dependencies dependencies() {
    List<Dependency> after =
        distinctValues(ServiceKeys.AFTER, Dependency::parse, each -> each.place().toString());
    ServicePlace used = find(ServiceKeys.USES);
    DatabaseDriver driver = find(ServiceKeys.DATABASE_DRIVER);
    Map<String, String> values = section(ServiceKeys.DATABASE_LOGIN);
    if (!entries.containsKey("uses")) {
      refuse("database_driver", "it needs 'uses SERVICE'");
    } else if (values.isEmpty() || after.isEmpty()) {
      refuse("uses", "it works only in the cluster definition; apply that with `koi apply`");
    } else if (used != null) {
      try {
        return new Dependencies(after, LoginSection.read(used, values, driver));
      } catch (IllegalArgumentException e) {
        refuse("database_login", String.valueOf(e.getMessage()));
      }
    }
    return new Dependencies(after, null);
  }

  private List<Leftover> leftovers() {
    return parsed.entries().stream()
        .filter(entry -> entry.key().equals("leftover"))
        .flatMap(entry -> value(entry, ServiceKeys.LEFTOVER.format()::read).stream())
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
      for (String key : List.of("standby_of", "after", "uses")) {
        refuse(key, "a replicated service cannot depend on another one; remove this line");
      }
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
    if (Boolean.TRUE.equals(options.suspend()) && type instanceof ServiceType.Ocf) {
      refuse("suspend", "koi cannot freeze what type " + type.word() + " starts; remove this line");
    }
    if (type instanceof ServiceType.Systemd) {
      refuse("user", "systemd starts the unit; set User= in the unit");
      refuse("environment", "systemd starts the unit; set Environment= in the unit");
      if (options.mayBeFrozen() && options.role() != null && options.role() != ServiceRole.MASTER) {
        refuse("suspend", "koi freezes only a unit with the role master; remove this line");
      } else if (options.mayBeFrozen() && !options.leftovers().isEmpty()) {
        refuse("suspend", "koi cannot freeze the leftover " + options.leftovers().getFirst());
      }
    }
  }

  private void refuse(String key, String why) {
    Entry entry = entries.get(key);
    if (entry != null) {
      error(entry.at(), key + ": " + why);
    }
  }

  /** Returns null if the key is absent or wrong, and has no default. */
  private <T> @Nullable T find(ServiceKey<T> key) {
    return value(key.name(), key.format()::read).orElse(key.preset());
  }

  /** Returns the value of a key that has a default. */
  private <T> T get(ServiceKey<T> key) {
    return Objects.requireNonNull(find(key), key.name());
  }

  private <T> Optional<T> required(ServiceKey<T> key) {
    return required(key, key.format()::read);
  }

  private <T> Optional<T> required(ServiceKey<?> key, Function<String, T> reader) {
    require(key.name());
    return value(key.name(), reader);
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

  private Map<String, String> section(ServiceKey<Map<String, String>> declared) {
    String key = declared.name();
    Pattern names = ((ValueFormat.Section) declared.format()).names();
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
    return Collections.unmodifiableMap(values);
  }

  private void error(Position at, String text) {
    errors.add(new Mistake(at, text));
  }
}
