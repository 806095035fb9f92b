package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.mariadb.facts.ArchivedRun;
import dev.koi.drivers.mariadb.facts.ArchivedTerm;
import dev.koi.drivers.mariadb.facts.BackupSet;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.io.ArchivedLogs;
import dev.koi.drivers.mariadb.io.Archiver;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Repository;
import dev.koi.drivers.mariadb.plan.RestorePlanner;
import java.time.Duration;
import java.util.List;

/** Keeps the archive up to date, without ever waiting for the repository. */
record ArchiveCheck(Instance db) {
  private static final Duration PERIOD = Duration.ofSeconds(10);
  private static final Duration SILENCE = Duration.ofMinutes(5);

  void run(ArchivedLogs logs) {
    if (!Repository.isConfigured(db)) {
      return;
    }
    if (db.conditions().isDue("archive", PERIOD)) {
      db.inBackground("Archiving", own -> archive(own, logs));
    }
    String error = db.read(Marker.ARCHIVE_ERROR);
    String outcome = String.valueOf(Disk.modified(db.file(Marker.ARCHIVE_ERROR)));
    if (db.conditions().hasLasted("archived", SILENCE, outcome) && db.has(Marker.ARCHIVE_ERROR)) {
      error = "the backup folder does not answer";
    }
    DeclaredDatabase declared = new DeclaredDatabase(db.call());
    boolean awaitsRestore = db.read(Marker.AWAITS_RESTORE).equals("true") && !declared.hasBegun();
    if (awaitsRestore && !declared.mustAwaitRestore()) {
      db.out()
          .finding(
              declared.awaitsRestore(
                  "it is empty, and its backup folder has the backups of another one"));
    }
    if (!db.read(Marker.LAST_BACKUP).isEmpty()) {
      db.out().line("KOI_BACKUP " + db.read(Marker.LAST_BACKUP));
      db.out().line("KOI_FIRST_BACKUP automatic");
    }
    boolean lacksBackup = db.read(Marker.LAST_BACKUP).equals("0");
    if (lacksBackup && !db.read(Marker.HAS_BACKUPS).equals("true")) {
      db.out()
          .finding(
              Finding.notice(
                  "MARIADB_NO_BACKUP",
                  "There is no backup yet from which the latest commits can be restored",
                  "unless one is in progress, run `koi replica backup" + db.groupOption() + "`"));
    } else if (lacksBackup) {
      db.out()
          .finding(
              Finding.problem(
                      "MARIADB_ARCHIVE_GAP",
                      "New commits cannot be restored: the archive lacks a part of the binary log"
                          + " since the last backup",
                      "unless one is in progress, run `koi replica backup" + db.groupOption() + "`")
                  .fromLevel(5, db.call()));
    }
    db.out().line("KOI_ARCHIVER " + (error.isEmpty() && !awaitsRestore ? "ok" : "failing"));
    if (!error.isEmpty()) {
      db.out()
          .finding(
              Finding.problem(
                  "MARIADB_ARCHIVE_FAILING", "The binary log is not archived: " + error, advice()));
    }
  }

  private String advice() {
    String folder = db.call().get("BACKUP_FOLDER");
    return db.read(Marker.FOREIGN_REPOSITORY).equals("true")
        ? "unless this service replaces the owner of " + folder + ", give it another backup_folder"
        : "make " + folder + " writable for " + Processes.user();
  }

  /** Whether the database is empty, and its folder is not known to be without foreign backups. */
  boolean mayHoldDataToRestore() {
    return Repository.isConfigured(db)
        && !db.read(Marker.AWAITS_RESTORE).equals("false")
        && new DataDirectory(db).isEmpty();
  }

  /** The master claims the folder within one period, so a standby that shares it sees that. */
  void ofStandby() {
    if (!Repository.isConfigured(db)) {
      return;
    }
    if (db.conditions().isDue("repository", PERIOD)) {
      db.inBackground(
          "The check of the backup folder",
          own -> own.note(Marker.SEES_REPOSITORY, new Repository(own).isClaimed()));
    }
    if (db.read(Marker.SEES_REPOSITORY).equals("true")) {
      db.conditions().clear("unshared");
    } else if (db.conditions().hasLasted("unshared", PERIOD.multipliedBy(3))) {
      db.out()
          .finding(
              Finding.problem(
                  "MARIADB_BACKUP_FOLDER_UNSHARED",
                  "%s does not see the master's backups in %s"
                      .formatted(db.call().node(), db.call().get("BACKUP_FOLDER")),
                  "mount the same folder there on all data nodes"));
    }
  }

  private static void archive(Instance db, ArchivedLogs logs) {
    if (!db.has(Marker.ARCHIVE_ERROR)) {
      db.note(Marker.ARCHIVE_ERROR, "");
    }
    try {
      Repository repository = new Repository(db);
      db.note(Marker.FOREIGN_REPOSITORY, repository.isForeign());
      boolean awaitsRestore = repository.awaitsRestore();
      db.note(Marker.AWAITS_RESTORE, awaitsRestore);
      if (awaitsRestore) {
        repository.claim();
        db.note(Marker.ARCHIVE_ERROR, "");
        return;
      }
      new Archiver(db).run();
      List<ArchivedTerm> terms = repository.terms();
      List<ArchivedRun> runs = logs.runs(repository, terms);
      // They are read last, because a backup is recorded before it lets any log expire.
      List<BackupSet> backups = repository.backups();
      GtidState history = terms.getLast().state();
      db.note(Marker.HAS_BACKUPS, !backups.isEmpty());
      // After a restore, the later backups are of no use for what is written from now on.
      db.note(
          Marker.LAST_BACKUP,
          backups.stream()
              .filter(backup -> RestorePlanner.leadsTo(backup, history, terms, runs))
              .mapToLong(BackupSet::time)
              .max()
              .orElse(0));
      db.note(Marker.ARCHIVE_ERROR, "");
    } catch (Failure e) {
      db.note(Marker.ARCHIVE_ERROR, e.text());
    }
  }
}
