package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.policy.DiskLevel;
import dev.koi.drivers.mariadb.facts.ArchivedTerm;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Transactions;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.plan.OptionFile;
import dev.koi.drivers.mariadb.plan.RestorePlan;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Writes the archived transactions that a restore needs into a relay log, without a gap. */
final class LogSelection {
  private final Instance db;
  private final RestorePlan plan;
  private final Path data;
  private GtidState held;
  private RestorePlan.Choice choice = RestorePlan.Choice.SKIP;
  private int written;
  private long newestCommit;

  LogSelection(Instance db, RestorePlan plan, Path data) {
    this.db = db;
    this.plan = plan;
    this.data = data;
    held = plan.backup().state();
    newestCommit = plan.backup().time();
  }

  Restorer.Result writeRelayLog() {
    Repository repository = new Repository(db);
    for (ArchivedTerm term : repository.terms()) {
      if (choice != RestorePlan.Choice.END && !plan.isComplete(held)) {
        choice = RestorePlan.Choice.SKIP;
        takeFrom(new Logs(repository.term(term.name())).files(OptionFile.BINARY_LOG));
      }
    }
    if (choice != RestorePlan.Choice.END && !plan.isComplete(held)) {
      throw new Failure(
          "The archive lacks what follows GTID %s. --to-position restores up to there."
              .formatted(held.tips().text()));
    }
    return new Restorer.Result(held, newestCommit);
  }

  private boolean continuesWith(Path file) {
    return Logs.stateBefore(file).map(held::includes).orElse(false);
  }

  private boolean goesOn() {
    return choice == RestorePlan.Choice.SKIP || choice == RestorePlan.Choice.APPLY;
  }

  private void takeFrom(List<Path> files) {
    Consumer<String> progress = db.progress();
    for (int i = 0; i < files.size() && goesOn(); i++) {
      boolean isPassed = i + 1 < files.size() && continuesWith(files.get(i + 1));
      if (!isPassed && continuesWith(files.get(i))) {
        progress.accept("reading " + Disk.name(files.get(i)));
        takeFrom(files.get(i));
      }
    }
  }

  private void takeFrom(Path file) {
    long[] range = {0, 0};
    long[] formatEnd = {0};
    GtidState before = held;
    Transactions transactions =
        new Transactions(next -> {
          choice = goesOn() ? plan.choose(held, next) : choice;
          if (choice == RestorePlan.Choice.APPLY) {
            held = held.plus(new GtidState(List.of(next.gtid())));
            range[0] = range[0] == 0 ? next.offset() : range[0];
            range[1] = next.end();
            newestCommit = next.time();
          }
        });
    LogFile.read(
        file,
        (offset, event) -> {
          if (event.describesFormat()) {
            formatEnd[0] = offset + event.length();
          }
          transactions.add("", offset, event);
        });
    if (range[1] == 0) {
      return;
    }
    // SAFETY Q11
    Version writer = LogFile.firstEvents(file, 1).getFirst().writer();
    Version program = new Programs(db).server();
    if (program.isOlderThan(writer)) {
      throw new Failure(
          ("MariaDB %s cannot apply the log of version %s. Install that, or restore with"
                  + " --to-position %s.")
              .formatted(program, writer, before.tips().text()));
    }
    if (!DiskLevel.of(data.toFile().getUsableSpace(), data.toFile().getTotalSpace()).hasRoom()) {
      throw new Failure(
          "The restore is given up, because the disk of " + data + " is nearly full.");
    }
    Path relay = data.resolve("%s.%06d".formatted(OptionFile.RELAY_LOG, ++written));
    Logs.appendRange(file, 0, formatEnd[0], relay);
    Logs.appendRange(file, range[0], range[1], relay);
  }
}
