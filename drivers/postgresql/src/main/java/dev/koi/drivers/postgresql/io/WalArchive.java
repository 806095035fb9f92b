package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.plan.Standbys;
import dev.koi.drivers.postgresql.plan.WalRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Closes the gaps that a change of master would leave in the archive. With archive_mode=on no
 * server does: a standby has no archiver, and the new master takes all that it has received for
 * archived.
 */
public record WalArchive(Instance pg) {

  /**
   * A former master's files wait here, so that a slow archive does not delay replication. It has
   * the layout of pg_wal, which pgBackRest and WAL-G expect.
   */
  public Path spool() {
    return pg.state("unarchived");
  }

  public List<String> spooled() {
    return Disk.names(spool()).stream()
        .filter(name ->
            name.length() >= 8
                && !name.startsWith(".")
                && Files.isRegularFile(spool().resolve(name)))
        .toList();
  }

  /** Keeps what this node has not archived, if it was the last master in its own history. */
  public void spoolUnarchived(Position end, Segments segments) {
    if (!new DataDirectory(pg)
            .newestHistory()
            .origin()
            .promotedOn()
            .equals(Standbys.name(pg.call().node()))
        || pg.has(Marker.UNSHARED)
        || pg.parameters().isRehearsal()
        || !new Configuration(pg).value("archive_mode").equals("on")) {
      return;
    }
    StallWatch progress = pg.stallWatch();
    for (String file :
        WalRules.unarchived(
            Disk.names(pg.wal()), Set.copyOf(Disk.names(pg.archiveStatus())), end, segments)) {
      keep(file);
      progress.advances("kept " + file + " for the archive");
    }
  }

  private void keep(String file) {
    Path fresh = spool().resolve(".new");
    Disk.makeFolder(spool().resolve("archive_status"));
    Disk.Operation copy =
        () -> Files.copy(pg.wal(file), fresh, StandardCopyOption.REPLACE_EXISTING);
    try {
      copy.run();
    } catch (IOException _) {
      archiveSpool(); // to make room; the next copy decides
      Disk.attempt("keep the unarchived WAL file " + file + " in", spool(), copy);
    }
    Disk.write(spool().resolve("archive_status/" + file + ".ready"), "");
    Disk.sync(fresh);
    Disk.rename(fresh, spool().resolve(file));
    Disk.sync(spool());
    mark(file, ".done", ".ready");
  }

  private void mark(String file, String now, String before) {
    Disk.write(pg.archiveStatus().resolve(file + now), "");
    Disk.delete(pg.archiveStatus().resolve(file + before));
  }

  public void archiveSpoolInBackground() {
    if (!spooled().isEmpty()) {
      pg.inBackground(
          "Archiving a former master's WAL", later -> new WalArchive(later).archiveSpool());
    }
  }

  /** Tries each file once, so that one which the archive refuses does not hold up the others. */
  private void archiveSpool() {
    Locks.tryWith(
        pg.state("unarchived.lock"),
        () -> {
          String command = directCommand();
          for (String file : command.isEmpty() ? List.<String>of() : spooled()) {
            if (runCommand(command, spool().resolve(file)) || WalRules.isOptional(file)) {
              Disk.delete(spool().resolve(file));
              Disk.delete(spool().resolve("archive_status/" + file + ".ready"));
            } else {
              new ServerLog(pg).add("archive_command failed for " + spool().resolve(file));
            }
          }
        });
  }

  /**
   * Runs an archive_command or a restore_command as the server would, for a file below {@code
   * DATA.koi}.
   */
  boolean runCommand(String template, Path file) {
    String relative = pg.data().relativize(file).toString();
    // Commands do not quote %p.
    String path =
        relative.matches("[A-Za-z0-9_./-]*") ? relative : "/proc/self/fd/8/" + Disk.name(file);
    String script =
        "exec 8<" + Text.shellWord(Disk.parent(file)) + "\n" + WalRules.expand(template, path);
    return new Command(pg.call(), "/bin/sh", "-c", script)
        .in(pg.data())
        .without("PGOPTIONS")
        .without("LC_ALL")
        .within(600)
        .runInto(new ServerLog(pg).output());
  }

  /**
   * Before a promotion: has the archiver offer what the last master may not have archived.
   * pgBackRest accepts a file that it has.
   */
  public void offerReceived(Segments segments) {
    DataDirectory data = new DataDirectory(pg);
    List<String> received =
        data.marked(".done").stream().filter(file -> Files.isRegularFile(pg.wal(file))).toList();
    WalRules.toOffer(
            received, new Repository(pg).note().lastSegment(), data.newestHistory(), segments)
        .forEach(file -> mark(file, ".ready", ".done"));
  }

  /** Whether this node still has the file. Only a whole one is marked as archived. */
  public boolean isKept(String file) {
    return Files.isRegularFile(pg.wal(file))
        && Files.exists(pg.archiveStatus().resolve(file + ".done"));
  }

  /**
   * Sends files that the archive has lost. The server's archiver cannot do that: with
   * archive-async, pgBackRest remembers that it has sent them.
   */
  public void pushAgainInBackground(List<String> files) {
    pg.inBackground(
        "Filling a gap in the archive",
        later -> Locks.tryWith(pg.state("gap.lock"), () -> new WalArchive(later).pushAgain(files)));
  }

  /** It sends copies, because a checkpoint may reuse an archived segment at any time. */
  private void pushAgain(List<String> files) {
    Path folder = pg.state("gap");
    Disk.deleteTree(folder);
    Disk.makeFolder(folder);
    for (String file : files) {
      Path copy = folder.resolve(file);
      try {
        Disk.attempt("copy " + file + " to", folder, () -> Files.copy(pg.wal(file), copy));
        Optional<String> error = isKept(file) ? new Backrest(pg).archive(copy) : Optional.empty();
        if (error.isPresent()) {
          throw new Failure("Cannot archive " + file + " again: " + error.get());
        }
      } finally {
        Disk.delete(copy);
      }
    }
  }

  /**
   * The archive may have received a history file before {@code promote} appended its comment. If it
   * compares contents, it then refuses the file for ever, and the archiver tries no other. So this
   * offers the first version.
   */
  public void settleHistory(String file, boolean primary) {
    Locks.tryWith(
        pg.state("history.lock"),
        () -> {
          // An archive_library cannot be called; a standby then leaves the file to the primary.
          if (new Configuration(pg).value("archive_library").isEmpty()
              ? archiveFirstVersion(file)
              : !primary) {
            skip(file);
          }
        });
  }

  /** Has the archiver go on with the next file. */
  public void skip(String file) {
    mark(file, ".done", ".ready");
    new Server(pg).wakeArchiver();
  }

  /** For a file outside pg_wal, which pgBackRest's background process would not find. */
  private String directCommand() {
    Configuration configuration = new Configuration(pg);
    return configuration.value("archive_command").replace(configuration.text().aheadOptions(), "");
  }

  private boolean archiveFirstVersion(String file) {
    String command = directCommand();
    List<String> lines = Text.lines(Disk.readRaw(pg.wal(file)));
    if (command.isEmpty() || lines.isEmpty()) {
      return false;
    }
    Path copy = pg.state("history/" + file);
    Disk.makeFolder(pg.state("history/archive_status"));
    Disk.writeRaw(
        copy,
        Text.ofLines(
            lines.getLast().startsWith("# promoted ")
                ? lines.subList(0, lines.size() - 1)
                : lines));
    return runCommand(command, copy);
  }
}
