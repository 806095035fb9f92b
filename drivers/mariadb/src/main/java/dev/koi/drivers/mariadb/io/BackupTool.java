package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.facts.GtidState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Runs mariadb-backup. */
public record BackupTool(Instance db) {

  /** The command that copies the running server. */
  public Command backup(Path folder) {
    new Server(db).connect().close(); // the tool would lock whichever server has the socket
    return db.tool(
        "mariadb-backup",
        "--defaults-file=" + new Configuration(db).file(),
        "--backup",
        "--socket=" + db.read(Marker.SOCKET),
        "--user=" + Processes.user(),
        "--target-dir=" + folder);
  }

  /** Makes a copy consistent, and returns its last GTIDs. */
  public GtidState prepare(Path copy) {
    Consumer<String> progress = db.progress();
    Command.Result result =
        db.tool("mariadb-backup", "--no-defaults", "--prepare", "--target-dir=" + copy)
            .observed(
                pid ->
                    progress.accept(
                        "preparing the copy: " + (Processes.ioBytes(pid, "rchar") >> 20) + " MB"))
            .run();
    if (!result.ok()) {
      throw new Failure("Cannot prepare the copy: " + cause(Text.lines(result.errors())));
    }
    GtidState tips = tips(copy);
    Disk.list(copy).stream()
        .filter(Files::isRegularFile)
        .filter(file -> Disk.name(file).matches("(xtrabackup|mariadb_backup)_.*|backup-my\\.cnf"))
        .forEach(Disk::delete);
    return tips;
  }

  /** The file has another name from version 11.1 on. */
  public static GtidState tips(Path copy) {
    String line =
        Disk.firstLine(copy.resolve("xtrabackup_binlog_info"))
            + Disk.firstLine(copy.resolve("mariadb_backup_binlog_info"));
    return GtidState.parse(Text.fields("the position of the copy in " + copy, line, 3).get(2));
  }

  public static String cause(List<String> log) {
    return log.stream()
        .filter(line -> line.toLowerCase(Locale.ROOT).matches(".*(error|failed).*"))
        .findFirst()
        .orElse(log.isEmpty() ? "mariadb-backup was killed" : log.getLast());
  }
}
