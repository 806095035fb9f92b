package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What the files of the data directory say. */
public record DataDirectory(Instance pg) {
  private static final long FIRST_USER_OID = 16384;

  public boolean hasDatabase() {
    return Files.isRegularFile(pg.data("PG_VERSION"))
        && Files.isRegularFile(pg.data("global/pg_control"));
  }

  public boolean isUsable() {
    return hasDatabase() && !pg.has(Marker.INCOMPLETE);
  }

  public void markIncomplete() {
    pg.clear(Marker.CLONED);
    pg.set(Marker.INCOMPLETE);
    Disk.sync(pg.file(Marker.INCOMPLETE), pg.state());
  }

  /**
   * The removal is flushed: after a power cut, the marker would discard a standby that has counted
   * since.
   */
  public void markComplete() {
    if (pg.has(Marker.INCOMPLETE)) {
      pg.clear(Marker.INCOMPLETE);
      Disk.sync(pg.state());
    }
  }

  public ControlData control() {
    return controlOf(pg.data());
  }

  public ControlData controlOf(Path directory) {
    Command.Result result = pg.tool("pg_controldata", "-D", directory).run();
    String text = result.orFail("Cannot read the control file in " + directory);
    return ControlData.parse(directory.toString(), text + "\n" + result.errors());
  }

  /** Whether it is a restored backup, a clone or a rewound copy that still needs WAL. */
  public boolean isUnfinishedBackup(ControlData control) {
    return Files.exists(pg.data("backup_label")) || control.inBackup();
  }

  /** Where the recovery of such a copy begins. */
  public Position backupStart(ControlData control) {
    String label = Disk.read(pg.data("backup_label"));
    long timeline = control.checkpoint().timeline();
    return label.isEmpty()
        ? new Position(timeline, control.redo())
        : Position.ofBackupLabel(label, timeline);
  }

  /**
   * Whether it was a primary outside koi, and koi has not promoted it. It then has a history of its
   * own even if it shares the system identifier with others, as on machines that were made from one
   * image.
   */
  public boolean isIndependent() {
    return !pg.has(Marker.KOI_PROMOTED)
        && (pg.has(Marker.KOI_INDEPENDENT) || !pg.has(Marker.STANDBY_SIGNAL));
  }

  public boolean isDiverged() {
    return Disk.hasContent(pg.file(Marker.KOI_DIVERGED));
  }

  /** Whether anything was created in it since initdb. */
  public static boolean hasUserData(Path directory) {
    Path base = directory.resolve("base");
    String largeObjects = "2613";
    return hasUserObject(base)
        || hasUserObject(directory.resolve("pg_tblspc"))
        || Disk.list(base).stream()
            .anyMatch(database ->
                hasUserObject(database) || Disk.hasContent(database.resolve(largeObjects)));
  }

  private static boolean hasUserObject(Path folder) {
    return Disk.anyName(
        folder, name -> Text.isNumber(name) && Long.parseLong(name) >= FIRST_USER_OID);
  }

  /** Of the unlogged relations, only a table has an empty initialization fork. */
  public boolean hasUnloggedRows() {
    return !databasesWithUnloggedRows().isEmpty();
  }

  /** Their OIDs. */
  public List<String> databasesWithUnloggedRows() {
    Stream<Path> tablespaces =
        Disk.list(pg.data("pg_tblspc")).stream().flatMap(link -> Disk.list(link).stream());
    return Stream.concat(Stream.of(pg.data("base")), tablespaces)
        .flatMap(folder -> Disk.list(folder).stream())
        .filter(database ->
            Disk.anyName(
                database,
                name ->
                    name.endsWith("_init")
                        && !Disk.hasContent(database.resolve(name))
                        && Disk.hasContent(database.resolve(Text.before(name, "_")))))
        .map(database -> database.getFileName().toString())
        .toList();
  }

  /** The highest timeline that has a history file. */
  public long newestTimeline() {
    return Disk.names(pg.wal()).stream()
        .filter(Segments::isHistory)
        .mapToLong(Segments::timelineOf)
        .max()
        .orElse(1);
  }

  public Path historyFile(long timeline) {
    return pg.wal(Segments.historyName(timeline));
  }

  /** Its text is empty if the file is missing. */
  public TimelineHistory history(long timeline) {
    return new TimelineHistory(timeline, Disk.readRaw(historyFile(timeline)));
  }

  public TimelineHistory newestHistory() {
    return history(newestTimeline());
  }

  /** Adds a history file that the server must not archive. */
  public static void addHistory(Path wal, TimelineHistory history) {
    String name = Segments.historyName(history.timeline());
    Path fresh = wal.resolve("koi_history.new");
    Disk.write(wal.resolve("archive_status/" + name + ".done"), "");
    Disk.writeRaw(fresh, history.text() + "\n");
    Disk.sync(fresh);
    Disk.rename(fresh, wal.resolve(name));
  }

  public List<String> segmentFiles() {
    return Disk.names(pg.wal()).stream().filter(Segments::isSegment).toList();
  }

  /** The WAL files that have a marker {@code .ready}, or {@code .done}, the oldest first. */
  public List<String> marked(String suffix) {
    return Disk.names(pg.archiveStatus()).stream()
        .filter(name -> name.endsWith(suffix))
        .map(name -> Text.before(name, suffix))
        .toList();
  }

  /**
   * pg_resetwal moves the position forward without the commits, and leaves wal_level minimal in the
   * control file. Such a position cannot be compared with those of the other nodes.
   */
  public void requireWholeHistory(ControlData control) {
    if (control.walLevel().equals("minimal")
        && (pg.has(Marker.KOI_PROMOTED) || pg.has(Marker.STANDBY_SIGNAL))) {
      throw new Failure(
          "The WAL was reset, or has wal_level minimal. Run `koi replica reinit "
              + pg.call().node()
              + "`. If this is the last copy, start and stop it once by hand, without"
              + " standby.signal.");
    }
  }

  /** The folders of the logical, or of the physical, replication slots. */
  public List<Path> slots(boolean logical) {
    return Disk.list(pg.data("pg_replslot")).stream()
        .filter(Files::isDirectory)
        .filter(slot -> {
          // A header of 16 bytes and a name of 64 come before the slot's database, or 0.
          byte[] state = Disk.bytes(slot.resolve("state"));
          return state.length >= 84 && logical == (ByteBuffer.wrap(state).getInt(80) != 0);
        })
        .toList();
  }
}
