package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.plan.HistoryRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntUnaryOperator;

/** Finds, asks and stops the local server. */
public record Server(Instance db) {

  /** Whether the server runs that koi has started for the service. */
  public boolean isRunning() {
    String pid = db.read(Marker.PID);
    return Text.isNumber(pid) && isServer(Long.parseLong(pid));
  }

  /** A shutdown removes its PID file. */
  public boolean hasCrashed() {
    return !isRunning() && Files.exists(db.state("server.pid"));
  }

  /** It writes its own PID file when it has recovered and listens. */
  public boolean isReady() {
    return isRunning() && Disk.firstLine(db.state("server.pid")).equals(db.read(Marker.PID));
  }

  /** Whether an update of its package has replaced the program of the running server. */
  public boolean runsReplacedProgram() {
    String pid = db.read(Marker.PID);
    return Text.isNumber(pid) && Processes.runsReplaced(Long.parseLong(pid), db.program());
  }

  /** See {@link Processes#nameServer}. */
  public void name(boolean hasAnswered) {
    String pid = db.read(Marker.PID);
    Processes.nameServer(
        db.call(), db.out(), Text.isNumber(pid) ? Long.parseLong(pid) : 0, hasAnswered);
  }

  /** See {@link Processes#reportFreezable}. */
  public void reportFreezable() {
    String pid = db.read(Marker.PID);
    if (Text.isNumber(pid) && isServer(Long.parseLong(pid))) {
      Processes.reportFreezable(
          db.call(), db.out(), Long.parseLong(pid), !Repository.isConfigured(db));
    }
  }

  public boolean isPrimary() {
    return db.has(Marker.KOI_PRIMARY) && isReady();
  }

  private boolean isServer(long pid) {
    return isServerIn(pid, db.data());
  }

  static boolean isServerIn(long pid, Path data) {
    return Processes.worksIn(pid, data) && hasServerName(pid);
  }

  static boolean hasServerName(long pid) {
    return List.of("mariadbd", "mysqld").contains(Processes.read(pid, "comm"));
  }

  /** The scripts judge one whose working directory is hidden, or which may only print its help. */
  private boolean isAnyServer(long pid) {
    if (!hasServerName(pid)) {
      return false;
    }
    String line = Processes.read(pid, "cmdline");
    boolean mayPrintHelp = line.contains("--help") || line.contains("-?");
    if (!mayPrintHelp && Files.exists(Processes.path(pid, "cwd"))) {
      return isServer(pid);
    }
    return new Command(db.call(), "/bin/sh", "-c", ". ./lib.sh && is_server_process " + pid)
        .run()
        .ok();
  }

  /** Whether one runs in the data directory with an option file that is not koi's. */
  public boolean runsOutside() {
    return Processes.all().stream()
        .filter(this::isAnyServer)
        .map(pid -> Processes.read(pid, "cmdline"))
        .anyMatch(line -> !line.isEmpty() && !line.contains("--defaults-file=" + db.state() + "/"));
  }

  public Connection connect() {
    return connect(Connection.LOCAL_SECONDS);
  }

  /** It fails if another server has taken the socket. */
  Connection connect(int seconds) {
    Path socket = Path.of(db.read(Marker.SOCKET));
    if (Files.notExists(socket) && isReady()) {
      throw new Failure.NotStarted(
          new Failure(
              "The socket %s has been removed. Run `koi stop %2$s` and `koi start %2$s`."
                  .formatted(socket, db.call().node())));
    }
    return connect(socket, seconds);
  }

  /** For a server that koi has not started. */
  public Connection connectToOutside() {
    Configuration configuration = new Configuration(db);
    return connect(configuration.socket(configuration.options()), 10);
  }

  private Connection connect(Path socket, int seconds) {
    Connection session = Connection.local(socket, seconds);
    try {
      String data = session.row("SELECT @@datadir AS data").text("data");
      if (!Disk.isSame(Path.of(data), db.data())) {
        throw new Failure(
            "The server on %s has its data in %s, not in %s. Name another socket in `settings`."
                .formatted(socket, data, db.data()));
      }
      return session;
    } catch (Failure e) {
      session.close();
      throw e;
    }
  }

  /** A session whose writes are replicated. It fails on a standby, where they would be its own. */
  public Connection connectForWrites() {
    Connection session = connect();
    if (session.row("SELECT @@gtid_domain_id AS domain").number("domain") != 0) {
      session.close();
      throw new Failure("MariaDB is not the primary.");
    }
    session.run("SET SESSION sql_log_bin = 1");
    return session;
  }

  /** That of the running server, or else that of the one which would start. */
  public Version currentVersion() {
    if (!isReady()) {
      return new Programs(db).server();
    }
    try (Connection session = connect()) {
      return version(session);
    }
  }

  /**
   * An option can falsify {@code @@version}, and the list of plugins needs space in /tmp. So this
   * asks which versioned comments the server executes.
   */
  public static Version version(Connection session) {
    int major = highestExecuted(session, 10, number -> number * 10_000);
    return new Version(major, highestExecuted(session, 0, number -> major * 10_000 + number * 100));
  }

  private static int highestExecuted(Connection session, int lowest, IntUnaryOperator versionId) {
    StringBuilder query = new StringBuilder("SELECT GREATEST(0, 0");
    for (int number = lowest; number < 100; number++) {
      query.append(" /*M!").append(versionId.applyAsInt(number)).append(" , " + number + " */");
    }
    return Integer.parseInt(session.row(query + ") AS highest").text("highest"));
  }

  /** All that it has committed. */
  public static GtidState applied(Connection session) {
    Row row =
        session.row(
            "SELECT @@gtid_binlog_state AS written, @@gtid_slave_pos AS replicated,"
                + " @@log_bin AS is_logging, @@global.gtid_domain_id AS domain");
    GtidState replicated = GtidState.parse(row.text("replicated"));
    return row.flag("is_logging")
        ? HistoryRules.committed(
            GtidState.parse(row.text("written")), replicated, row.number("domain") == 0)
        : replicated;
  }

  /** Stops whatever server runs in the data directory. The service still counts as started. */
  public void stop() {
    Disk.makeFolder(db.state());
    db.set(Marker.WAITING);
    if (db.has(Marker.KOI_MEMBER) && runsOutside()) {
      db.set(Marker.KOI_OUTSIDE);
    }
    if (Processes.all().stream().anyMatch(this::isAnyServer)) {
      new Command(db.call(), "/bin/sh", "-c", ". ./lib.sh && stop_server stop 400000")
          .run()
          .orFail("Cannot stop MariaDB.");
    }
    Disk.write(db.file(Marker.PID), "");
  }

  public Path log() {
    return db.state("server.log");
  }

  /** The first error of the server's last run. */
  public static String lastError(Path log) {
    List<String> lines = Disk.tail(log, 400);
    String error = "";
    for (String line : lines) {
      if (line.contains("[Note] Starting MariaDB")) {
        error = "";
      } else if (error.isEmpty() && line.contains("[ERROR] ")) {
        error = Text.after(line, "[ERROR] ");
      }
    }
    return (error.isEmpty() ? "it logged no error" : error) + " (see " + log + ")";
  }
}
