package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import dev.koi.drivers.mariadb.plan.OptionFile;
import dev.koi.drivers.mariadb.plan.SettingsRules;
import dev.koi.drivers.mariadb.plan.TlsRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The administrator's option file, and those that the driver makes from it. */
public record Configuration(Instance db) {

  /** The file that the server reads first; empty if the machine has none. */
  public String source() {
    if (db.call().has("MARIADB_CONFIG")) {
      return db.call().folder().resolve(db.call().get("MARIADB_CONFIG")).toString();
    }
    return Stream.of("/etc/mysql/my.cnf", "/etc/my.cnf")
        .filter(file -> Files.exists(Path.of(file)))
        .findFirst()
        .orElse("");
  }

  public ServerOptions sourceOptions() {
    return source().isEmpty()
        ? new ServerOptions(Map.of())
        : ServerOptions.parse(
            new Command(db.call(), db.program(), "--defaults-file=" + source(), "--print-defaults")
                .run()
                .orFail("MariaDB cannot read " + source()));
  }

  /** Those of the file with the service's settings over them. It fails for what koi cannot use. */
  public ServerOptions options() {
    ServerOptions source = sourceOptions();
    List<String> refusals = new ArrayList<>(SettingsRules.settingRefusals(db.call()));
    refusals.addAll(SettingsRules.optionRefusals(source(), source, db.data().toString()));
    Map<String, String> values = new LinkedHashMap<>(source.values());
    values.putAll(SettingsRules.settings(db.call()).values());
    ServerOptions options = new ServerOptions(values);
    if (TlsRules.isRequired(db.call()) && TlsRules.isTurnedOff(options)) {
      refusals.add("tls require: an option such as skip_ssl turns TLS off. Remove one of the two.");
    }
    if (!refusals.isEmpty()) {
      throw new Failure(String.join("\n", refusals));
    }
    return options;
  }

  /** Where local clients expect it, if its folder exists and it is not another server's. */
  public Path socket(ServerOptions options) {
    Path named = db.data().resolve(options.get("socket"));
    boolean isOwn =
        SettingsRules.settings(db.call()).values().containsKey("socket")
            || named.startsWith(db.data())
            || describesThisData(options);
    return isOwn && !options.get("socket").isEmpty() && Files.isWritable(Disk.parent(named))
        ? named
        : db.state("mysqld.sock");
  }

  /** Debian's file names no data directory, and so means the server's default. */
  private boolean describesThisData(ServerOptions options) {
    Stream<String> named =
        options.get("datadir").isEmpty()
            ? Stream.of("/var/lib/mysql", "/var/lib/mariadb")
            : Stream.of(options.get("datadir"));
    return named
        .map(Path::of)
        .anyMatch(one -> one.equals(db.data()) || Disk.isSame(one, db.data()));
  }

  public List<String> serviceLines(ServerOptions options) {
    return OptionFile.service(db.call(), source(), socket(options).toString());
  }

  public Path file() {
    return db.state("my.cnf");
  }

  public void write(Path file, ServerOptions options) {
    List<String> lines = new ArrayList<>(serviceLines(options));
    lines.addAll(OptionFile.standby(db.state().toString(), db.standbyId()));
    if (!OptionFile.flushesRelayLog(db.call())) {
      lines.add("sync_relay_log=0");
    }
    lines.addAll(new OwnCertificate(db).optionLines(options));
    lines.addAll(servingLines(options));
    Disk.publish(file, Text.ofLines(lines));
  }

  /** What only the server for clients gets, and none that works on a copy beside it. */
  public List<String> servingLines(ServerOptions options) {
    List<String> lines = new ArrayList<>(new IssuedCertificate(db).optionLines(options));
    lines.addAll(new BufferPool(db).optionLines(options));
    return lines;
  }

  /** Has the server read a file and print its variables. It opens no table, and writes nothing. */
  public Command.Result describe(Path file) {
    // The file's folder stands for a data directory without tables, so a start needs no room in
    // /tmp.
    return new Command(
            db.call(),
            db.program(),
            "--defaults-file=" + file,
            "--datadir=" + Disk.parent(file),
            "--skip-log-error",
            "--help",
            "--verbose")
        .within(60)
        .run();
  }

  public void noteScheduler(ServerOptions options) {
    if (options.isOn("event_scheduler")) {
      db.set(Marker.SCHEDULES_EVENTS);
    } else {
      db.clear(Marker.SCHEDULES_EVENTS);
    }
  }

  public void noteSettings(Marker marker) {
    db.note(marker, db.call().get("KOI_SETTINGS"));
  }

  public ServerOptions notedSettings(Marker marker) {
    Map<String, String> variables = Map.of("KOI_SETTINGS", Disk.read(db.file(marker)).strip());
    return SettingsRules.settings(new Invocation("", db.call().folder(), variables));
  }
}
