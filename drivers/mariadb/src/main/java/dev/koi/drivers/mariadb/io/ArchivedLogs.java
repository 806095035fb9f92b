package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.facts.ArchivedRun;
import dev.koi.drivers.mariadb.facts.ArchivedTerm;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.plan.OptionFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds which binary logs the repository really has. It lists each folder, and opens only the first
 * file and those next to a missing number. Such a number need not be a gap, because the archiver
 * skips a file without transactions.
 */
public final class ArchivedLogs {
  private record Version(Path file, long size) {}

  /** Only reading a whole file gives its end, so that is done once. */
  private final Map<Version, Optional<GtidState>> ends = new ConcurrentHashMap<>();

  /** The oldest first. */
  public List<ArchivedRun> runs(Repository repository, List<ArchivedTerm> terms) {
    List<ArchivedRun> runs = new ArrayList<>();
    for (ArchivedTerm term : terms) {
      String recorded = repository.lastFile(term);
      List<Path> files = new Logs(repository.term(term.name())).files(OptionFile.BINARY_LOG);
      Optional<GtidState> start = Optional.empty();
      for (int i = 0; i < files.size(); i++) {
        Path file = files.get(i);
        start = start.or(() -> Logs.stateBefore(file)); // it may have just expired
        boolean isLast = i + 1 == files.size();
        if (start.isPresent() && (isLast || number(files.get(i + 1)) != number(file) + 1)) {
          boolean endsTerm = isLast && (recorded.isEmpty() || recorded.equals(Disk.name(file)));
          GtidState end = endsTerm ? term.state() : end(file).orElse(start.get());
          runs.add(new ArchivedRun(term.name(), start.get(), end));
          start = Optional.empty();
        }
      }
    }
    return runs;
  }

  private static long number(Path file) {
    return Logs.number(Disk.name(file));
  }

  private Optional<GtidState> end(Path file) {
    return ends.computeIfAbsent(
        new Version(file, file.toFile().length()),
        _ -> Logs.stateBefore(file).map(before -> before.plus(Logs.stateIn(file))));
  }
}
