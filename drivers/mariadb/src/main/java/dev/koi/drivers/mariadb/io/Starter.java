package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import dev.koi.drivers.mariadb.plan.HistoryRules;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.OptionFile;
import dev.koi.drivers.mariadb.plan.Sql;
import dev.koi.drivers.mariadb.plan.XaRecovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Starts the server, always as a read-only standby without a source. */
public record Starter(Instance db) {

  /** Commits every transaction of the binary log. */
  public void start() {
    start(List.of());
  }

  /** Removes the transactions that InnoDB has only prepared. SAFETY Q5. */
  public void startAndTruncate() {
    // Early releases of 10.11 look at the second option.
    start(List.of("--init-rpl-role=SLAVE", "--rpl-semi-sync-slave-enabled=ON"));
  }

  private void start(List<String> more) {
    Server server = new Server(db);
    if (!server.isRunning()) {
      server.stop();
      launch(more);
    }
    long pid = Text.number("the server's pid", db.read(Marker.PID));
    await(pid, server::isReady, () -> Server.lastError(server.log()));
    try (Connection session = server.connect(600)) {
      Disk.delete(db.file(Marker.STARTING));
      new OwnCertificate(db).createIfUseful(session);
      db.clear(Marker.KOI_NEW_DATABASE);
      if (db.has(Marker.KOI_SEED)) {
        if (!Server.applied(session).includes(GtidState.parse(db.read(Marker.KOI_SEED)))) {
          throw new Failure(
              "MariaDB did not take its GTID state: " + Server.lastError(server.log()));
        }
        if (db.has(Marker.KOI_BEHIND)) { // A copy has the gtid_slave_pos of its master.
          String tips = GtidState.parse(db.read(Marker.KOI_SEED)).tips().text();
          session.run("SET GLOBAL gtid_slave_pos = " + Sql.text(tips));
        }
        db.clear(Marker.KOI_SEED);
      }
      if (db.has(Marker.CRASHED_IN)) {
        recoverXa(session);
      }
      new History(db).watch(session);
    }
    DataUpgrade upgrade = new DataUpgrade(db, db.data());
    if (upgrade.isDue()) {
      upgrade.run(Path.of(db.read(Marker.SOCKET)), pid, db.state());
      server.stop(); // It has read the old system tables, and has no port.
      upgrade.finish();
      start(List.of());
    }
    db.clear(Marker.WAITING);
  }

  private void recoverXa(Connection session) {
    XaRecovery recovery =
        new XaRecovery(
            session.query("XA RECOVER FORMAT = 'SQL'").stream()
                .map(row -> row.text("data"))
                .toList());
    // A transaction that fills a file is finished after the next one has begun.
    long first = Text.number("the log of the crash", db.read(Marker.CRASHED_IN)) - 1;
    for (Path file : new Logs(db.data()).binaryLogsFrom(first)) {
      LogFile.read(
          file,
          (_, event) -> {
            if (event.preparesXa()) {
              recovery.addPrepare();
            } else {
              recovery.addStatement(event.shortStatement());
            }
          });
    }
    for (String statement : recovery.unfinished()) {
      db.out().line("Finishing what a crash has interrupted: " + statement);
      session.query(statement, Connection.PATIENT);
      session.run("FLUSH LOCAL ENGINE LOGS");
    }
    if (recovery.hasLostPrepared()) {
      new History(db).markBroken(HistoryRules.Break.XA_LOST);
    }
    db.clear(Marker.CRASHED_IN);
  }

  /** The server binds any address, so a wrong one would show only after its promotion. */
  private void requireOwnAddress() {
    String listen = db.call().get("LISTEN", "*");
    if (!listen.equals("*") && Stream.of(listen.split(",")).noneMatch(Starter::isOwnAddress)) {
      throw new Failure("listen: " + db.call().node() + " does not have the address " + listen);
    }
  }

  private static boolean isOwnAddress(String host) {
    try {
      InetAddress address = InetAddress.getByName(host.strip());
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      throw new Failure("listen: " + e.getMessage(), e);
    }
  }

  private void launch(List<String> more) {
    requireOwnAddress();
    new History(db).check();
    Configuration configuration = new Configuration(db);
    ServerOptions options = configuration.options();
    DataUpgrade upgrade = new DataUpgrade(db, db.data());
    new IssuedCertificate(db).prepare(options);
    BufferPool memory = new BufferPool(db);
    memory.noteShare();
    memory.noteOwner(options);
    configuration.write(configuration.file(), options);
    upgrade.admitServer(
        () -> configuration.describe(configuration.file()).orFail("MariaDB refuses the settings."));
    configuration.noteSettings(Marker.SETTINGS_STARTED);
    configuration.noteSettings(Marker.SETTINGS_APPLIED);
    db.note(Marker.OPTIONS_VERSION, OptionFile.VERSION);
    configuration.noteScheduler(options);
    db.note(Marker.SOCKET, configuration.socket(options));
    db.clear(Marker.PENDING, Marker.SURVEY, Marker.ASSIGNMENT, Marker.UNPROTECTED);
    db.clear(Marker.PROMOTION, Marker.ARCHIVE_ERROR, Marker.LAST_BACKUP, Marker.RAISED_LIMIT);
    db.clear(
        Marker.PROBED,
        Marker.RELAY_INDEX,
        Marker.SOURCE_ID,
        Marker.AWAITS_RESTORE,
        Marker.UNREADABLE_FOLDER);
    db.conditions().clearAll();

    List<String> statements = ownLogin();
    statements.addAll(memory.record());
    statements.add("SET GLOBAL server_id = " + db.standbyId() + ";");
    if (db.has(Marker.KOI_SEED)) {
      statements.add("RESET MASTER;");
      statements.add("SET GLOBAL gtid_binlog_state = " + Sql.text(db.read(Marker.KOI_SEED)) + ";");
    }
    Disk.write(db.state("init.sql"), Text.ofLines(statements));

    // The driver finds its place in the relay log itself. With these files, the server could refuse
    // to replicate after a power cut, until RESET SLAVE has deleted that log.
    Stream.of("master.info", "relay-log.info", "server.pid").map(db::state).forEach(Disk::delete);
    Logs logs = new Logs(db.data());
    if (db.has(Marker.KOI_PRIMARY)) {
      logs.deleteRelayLog();
    }
    logs.repairRelayLog();
    if (logs.hasCrashed() && !db.has(Marker.CRASHED_IN)) {
      db.store(Marker.CRASHED_IN, logs.lastNumber());
    }
    db.clear(Marker.KOI_PRIMARY);
    List<String> arguments = new ArrayList<>(more);
    if (upgrade.isDue()) {
      arguments.addAll(DataUpgrade.SERVER_OPTIONS);
    }
    arguments.add("--skip-log-error");
    arguments.add("--server-id=" + Identities.RECOVERY_ID);
    Disk.write(db.file(Marker.STARTING), "");
    db.clear(Marker.KOI_LOG_START); // Recovery may shorten the log, and a seed resets it.
    db.note(
        Marker.PID, spawn(configuration.file(), db.data(), arguments, new Server(db).log()).pid());
  }

  /** An adopted database may lack the account, and an administrator may have dropped it. */
  static List<String> ownLogin() {
    return new ArrayList<>(OwnLogin.statements().stream().map(line -> line + ";").toList());
  }

  Process spawn(Path optionFile, Path data, List<String> arguments, Path log) {
    new ServerLog(db, log).rotateBeforeStart();
    Process process =
        new Command(db.call(), "setsid", db.program(), "--defaults-file=" + optionFile)
            .addAll(arguments)
            .in(data)
            .without("LC_ALL")
            .startInto(log);
    while (process.isAlive() && !Server.hasServerName(process.pid())) {
      Time.sleep(1); // until then, no script would recognise it
    }
    return process;
  }

  void await(long pid, BooleanSupplier isReady, Supplier<String> cause) {
    Consumer<String> progress = db.progress();
    long quietUntil = Time.millis() + 2000;
    while (!isReady.getAsBoolean()) {
      if (!Files.exists(Processes.path(pid, "cwd"))) {
        throw new Failure("MariaDB did not start: " + cause.get());
      }
      if (Time.millis() > quietUntil) {
        progress.accept("recovery has read " + (Processes.ioBytes(pid, "rchar") >> 20) + " MB");
      }
      Time.sleep(5);
    }
  }
}
