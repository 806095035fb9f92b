package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.NewTablespace;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.plan.TablespaceRules;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads each segment that a recovery has fetched before the server gets it, and ends the WAL at the
 * first record that {@link TablespaceRules} forbids. The restore_command waits for that, so a
 * server that outlives the driver replays nothing more.
 */
final class WalFilter implements AutoCloseable {
  private static final String FOLDER = "pg_wal/koi_filter";
  private static final String WAITING = ".waiting";

  /** More than the record of a tablespace with the longest path. */
  private static final long OVERLAP_BYTES = 8192;

  private final Instance pg;
  private final Path wal;
  private final Path folder;
  private final Segments segments;
  private final long redo;
  private final boolean besideService;
  private final Set<NewTablespace> allowed = new HashSet<>();
  private String previous = "";
  private long end = Long.MAX_VALUE;
  private Optional<String> objection = Optional.empty();

  /** Records before {@code redo} are not replayed. */
  WalFilter(Instance pg, Path directory, Segments segments, long redo, boolean besideService) {
    this.pg = pg;
    this.segments = segments;
    this.redo = redo;
    this.besideService = besideService;
    wal = directory.resolve("pg_wal");
    folder = directory.resolve(FOLDER);
    Disk.deleteTree(folder);
    Disk.makeFolder(folder);
  }

  /** Wraps a restore_command, which runs in the data directory. */
  String restoreCommand(String fetch) {
    String request = FOLDER + "/%f" + WAITING;
    return "( %s ) && : >%s && while test -e %s; do sleep 0.005; done && test -d %s -a -e \"%%p\""
        .formatted(fetch, request, request, FOLDER);
  }

  /** Why the WAL was ended early; empty if it was not. */
  Optional<String> objection() {
    return objection;
  }

  /** Lets the restore_command go on, if one waits. */
  void answer() {
    for (String request : Disk.names(folder)) {
      if (request.endsWith(WAITING)) {
        String name = request.substring(0, request.length() - WAITING.length());
        if (Segments.isSegment(name)) {
          filter(name, wal.resolve("RECOVERYXLOG"));
        }
        Disk.delete(folder.resolve(request));
      }
    }
  }

  private void filter(String name, Path fetched) {
    long start = segments.start(name);
    if (start < end) {
      read(name, fetched).forEach(this::judge);
    }
    if (end <= start) {
      Disk.delete(fetched);
      Disk.delete(wal.resolve(name)); // a backup may include its WAL
    } else if (end < segments.end(name)) {
      Disk.attempt(
          "write",
          fetched,
          () -> {
            try (RandomAccessFile file = new RandomAccessFile(fetched.toFile(), "rw")) {
              file.setLength(end - start);
              file.setLength(segments.size());
            }
          });
    }
  }

  /** A segment may be fetched twice, when the replay has already filled the folder. */
  private void judge(NewTablespace record) {
    if (record.lsn() < redo || record.lsn() >= end || allowed.contains(record)) {
      return;
    }
    Optional<String> found =
        TablespaceRules.objection(record, besideService, look(Path.of(record.folder())));
    if (found.isPresent()) {
      objection = found;
      end = record.lsn();
    } else {
      allowed.add(record);
    }
  }

  private TablespaceRules.Folder look(Path place) {
    if (!place.isAbsolute() || !Files.isDirectory(place)) {
      return TablespaceRules.Folder.MISSING;
    }
    String version = "PG_" + pg.programVersion() + "_";
    return Disk.anyName(place, name -> name.startsWith(version))
        ? TablespaceRules.Folder.IN_USE
        : TablespaceRules.Folder.UNUSED;
  }

  /** The records that end in this segment. One may begin in the segment before. */
  private List<NewTablespace> read(String name, Path fetched) {
    long timeline = Segments.timelineOf(name);
    long start = segments.start(name);
    boolean continues = !previous.isEmpty() && segments.end(previous) == start;
    String before = segments.name(timeline, start - 1);
    if (continues) {
      Disk.rename(folder.resolve(previous), folder.resolve(before));
    } else if (!previous.isEmpty()) {
      Disk.delete(folder.resolve(previous));
    }
    Disk.attempt("link", fetched, () -> Files.createLink(folder.resolve(name), fetched));
    previous = name;
    List<NewTablespace> records = new ArrayList<>();
    if (continues) {
      records.addAll(dump(timeline, start - OVERLAP_BYTES, start + OVERLAP_BYTES));
      Disk.delete(folder.resolve(before));
    }
    records.addAll(dump(timeline, start, segments.end(name)));
    return records;
  }

  private List<NewTablespace> dump(long timeline, long from, long to) {
    Command.Result dump =
        pg.tool("pg_waldump", "--rmgr=Tablespace", "-p", folder, "-t", timeline)
            .add("-s", Lsn.format(from), "-e", Lsn.format(to))
            .run();
    // It exits with 1 at the end of the WAL, and otherwise if it was killed.
    return NewTablespace.ofWalDump(
        dump.code() > 1 ? dump.orFail("pg_waldump failed") : dump.out(), dump.errors());
  }

  @Override
  public void close() {
    Disk.deleteTree(folder);
  }
}
