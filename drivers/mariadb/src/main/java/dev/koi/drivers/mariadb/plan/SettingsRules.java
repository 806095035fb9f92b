package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Judges programs, options and settings, and works out how a running server takes a change. */
public final class SettingsRules {
  private static final Map<String, String> PARAMETERS =
      Map.of(
          "port",
          "port",
          "sync_relay_log",
          "flush_relay_log",
          "bind_address",
          "listen",
          "ssl_cert",
          "tls_cert",
          "ssl_key",
          "tls_key",
          "ssl_ca",
          "tls_ca");
  private static final List<String> TABLESPACES =
      List.of("innodb_data_file_path", "innodb_temp_data_file_path");
  private static final Pattern FILTER =
      Pattern.compile("(binlog|replicate)_(wild_)?(do|ignore|rewrite)_(db|table)");
  private static final Pattern VERSION = Pattern.compile(" Ver (\\d{1,4})\\.(\\d{1,4})\\.");

  private static final String LOG_SIZE = "koi.log_megabytes";

  /** The template's parameters that arrive among the settings, and are none of the server's. */
  private static final List<String> OWN_SETTINGS =
      List.of(TlsRules.SETTING, "koi.tls_names", MemoryRules.SETTING, LOG_SIZE);

  private SettingsRules() {}

  public static boolean sizesMemory(Invocation call) {
    return "true".equals(call.settings().get(MemoryRules.SETTING));
  }

  /** The size at which the log of a running server is rotated, if it is. */
  public static Optional<Long> logBytes(Invocation call) {
    return Optional.ofNullable(call.settings().get(LOG_SIZE))
        .map(megabytes -> Text.number("log_megabytes", megabytes) << 20);
  }

  /** The server's settings, as the user has spelled them. */
  static Map<String, String> spelled(Invocation call) {
    Map<String, String> settings = new LinkedHashMap<>(call.settings());
    OWN_SETTINGS.forEach(settings::remove);
    return settings;
  }

  /** Takes the output of {@code --version}. */
  public static Optional<String> programRefusal(String program, String output) {
    Matcher version = VERSION.matcher(output);
    if (!output.contains("MariaDB") || !version.find()) {
      return Optional.of(
          "%s is not MariaDB. Oracle's MySQL has other GTIDs and cannot be used. It says: %s"
              .formatted(program, output));
    }
    int major = Integer.parseInt(version.group(1));
    int minor = Integer.parseInt(version.group(2));
    return major > 10 || (major == 10 && minor >= 11)
        ? Optional.empty()
        : Optional.of(
            "%s is version %d.%d. The template needs 10.11 or newer."
                .formatted(program, major, minor));
  }

  /** The warning for a series that is newer than any in koi's tests. Takes the same output. */
  public static Optional<String> untested(String output) {
    Matcher version = VERSION.matcher(output);
    return version.find()
            && Integer.parseInt(version.group(1)) * 100 + Integer.parseInt(version.group(2)) > 1108
        ? Optional.of(
            ("This koi was tested with MariaDB up to 11.8, and not with %s.%s."
                    + " Try a failover with `koi drill` before you rely on it.")
                .formatted(version.group(1), version.group(2)))
        : Optional.empty();
  }

  /** Takes the names in a data directory. */
  public static Optional<String> dataRefusal(String data, List<String> names) {
    if (names.contains("mysql.ibd")) {
      return Optional.of(
          data + " belongs to Oracle's MySQL, which MariaDB cannot open. Load a dump instead.");
    }
    return names.contains("grastate.dat")
        ? Optional.of(
            data
                + " belongs to a Galera cluster, which chooses its writers itself."
                + " If the node has left that cluster for good, delete grastate.dat.")
        : Optional.empty();
  }

  /** Why a server must not run with these options, which come from that place. */
  public static List<String> optionRefusals(String place, ServerOptions options, String data) {
    List<String> refusals = new ArrayList<>();
    if (options.isOn("wsrep_on")) {
      refusals.add("wsrep_on turns on Galera, which chooses its writers itself");
    }
    if (!options.get("binlog_storage_engine").isEmpty()) {
      refusals.add("binlog_storage_engine has no semi-synchronous replication");
    }
    if (options.isOn("encrypt_binlog")) {
      refusals.add("with encrypt_binlog, koi cannot read the position of a stopped server");
    }
    options
        .values()
        .forEach((name, value) -> {
          if (FILTER.matcher(name).matches() && !value.isEmpty()) {
            refusals.add(name + " would keep commits from the standbys");
          } else if (OptionFile.FOLDERS.contains(name) && !isDataDirectory(value, data)) {
            refusals.add(name + " is not the data directory, so a copy could not replace it");
          } else if (TABLESPACES.contains(name) && namesFolder(value)) {
            refusals.add(
                name
                    + " names a folder, so a copy would use the same files. Give only file"
                    + " names");
          } else if (name.equals("init_file")) {
            refusals.add("koi needs init_file for itself");
          }
        });
    return refusals.stream().map(text -> place + ": " + text + ".").toList();
  }

  /**
   * Why no standby could follow a server with these options. A server alone works with them, so
   * they do not keep it from starting.
   */
  public static List<String> standbyObstacles(ServerOptions options, Invocation call) {
    List<String> obstacles = new ArrayList<>();
    if (locksStandbysOut(options, call)) {
      obstacles.add(
          "require_secure_transport locks the standbys out. Give tls require, or tls_ca, tls_cert"
              + " and tls_key.");
    }
    Path data = Path.of(call.get("MARIADB_DATA"));
    for (String file :
        List.of(
            options.get("file_key_management_filename"),
            Text.after(options.get("file_key_management_filekey"), "FILE:"))) {
      if (!file.isEmpty() && data.resolve(file).normalize().startsWith(data)) {
        obstacles.add(
            "The key file %s is in the data directory, which a copy replaces. Move it elsewhere."
                .formatted(file));
      }
    }
    return obstacles;
  }

  private static boolean locksStandbysOut(ServerOptions options, Invocation call) {
    return options.isOn("require_secure_transport") && !call.has("TLS_CA") && !TlsRules.isOn(call);
  }

  private static boolean namesFolder(String files) {
    return files.replaceAll("(^|;)\\./", "").contains("/");
  }

  public static boolean isDataDirectory(String value, String data) {
    return List.of("", ".", data.replaceAll("/+$", "")).contains(value.replaceAll("/+$", ""));
  }

  public static List<String> settingRefusals(Invocation call) {
    List<String> refusals = new ArrayList<>();
    for (String spelling : spelled(call).keySet()) {
      String name = ServerOptions.name(spelling);
      String base = name.replaceFirst("^(skip|disable|enable)_", "");
      if (!name.matches("[a-z0-9_]+") || name.startsWith("loose_")) {
        refusals.add(spelling + " is not the plain name of a setting");
      } else if (PARAMETERS.containsKey(name)) {
        refusals.add(spelling + " is set by the parameter " + PARAMETERS.get(name));
      } else if (OptionFile.isManaged(name) || OptionFile.isManaged(base)) {
        refusals.add("koi manages " + spelling);
      }
    }
    if (locksStandbysOut(settings(call), call)) {
      refusals.add(
          "require_secure_transport would lock the standbys out, unless you give tls_ca. Use tls"
              + " require instead");
    }
    if (TlsRules.isRequired(call) && TlsRules.isOff(settings(call), "require_secure_transport")) {
      refusals.add("require_secure_transport is off, which contradicts tls require");
    }
    if (call.has("TLS_CERT") != call.has("TLS_KEY")
        || (call.has("TLS_CA") && !call.has("TLS_KEY"))) {
      return List.of("TLS needs both tls_cert and tls_key.");
    }
    return Stream.concat(
            refusals.stream().map(text -> "settings: " + text + "."),
            optionRefusals("settings", settings(call), call.get("MARIADB_DATA")).stream())
        .toList();
  }

  public static ServerOptions settings(Invocation call) {
    Map<String, String> values = new LinkedHashMap<>();
    spelled(call).forEach((name, value) -> values.put(ServerOptions.name(name), value));
    return new ServerOptions(values);
  }

  /** The server only warns of a value that it replaces, and of a name that it completes. */
  public static List<String> objections(String errors, ServerOptions settings) {
    List<String> objections = new ArrayList<>();
    for (String line : Text.lines(errors)) {
      boolean ours =
          settings.values().keySet().stream()
              .anyMatch(name -> ServerOptions.name(line).contains("'" + name + "'"));
      if (line.contains("[ERROR]") || (ours && !line.contains("deprecated"))) {
        objections.add(line.replaceFirst("^.*?\\[\\w+] (Buffered \\w+: )?(\\S*mariadbd: )?", ""));
      }
    }
    return objections;
  }

  /** The names that were added, changed or removed. */
  public static Set<String> changed(ServerOptions before, ServerOptions after) {
    Set<String> names = new TreeSet<>(before.values().keySet());
    names.addAll(after.values().keySet());
    names.removeIf(name -> Objects.equals(before.values().get(name), after.values().get(name)));
    return names;
  }

  /** The statement that gives a running server a value from its own table of variables. */
  public static String assignment(String name, String value) {
    String literal = value.matches("-?\\d+(\\.\\d+)?|TRUE|FALSE") ? value : Sql.text(value);
    return "SET GLOBAL "
        + name
        + " = "
        + (value.equals("(No default value)") ? "DEFAULT" : literal);
  }
}
