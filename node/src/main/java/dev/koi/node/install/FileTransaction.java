package dev.koi.node.install;

import dev.koi.config.file.DurableFiles;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Parsed;
import dev.koi.services.FolderScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Renames and deletions that happen together. They are written to a journal first, and each can be
 * repeated, so after a power cut {@link #recover} completes them.
 */
public final class FileTransaction {

  private static final String JOURNAL = "journal";
  private static final String MOVE = "move";
  private static final String DELETE = "delete";
  private static final String PURGE = "purge";
  private static final String CHECKPOINT = "checkpoint";

  private final Path journal;
  private final List<Entry> steps = new ArrayList<>();

  FileTransaction(Path copyFolder) {
    this.journal = copyFolder.resolve(JOURNAL);
  }

  /** Replaces {@code to}. No step before the next checkpoint may make {@code from} again. */
  void move(Path from, Path to) {
    steps.add(Entries.section(MOVE, text(from), List.of(Entries.value("to", text(to)))));
  }

  /**
   * Deletes a file, or a folder if it is empty. No step before the next checkpoint may make it
   * again.
   */
  void delete(Path file) {
    steps.add(Entries.value(DELETE, text(file)));
  }

  /** Deletes a staging folder with all that it holds. */
  void purge(Path folder) {
    steps.add(Entries.value(PURGE, text(folder)));
  }

  /** The steps so far are never repeated once a later one has begun. */
  void checkpoint() {
    steps.add(Entries.value(CHECKPOINT, ""));
  }

  /** Takes back a commit that has failed, possibly after its journal was in place. */
  void abort() throws IOException {
    if (Files.exists(journal)) {
      Files.delete(journal);
      DurableFiles.sync(journal.resolveSibling(""));
    }
  }

  private static String text(Path path) {
    return path.toAbsolutePath().toString();
  }

  /** From here on the steps happen, if necessary at the next start. */
  void commit() throws IOException {
    DurableFiles.write(journal, Entries.write(steps), DurableFiles.PRIVATE);
  }

  /** Carries out a committed transaction, if there is one. */
  public static void recover(Path copyFolder) throws IOException {
    advance(copyFolder, Integer.MAX_VALUE);
  }

  /** Carries out at most this many steps, and returns whether the transaction has ended. */
  static boolean advance(Path copyFolder, int maxSteps) throws IOException {
    Path journal = copyFolder.resolve(JOURNAL);
    if (!Files.exists(journal)) {
      return true;
    }
    Parsed parsed = InfoText.parse(journal.toString(), Files.readString(journal));
    if (!parsed.mistakes().isEmpty()) {
      throw new IOException(parsed.mistakes().getFirst().toString());
    }
    Set<Path> changed = new LinkedHashSet<>();
    List<Entry> steps = parsed.entries();
    for (int done = 0; done < steps.size(); done++) {
      if (done == maxSteps) {
        return false;
      } else if (steps.get(done).key().equals(CHECKPOINT)) {
        sync(changed);
        String rest = Entries.write(steps.subList(done + 1, steps.size()));
        DurableFiles.write(journal, rest, DurableFiles.PRIVATE);
      } else {
        carryOut(steps.get(done), changed);
      }
    }
    sync(changed);
    Files.deleteIfExists(journal);
    DurableFiles.sync(copyFolder);
    return true;
  }

  private static void sync(Set<Path> changed) throws IOException {
    for (Path folder : changed) {
      if (Files.isDirectory(folder)) {
        DurableFiles.sync(folder);
      }
    }
    changed.clear();
  }

  /** A step that an earlier process has done may not be on disk yet, so its folders count too. */
  private static void carryOut(Entry step, Set<Path> changed) throws IOException {
    Path path = Path.of(Entries.text(step));
    changed.add(path.resolveSibling(""));
    boolean exists = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    switch (step.key()) {
      case MOVE -> {
        Path to = Path.of(Objects.requireNonNull(Entries.find(step.children(), "to")));
        if (exists) {
          DurableFiles.makeFolders(to.resolveSibling(""));
          Files.move(path, to, StandardCopyOption.ATOMIC_MOVE);
        }
        changed.add(to.resolveSibling(""));
        if (Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
          DurableFiles.sync(to.resolveSibling("")); // later steps name paths inside it
        }
      }
      case DELETE -> {
        if (exists
            && (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                || FolderScan.list(path).isEmpty())) {
          Files.delete(path);
        }
      }
      case PURGE -> {
        // What was moved out of it must be on disk before its former place is gone.
        sync(changed);
        DurableFiles.deleteTree(path);
      }
      default -> throw new IOException(step.at() + ": unknown step " + step.key());
    }
  }
}
