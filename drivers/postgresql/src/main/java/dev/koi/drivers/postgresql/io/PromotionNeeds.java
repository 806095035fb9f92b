package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;

/** Checks what a standby does not touch until it is promoted. */
public record PromotionNeeds(Instance pg) {

  /** A database may have millions of files. The folders come first. */
  private static final int MAX_ENTRIES = 20_000;

  /** The administrator's own files may lie beside these, and belong to root. */
  private static final List<String> SERVERS_FOLDERS =
      List.of("pg_wal", "pg_xact", "pg_multixact", "pg_subtrans", "global", "base", "pg_tblspc");

  /** Folders of databases, tablespaces and the archiver, and files that are named by a number. */
  private static final Pattern SERVERS_NAME =
      Pattern.compile(
          "[0-9A-F]+(_[a-z]+)?(\\.\\d+)?|PG_\\w+|pg_(control|filenode\\.map)|archive_status");

  /** Throws the first obstacle. */
  public void require(String recoveryEndCommand) {
    requireWritable();
    requireProgram(recoveryEndCommand);
  }

  private void requireWritable() {
    Deque<Path> left = new ArrayDeque<>(List.of(pg.data()));
    for (int seen = 0; seen < MAX_ENTRIES && !left.isEmpty(); seen++) {
      Path path = left.removeFirst();
      if (!Files.isWritable(path) && Files.exists(path)) {
        throw new Failure(
            "The user %s cannot write to %s, as a master must.".formatted(Processes.user(), path));
      }
      if (path.equals(pg.data())) {
        SERVERS_FOLDERS.forEach(name -> left.add(pg.data(name)));
      } else if (Files.isDirectory(path)) {
        Disk.anyName(
            path,
            name ->
                SERVERS_NAME.matcher(name).matches()
                    && left.add(path.resolve(name))
                    && left.size() > MAX_ENTRIES);
      }
    }
  }

  /** PostgreSQL gives up its promotion if the shell cannot run that command. */
  private void requireProgram(String command) {
    String program = command.strip().split("\\s", 2)[0];
    String test = "p=$(command -v -- \"$1\") && case $p in */*) [ -x \"$p\" ]; esac";
    if (program.matches("[\\w./+-]+")
        && !new Command(pg.call(), "sh", "-c", test, "sh", program).in(pg.data()).run().ok()) {
      throw new Failure(
          "Its recovery_end_command cannot run %s, so a promotion would fail.".formatted(program));
    }
  }
}
