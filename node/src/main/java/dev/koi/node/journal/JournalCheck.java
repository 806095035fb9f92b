package dev.koi.node.journal;

import dev.koi.wire.journal.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a journal that is in use could be opened again. It changes nothing. A
 * compaction at the same moment can fail it, so only a repeated failure counts.
 */
public final class JournalCheck {

  /** A file is read into the heap, which a full store needs. Larger ones only have to exist. */
  private static final long MAX_BYTES = 4L << 20;

  /** Of the files that were sound. They are read again only when they have changed. */
  private Map<Path, FileTime> sound = Map.of();

  private Note.@Nullable Snapshotted named;

  /** Passes while the folder has never had a journal. */
  public void run(Path folder) throws IOException, DamagedJournal {
    List<Segments.One> segments =
        Files.isDirectory(folder) ? Segments.in(folder).current() : List.of();
    if (segments.isEmpty()) {
      if (!sound.isEmpty()) {
        throw new DamagedJournal(folder, "its segments are gone");
      }
      return;
    }
    FailedMark.check(folder);
    Map<Path, FileTime> read = new HashMap<>();
    for (Segments.One each : segments) {
      Consumer<Note> notes = note -> named = note instanceof Note.Snapshotted s ? s : named;
      read(each.file(), each.number(), each.equals(segments.getLast()), notes, read);
    }
    if (named != null && named.head().bytes() > 0) {
      Note.Snapshotted kept = named;
      read(SnapshotFile.of(folder, kept.head()), kept.head().index(), false, _ -> {}, read);
      named = kept;
    }
    sound = read;
  }

  private void read(
      Path file, long number, boolean last, Consumer<Note> notes, Map<Path, FileTime> read)
      throws IOException, DamagedJournal {
    try {
      FileTime changed = (FileTime) Files.getAttribute(file, "unix:ctime");
      if (Files.size(file) > MAX_BYTES) {
        named = null; // it may name another snapshot
      } else if (!changed.equals(sound.get(file))) {
        var _ = JournalFile.read(file, number, last, notes);
      }
      read.put(file, changed);
    } catch (NoSuchFileException _) {
      throw new DamagedJournal(file, "it is missing");
    }
  }
}
