package dev.koi.drivers.mariadb.io;

import static dev.koi.drivers.mariadb.io.OtherFolders.LOST_AND_FOUND;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.facts.Gtid;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.OptionFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the data directory holds, and how a complete copy takes its place. */
public record DataDirectory(Instance db) {
  /** MariaDB 11.8 makes the last one beside its binary log. */
  static final List<String> SYSTEM_FOLDERS =
      List.of("mysql", "sys", "performance_schema", LOST_AND_FOUND, "#binlog_cache_files");

  private static final Pattern SERVER_FILE =
      Pattern.compile(
          "ibdata\\d+|ib_logfile\\d+|ibtmp1|ib_buffer_pool|undo\\d{3}|aria_log(_control|\\.\\d+)"
              + "|ddl_recovery(-backup)?\\.log|tc\\.log|multi-master\\.info"
              + "|(mysql|mariadb)_upgrade_info");

  public boolean hasDatabase() {
    return Files.isDirectory(db.data().resolve("mysql"));
  }

  /** The database that a package has created must not outrank one with data. */
  public boolean isUsed() {
    return hasDatabase() && (db.has(Marker.KOI_MEMBER) || hasUserSchema(db.data()));
  }

  public boolean isMember() {
    return hasDatabase() && db.has(Marker.KOI_MEMBER) && !db.has(Marker.INSTALLING);
  }

  /** Whether it has no schema but the server's and the probe's. */
  public boolean isEmpty() {
    return !hasUserFolder(
        db.data(), folder -> !Disk.name(folder).equals("koi_probe") && isSchema(folder));
  }

  private static boolean hasUserSchema(Path data) {
    return hasUserFolder(data, DataDirectory::isSchema);
  }

  /** A folder for logs is none, although mariadb-backup gives an empty folder an empty db.opt. */
  static boolean isSchema(Path folder) {
    return Files.isReadable(folder)
        && (Disk.hasContent(folder.resolve("db.opt"))
            || Disk.anyName(folder, file -> file.endsWith(".frm") || file.endsWith(".ibd")));
  }

  private static boolean hasUserFolder(Path data, Predicate<Path> counts) {
    return Disk.anyName(
        data,
        name ->
            !name.startsWith(".")
                && !SYSTEM_FOLDERS.contains(name)
                && Files.isDirectory(data.resolve(name))
                && (!name.equals("test")
                    || Disk.anyName(data.resolve(name), file -> !file.equals("db.opt")))
                && counts.test(data.resolve(name)));
  }

  /** Everything that it holds durably, also in its relay log. The receiver must have ended. */
  public GtidState held() {
    new History(db).check();
    if (db.has(Marker.KOI_SEED)) {
      return GtidState.parse(db.read(Marker.KOI_SEED));
    }
    Logs logs = new Logs(db.data());
    // The relay log is read first, because the server deletes its files once they are applied.
    GtidState received =
        db.has(Marker.KOI_PRIMARY)
            ? GtidState.EMPTY
            : logs.received(GtidState.EMPTY, db.progress()).state();
    Server server = new Server(db);
    if (!server.isReady()) {
      return received.plus(logs.written());
    }
    try (Connection session = server.connect()) {
      return received.plus(Server.applied(session));
    }
  }

  /** Describes what was written to it while it was no master. SAFETY Q7. */
  public Optional<String> ownWrites(GtidState state) {
    if (db.has(Marker.KOI_OUTSIDE)) {
      return Optional.of("MariaDB has run outside koi on " + db.call().node());
    }
    long id = db.standbyId();
    long last = state.sequenceIn(id);
    long count = last - accepted();
    return count <= 0 || db.has(Marker.KOI_PRIMARY)
        ? Optional.empty()
        : Optional.of(
            "%s has transactions of its own (GTID %s%s)"
                .formatted(
                    db.call().node(),
                    new Gtid(id, id, last - count + 1).text(),
                    count > 1 ? " and later ones" : ""));
  }

  /** Whether crash recovery has written all of those, when it finished interrupted DDL. */
  public boolean hasOnlyRecoveryWrites(GtidState state) {
    return !db.has(Marker.KOI_OUTSIDE)
        && state.entries().stream()
            .filter(gtid -> gtid.domain() == db.standbyId() && gtid.sequence() > accepted())
            .allMatch(gtid -> gtid.server() == Identities.RECOVERY_ID);
  }

  public long accepted() {
    String number = db.read(Marker.KOI_ACCEPTED);
    return number.isEmpty() ? 0 : Text.number(db.file(Marker.KOI_ACCEPTED).toString(), number);
  }

  public String reinitCommand() {
    return "koi replica reinit " + db.call().node() + db.groupOption();
  }

  /**
   * Reads the GTID state of data that koi has not used yet, or has handed back. Its server starts
   * with the binary log that it had last, since that has the state and crash recovery needs it.
   */
  public void examine() {
    new Server(db).stop();
    db.clear(Marker.KOI_SEED, Marker.KOI_WAS_REPLICA);
    Configuration configuration = new Configuration(db);
    ServerOptions options = configuration.options();
    List<String> lines = new ArrayList<>(configuration.serviceLines(options));
    if (new Logs(db.data()).isOwnLogLatest(options)) {
      lines.addAll(OptionFile.binaryLog());
    }
    Row row;
    try (PrivateServer server = new PrivateServer(db, lines, db.data(), db.state());
        Connection session = server.connect()) {
      row = session.row("SELECT @@gtid_binlog_state AS written, @@gtid_slave_pos AS replicated");
    }
    if (!row.text("replicated").isEmpty()) {
      db.set(Marker.KOI_WAS_REPLICA);
    }
    GtidState state = GtidState.parse(row.text("written"), row.text("replicated"));
    db.store(Marker.KOI_ACCEPTED, state.sequenceIn(db.standbyId()));
    db.store(Marker.KOI_SEED, state.text());
  }

  /** Makes an empty database. */
  public void create() {
    Path fresh = emptyFolder("new");
    Configuration configuration = new Configuration(db);
    List<String> lines = new ArrayList<>(configuration.serviceLines(configuration.options()));
    lines.add("skip_log_bin");
    lines.add(OptionFile.option("tmpdir", fresh.toString())); // other servers clear a shared one
    Path file = db.state("new.cnf");
    Disk.write(file, Text.ofLines(lines));
    Command.Result result =
        db.tool(
                "mariadb-install-db",
                "--defaults-file=" + file,
                "--datadir=" + fresh,
                "--basedir=" + Disk.parent(Disk.parent(Disk.real(db.program()))),
                "--auth-root-socket-user=" + Processes.user(),
                "--skip-test-db",
                "--skip-name-resolve",
                "--force") // even if the host's name has no address
            .run();
    if (!result.ok()) {
      throw new Failure(
          "Cannot create a database: " + db.keepFailure("mariadb-install-db", result));
    }
    enrol(fresh, GtidState.EMPTY);
    install(fresh, false);
  }

  public Path emptyFolder(String name) {
    Path folder = db.state(name);
    Disk.deleteTree(folder);
    Disk.makeFolder(folder);
    return folder;
  }

  /** Marks a complete copy as a member's data with this history. */
  public void enrol(Path copy, GtidState state) {
    Disk.write(Marker.KOI_SEED.in(copy), state.text() + "\n");
    Disk.write(Marker.KOI_ACCEPTED.in(copy), state.sequenceIn(db.standbyId()) + "\n");
    Disk.write(Marker.KOI_MEMBER.in(copy), "");
    new Command(db.call(), "sync", "-f", copy).run().orFail("Cannot flush " + copy);
  }

  /** Sets the present data aside, and moves the copy in. The server must be stopped. */
  public void install(Path copy, boolean expires) {
    new OtherFolders(db).requireMovable(copy);
    Path former = new FormerDirectories(db).newName();
    Disk.makeFolder(former);
    if (expires) {
      Disk.write(Marker.KOI_EXPIRES.in(former), "");
    }
    db.store(Marker.INSTALLING, Disk.name(copy) + " " + Disk.name(former));
    finishInstalling();
  }

  /** A directory cannot be swapped in one step here, so this continues after any interruption. */
  public void finishInstalling() {
    if (!db.has(Marker.INSTALLING)) {
      return;
    }
    List<String> folders = Text.words(db.read(Marker.INSTALLING));
    Path copy = db.state(folders.getFirst());
    List<String> staying = new OtherFolders(db).staying(copy);
    if (folders.size() > 1) {
      Path former = db.state(folders.get(1));
      Disk.makeFolder(former);
      moveDatabase(db.data(), former, staying);
      boolean isUnused =
          !Files.exists(Marker.KOI_MEMBER.in(former))
              && !(Files.isDirectory(former.resolve("mysql")) && hasUserSchema(former));
      if (isUnused) {
        Disk.delete(Marker.KOI_EXPIRES.in(former)); // the master has none of its files
      }
      db.store(Marker.INSTALLING, folders.getFirst());
      if (isUnused && !hasUserFolder(former, _ -> true) && hasOnlyKnownFiles(former)) {
        Disk.deleteTree(former);
      } else {
        db.out().line("The former data is in " + former);
      }
    }
    moveDatabase(copy, db.data(), staying);
    db.clear(Marker.REINIT, Marker.INSTALLING);
    Disk.deleteTree(copy);
  }

  /** Of a directory without a user's folder: all that it holds is the server's or the driver's. */
  private static boolean hasOnlyKnownFiles(Path former) {
    boolean isDatabase = Files.isDirectory(former.resolve("mysql"));
    return Disk.list(former).stream()
        .allMatch(file ->
            Stream.of(Marker.values())
                    .anyMatch(marker -> marker.movesWithData() && marker.in(former).equals(file))
                || (isDatabase
                    && (Files.isDirectory(file)
                        || SERVER_FILE.matcher(Disk.name(file)).matches())));
  }

  private static void moveDatabase(Path from, Path to, List<String> staying) {
    for (String name : Disk.names(from)) {
      boolean stays = staying.contains(name) || name.equals(LOST_AND_FOUND);
      if (!stays && !name.startsWith(".") && !name.matches("debian-.*flag")) {
        Disk.rename(from.resolve(name), to.resolve(name));
      }
    }
    if (Files.isDirectory(from)) {
      Disk.sync(to, from);
    }
  }
}
