package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.DatabaseOwner;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import dev.koi.drivers.mariadb.io.Configuration;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.OtherFolders;
import dev.koi.drivers.mariadb.io.OwnerAccount;
import dev.koi.drivers.mariadb.io.Repository;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.plan.SettingsRules;
import dev.koi.drivers.mariadb.plan.TlsRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Refuses an installation, data or settings that the template cannot use. It changes nothing. */
public record Check(Instance db) {

  public void installation() {
    String version =
        new Command(db.call(), db.program(), "--version")
            .run()
            .orFail("Cannot run " + db.program());
    SettingsRules.programRefusal(db.program().toString(), version).ifPresent(Check::refuse);
    SettingsRules.untested(version).ifPresent(db.out()::line);
    for (String tool : List.of("mariadb", "mariadb-install-db", "mariadb-backup", "mbstream")) {
      if (db.findTool(tool).isEmpty()) {
        refuse(tool + " is missing. Install the packages mariadb-server and mariadb-backup.");
      }
    }
    String data = db.data().toString();
    if (!data.matches("[\\w./@+-]{1,80}")) {
      refuse(
          "data: MariaDB's tools need a path of up to 80 letters, digits and ._@+-/, not " + data);
    }
    SettingsRules.dataRefusal(data, Disk.names(db.data())).ifPresent(Check::refuse);
    Configuration configuration = new Configuration(db);
    ServerOptions options = configuration.options();
    String named = options.get("datadir");
    if (data.equals("/var/lib/mysql") && !SettingsRules.isDataDirectory(named, data)) {
      refuse(
          "%s has the data in %s. Give data=%s.".formatted(configuration.source(), named, named));
    }
    new OtherFolders(db).unreadable(this::ignoredFolders).ifPresent(this::warnOfUnreadable);
    for (String obstacle : SettingsRules.standbyObstacles(options, db.call())) {
      if (!db.has(Marker.KOI_MEMBER)) {
        refuse(obstacle);
      }
      db.out().line(obstacle);
    }
    if (options.values().keySet().stream().anyMatch(name -> name.contains("_key_management"))) {
      db.out()
          .line(
              "The rows of encrypted tables are not encrypted in the binary log, the relay log and"
                  + " their archive. Backups do not include the keys.");
    }
  }

  /** The ignore_db_dirs with which the server would start. */
  String ignoredFolders() {
    return judged(new Configuration(db).options(), false).get("ignore_db_dirs");
  }

  /** A single server without backups works with such a folder. */
  private void warnOfUnreadable(String cause) {
    db.out()
        .line(
            "KOI_CAUTION can have no standby and no backup while %s (%s)"
                .formatted(cause, OtherFolders.ADVICE));
  }

  /** Has the server itself judge the settings. */
  public void settings() {
    ServerOptions options = new Configuration(db).options();
    if (db.call().changes("TLS_CA", "settings.file_key_management_filename")
        && !db.call().catchesUp()) {
      SettingsRules.standbyObstacles(options, db.call()).forEach(Check::refuse);
    }
    String pool = "innodb_buffer_pool_size";
    long bytes = Text.number(pool, judged(options, true).get(pool));
    Processes.memory().objection(pool, bytes).ifPresent(why -> refuse(why));
    if (Repository.isConfigured(db) && db.call().changes("BACKUP_FOLDER")) {
      Path backups = new Repository(db).folder();
      if (!Files.isWritable(backups) || backups.startsWith(db.data())) {
        refuse(
            "backup_folder: %s must be writable for %s, and outside the data directory."
                .formatted(backups, Processes.user()));
      }
    }
    for (String variable : List.of("TLS_CERT", "TLS_KEY", "TLS_CA")) {
      Path file = db.call().folder().resolve(db.call().get(variable));
      if (db.call().has(variable) && !Disk.read(file).contains("-----BEGIN ")) {
        refuse(variable.toLowerCase(Locale.ROOT) + ": " + file + " is missing, or is no PEM file.");
      }
    }
    if (db.call().has("KOI_CHANGED")
        && db.call().changes("TLS_MODE")
        && !db.call().catchesUp()
        && TlsRules.isRequired(db.call())
        && new Server(db).isReady()) {
      warnOfPlainClients();
    }
    Server server = new Server(db);
    new DatabaseOwner(db.call())
        .validate(
            db.out(),
            new OwnerAccount(
                db, () -> server.isRunning() ? server.connect() : server.connectToOutside()),
            () -> server.isPrimary() || (!db.has(Marker.KOI_MEMBER) && server.runsOutside()));
  }

  /** Without the performance schema, the server does not say which sessions use TLS. */
  private void warnOfPlainClients() {
    try (Connection session = new Server(db).connect()) {
      session
          .query(
              "SELECT CONCAT(user, ' from ', REGEXP_REPLACE(host, ':[0-9]+$', '')) AS client"
                  + " FROM information_schema.processlist"
                  + " WHERE host LIKE '%:%' AND user NOT LIKE 'koi\\_%' ORDER BY 1 LIMIT 1")
          .forEach(row ->
              db.out()
                  .line(
                      "KOI_CAUTION would reject its connected clients unless they use TLS,"
                          + " such as the user "
                          + row.text("client")));
    } catch (Failure e) {
      db.out().line("The connected clients were not listed: " + e.text());
    }
  }

  /**
   * Returns the variables with which the installed server would start.
   *
   * @param isStrict also a warning about one of the service's settings refuses them
   */
  ServerOptions judged(ServerOptions options, boolean isStrict) {
    Configuration configuration = new Configuration(db);
    Path folder = Disk.makeUniqueFolder(Path.of(db.call().get("TMPDIR", "/tmp")), "koi-mariadb-");
    try {
      Path file = folder.resolve("my.cnf");
      configuration.write(file, options);
      Command.Result result = configuration.describe(file);
      ServerOptions own =
          isStrict ? SettingsRules.settings(db.call()) : new ServerOptions(Map.of());
      List<String> objections = SettingsRules.objections(result.errors(), own);
      if (!result.ok() || !objections.isEmpty()) {
        refuse(
            "MariaDB refuses the settings: "
                + (objections.isEmpty() ? result.errors() : String.join("; ", objections)));
      }
      return ServerOptions.parseHelp(result.out());
    } finally {
      Disk.deleteTree(folder);
    }
  }

  private static void refuse(String reason) {
    throw new Failure(reason);
  }
}
