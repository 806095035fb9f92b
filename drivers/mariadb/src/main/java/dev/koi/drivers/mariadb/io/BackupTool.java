package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.plan.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs mariadb-backup. */
public record BackupTool(Instance db) {

  /** The command that copies the running server. */
  public Command backup(Path folder) {
    OtherFolders folders = new OtherFolders(db);
    folders.requireReadable(folders::ignoredByRunningServer); // the tool's error names none
    // This also fails if another server has the socket, which the tool would lock.
    try (Connection session = new Server(db).connect()) {
      new Programs(db).requireTool("mariadb-backup", Server.version(session));
    }
    return db.tool(
        "mariadb-backup",
        "--defaults-file=" + new Configuration(db).file(),
        "--backup",
        "--socket=" + db.read(Marker.SOCKET),
        "--user=" + Processes.user(),
        "--target-dir=" + folder);
  }

  /** Makes a copy consistent, and returns its last GTIDs, which its source knows. */
  public GtidState prepare(Path copy, Supplier<Connection> source) {
    GtidState tips = tips(copy, source);
    Consumer<String> progress = db.progress();
    // The tool reads only the copy's backup-my.cnf, which has the page size and the key plugin.
    Command.Result result =
        db.tool("mariadb-backup", "--prepare", "--target-dir=" + copy)
            .observed(pid ->
                progress.accept(
                    "preparing the copy: " + (Processes.ioBytes(pid, "rchar") >> 20) + " MB"))
            .run();
    if (!result.ok()) {
      throw new Failure("Cannot prepare the copy: " + db.keepFailure("mariadb-backup", result));
    }
    deleteTableLinks(copy);
    Disk.list(copy).stream()
        .filter(Files::isRegularFile)
        .filter(file -> Disk.name(file).matches("(xtrabackup|mariadb_backup)_.*|backup-my\\.cnf"))
        .forEach(Disk::delete);
    return tips;
  }

  /**
   * The tool's own GTIDs are gtid_current_pos, which leaves out what the server has written with an
   * earlier server id. Its file has another name from version 11.1 on.
   */
  private static GtidState tips(Path copy, Supplier<Connection> source) {
    String what = "the position of the copy in " + copy;
    String line =
        Disk.firstLine(copy.resolve("xtrabackup_binlog_info"))
            + Disk.firstLine(copy.resolve("mariadb_backup_binlog_info"));
    List<String> place = Text.words(line);
    if (place.size() < 2) {
      throw Failure.unparsable(what, line);
    }
    String query =
        "SELECT BINLOG_GTID_POS(%s, %d) AS tips"
            .formatted(Sql.text(place.get(0)), Text.number(what, place.get(1)));
    try (Connection session = source.get()) {
      GtidState tips = GtidState.parse(session.query(query, 600).getFirst().text("tips"));
      if (tips.isEmpty()) {
        throw new Failure("The master no longer has " + place.get(0) + ", where the copy ends.");
      }
      return tips;
    }
  }

  /** A table with DATA DIRECTORY is inside the copy, but its link still leads to the original. */
  private static void deleteTableLinks(Path copy) {
    Disk.list(copy).stream()
        .filter(Files::isDirectory)
        .flatMap(schema -> Disk.list(schema).stream())
        .filter(file -> Disk.name(file).endsWith(".isl"))
        .forEach(Disk::delete);
  }
}
