package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Segments;
import java.util.List;
import java.util.Optional;

/** Reads from pg_wal where the last complete record ends. */
public record WalScanner(Instance pg, ControlData control) {

  /** From the files alone. */
  public Position fromCheckpoint() {
    Position checkpoint = control.checkpoint();
    return onNewerTimeline(checkpoint.timeline())
        .or(() -> after(checkpoint))
        .orElseThrow(() ->
            new Failure(
                "The WAL in "
                    + pg.data()
                    + " lacks the checkpoint at "
                    + Lsn.format(checkpoint.lsn())));
  }

  /** The end of the newest timeline after this one that has a record. */
  Optional<Position> onNewerTimeline(long timeline) {
    DataDirectory data = new DataDirectory(pg);
    for (long newer = data.newestTimeline(); newer > timeline; newer--) {
      List<Position> switches = data.history(newer).switches();
      Optional<Position> end =
          switches.isEmpty()
              ? Optional.empty()
              : after(new Position(newer, switches.getLast().lsn()));
      if (end.isPresent()) {
        return end;
      }
    }
    return Optional.empty();
  }

  /** The end of this timeline, if a record follows this position. */
  Optional<Position> after(Position start) {
    String first = control.segments().name(start.timeline(), start.lsn());
    List<String> files =
        new DataDirectory(pg)
            .segmentFiles().stream()
                .filter(name -> Segments.timelineOf(name) == start.timeline())
                .toList();
    if (!files.contains(first)) {
      return Optional.empty();
    }
    // Without a last segment, pg_waldump waits for the next one.
    Command.Result dump =
        pg.tool(
                "pg_waldump",
                "--stats",
                "-p",
                pg.wal(),
                "-s",
                Lsn.format(start.lsn()),
                first,
                files.getLast())
            .observed(pid ->
                pg.out().progress("read " + (Processes.ioBytes(pid, "rchar") >> 20) + " MB of WAL"))
            .run();
    try {
      return Position.ofWalDump(start.timeline(), dump.out(), dump.errors());
    } catch (Failure e) {
      throw new Failure("Cannot read the WAL in " + pg.data() + ": " + e.text(), e);
    }
  }

  /**
   * The history file of a timeline without records is left by an interrupted promotion, or comes
   * from a primary that this server could not follow. The server would insist on that timeline.
   */
  void removeUnusedTimelines() {
    DataDirectory data = new DataDirectory(pg);
    long checkpointed = control.checkpoint().timeline();
    long used = onNewerTimeline(checkpointed).map(Position::timeline).orElse(checkpointed);
    for (long timeline = data.newestTimeline(); timeline > used; timeline--) {
      Disk.delete(data.historyFile(timeline));
    }
  }
}
