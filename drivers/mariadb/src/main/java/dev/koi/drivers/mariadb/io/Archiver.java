package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.mariadb.facts.ArchivedTerm;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.plan.OptionFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Copies what the primary has added to its binary log into the repository. */
public record Archiver(Instance db) {

  /** Afterwards the archive has everything that was committed before the call. */
  public void run() {
    Locks.with(db.state("archive.lock"), this::archive);
  }

  private ArchivedTerm archive() {
    Repository repository = new Repository(db);
    repository.claim();
    if (repository.awaitsRestore()) {
      throw new Failure(
          "the database is empty, and " + repository.folder() + " has the backups of another one");
    }
    List<String> promotion = Text.fields("the promotion", db.read(Marker.PROMOTION), 2);
    String name = promotion.get(0);
    Path folder = repository.term(name);
    Disk.makeFolder(folder);
    List<ArchivedTerm> terms = repository.terms();
    Optional<ArchivedTerm> own = terms.stream().filter(one -> one.name().equals(name)).findFirst();

    long now = Instant.now().getEpochSecond();
    boolean grew = false;
    List<Path> files = needed(own.map(List::of).orElse(terms));
    History history = new History(db);
    for (Path file : files) {
      long size = file.toFile().length();
      history.check();
      if (history.isBroken()) { // Its files may have the names of those that are archived.
        throw new Failure("the master must begin a new binary log first");
      }
      // A repository that hangs may outlast the promotion, and the files may be others by then.
      if (!new Server(db).isPrimary() || !db.read(Marker.PROMOTION).startsWith(name + " ")) {
        throw new Failure("MariaDB is no longer the primary.");
      }
      if (file.equals(files.getFirst()) && !terms.isEmpty()) {
        Logs.stateBefore(file)
            .filter(start -> terms.stream().noneMatch(term -> term.state().includes(start)))
            .ifPresent(start -> repository.recordGap(folder, start));
      }
      if (size == 0 && !Files.exists(file)) {
        throw new Failure(file + " was purged before it was copied");
      }
      grew |= append(file, size, folder.resolve(Disk.name(file)));
    }
    // A successor's clock may be behind, but it must sort after its predecessor.
    long begun =
        own.map(ArchivedTerm::begun)
            .orElse(
                Math.max(
                    Text.number("the promotion", promotion.get(1)),
                    terms.isEmpty() ? 0 : terms.getLast().begun() + 1));
    Path last = new Logs(folder).files(OptionFile.BINARY_LOG).getLast();
    boolean isRecorded =
        own.isPresent() && !grew && Disk.modified(last) / 1000 < own.get().archived();
    GtidState state = isRecorded ? own.get().state() : new Logs(folder).written();
    ArchivedTerm term = new ArchivedTerm(name, begun, now, state);
    repository.record(term, last);
    return term;
  }

  /** The files from the last one that continues what these have archived. */
  private List<Path> needed(List<ArchivedTerm> terms) {
    List<Path> files = new Logs(db.data()).files(OptionFile.BINARY_LOG);
    for (int i = files.size() - 1; i > 0; i--) {
      Optional<GtidState> start = Logs.stateBefore(files.get(i));
      if (start.isPresent()
          && (terms.isEmpty()
              || terms.stream().anyMatch(term -> term.state().includes(start.get())))) {
        return files.subList(i, files.size());
      }
    }
    return files;
  }

  /** Returns whether the copy has grown. */
  private static boolean append(Path file, long to, Path copy) {
    long from = copy.toFile().length();
    if (to > from) {
      Logs.appendRange(file, from, to, copy);
      Disk.sync(copy);
    }
    return to > from;
  }
}
