package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.io.Conditions;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.RepositoryNote.State;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.Backrest;
import dev.koi.drivers.postgresql.io.CopyFolder;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.io.WalArchive;
import dev.koi.drivers.postgresql.plan.DiskForecast;
import dev.koi.drivers.postgresql.plan.HealthRules;
import dev.koi.drivers.postgresql.plan.Parameters;
import dev.koi.drivers.postgresql.plan.Retention;
import dev.koi.drivers.postgresql.plan.WalRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What {@code status} says about backups and the WAL archive. */
final class ArchiveCheck {
  private final Instance pg;
  private final HealthRules rules;
  private final Parameters parameters;
  private final Conditions conditions;
  private final Output out;
  private final boolean primary;
  private final String node;

  ArchiveCheck(Instance pg, HealthRules rules) {
    this.pg = pg;
    this.rules = rules;
    parameters = pg.parameters();
    conditions = pg.conditions();
    out = pg.out();
    primary = rules.server().isPrimary();
    node = pg.call().node();
  }

  void run() {
    if (!parameters.hasStanza()) {
      out.line("KOI_BACKUP none");
    }
    if (parameters.isRehearsal() && primary) {
      out.finding(
          Finding.notice(
              "POSTGRESQL_REHEARSAL_CLUSTER",
              "This cluster is a rehearsal: it archives no WAL and takes no backups",
              "to keep its data, remove the parameter rehearsal and give it a stanza of its own"));
      DeclaredDatabase declared = new DeclaredDatabase(pg.call());
      if (declared.isDeclared()
          && !declared.mustAwaitRestore()
          && !declared.isReleased(new Repository(pg)::mayHoldDataToRestore)) {
        out.finding(declared.awaitsRestore("this rehearsal is still empty"));
      }
    }
    CopyFolder copy = new CopyFolder(pg);
    if (copy.isComplete()) {
      out.finding(
          Finding.notice(
              "POSTGRESQL_COPY_PRESENT",
              node + " has a restored copy in " + copy.path(),
              "when you are done with it, run `koi replica copy --remove` on " + node));
    } else if (copy.exists()) {
      out.finding(
          Finding.notice(
              "POSTGRESQL_COPY_UNFINISHED",
              node + " has an unfinished copy in " + copy.path(),
              "unless a drill or a command works on it, run `koi replica copy --remove` there"));
    }
    boolean failing = rules.server().archiver() == ServerFacts.Archiver.FAILING;
    if (parameters.writesToStanza()) {
      if (pg.call().featureLevel() >= 6 && !new Backrest(pg).retention().unwritten().isEmpty()) {
        out.line("KOI_LACKS retention " + Retention.ADVICE);
      }
      RepositoryNote note = checkBackups();
      if (note.state() == State.FOREIGN
          && rules.server().state() == ServerFacts.State.IDLE
          && pg.call().hasOtherMaster()) {
        return; // this data is about to be replaced, and the master judges the stanza
      }
      boolean awaitsRestore =
          note.state() == State.FOREIGN && !DataDirectory.hasUserData(pg.data());
      rules.repository(note, awaitsRestore).ifPresent(out::finding);
      if (awaitsRestore) {
        out.line("KOI_ARCHIVER failing");
        return;
      }
      failing &= note.state() != State.NEW; // until koi has created the stanza, every call fails
    }
    if (rules.server().archiver() == ServerFacts.Archiver.OFF) {
      conditions.clear("archiver");
    } else {
      out.line(archives(failing) ? "KOI_ARCHIVER ok" : "KOI_ARCHIVER failing");
    }
    checkSpool();
  }

  private RepositoryNote checkBackups() {
    // What a node has seen before its promotion may be outdated, and would make a backup due.
    boolean current =
        Disk.modified(pg.file(Marker.REPOSITORY)) >= Disk.modified(pg.file(Marker.STANDBY_SIGNAL));
    Repository repository = new Repository(pg);
    RepositoryNote note = repository.note();
    if (conditions.isDue("repository", Duration.ofSeconds(note.state() == State.OK ? 60 : 3))) {
      pg.inBackground("Reading the repository", later -> new RepositoryLook(later, primary).run());
    }
    if (primary && current && !note.lastBackup().equals("-")) {
      out.line("KOI_BACKUP " + note.lastBackup());
    }
    if (primary && note.state() == State.OK) {
      long own = new DataDirectory(pg).newestTimeline();
      if (repository.notedTimeline() > own) {
        String text =
            "Another server has written timeline %d to the stanza %s,"
                .formatted(repository.notedTimeline(), parameters.stanza());
        out.finding(
            Finding.problem(
                    "POSTGRESQL_FOREIGN_TIMELINE",
                    text + " and this database is on timeline " + own,
                    "stop that server; then run `koi restart %s` and `koi replica backup`"
                        .formatted(pg.call().service()))
                .fromLevel(4, pg.call()));
      }
      if (current && note.lastBackup().equals("0")) {
        out.finding(
            Finding.notice(
                "POSTGRESQL_NO_BACKUP",
                "There is no backup yet" + note.place(),
                "unless one is in progress, run `koi replica backup`"));
      }
    }
    return note;
  }

  /**
   * The statistics miss an archive_command that hangs or is not found, so the oldest file is
   * watched too.
   */
  private boolean archives(boolean lastCallFailed) {
    List<String> waiting = new DataDirectory(pg).marked(".ready");
    Optional<String> refused = WalRules.nextIfOptional(waiting).filter(_ -> lastCallFailed);
    refused.ifPresent(new WalArchive(pg)::skip);
    boolean failing = lastCallFailed && refused.isEmpty() && !isSettlingHistory(waiting);
    Duration patience = parameters.stallLimit().multipliedBy(2);
    boolean behind = rules.isArchiveBehind(waiting.size());
    if (!behind) {
      conditions.clear("backlog");
    }
    if (waiting.isEmpty()) {
      conditions.clear("archiver");
    } else if (pg.has(Marker.UNSHARED)) {
      conditions.clear("archiver");
      out.finding(
          Finding.notice(
              "POSTGRESQL_ARCHIVE_AWAITS_STANDBY",
              node + " archives no WAL until a standby follows it",
              "bring a standby back"));
    } else if (conditions.hasLasted("archiver", patience, waiting.getFirst() + ".ready")
        || failing) {
      if (failing
          && parameters.hasStanza()
          && conditions.isDue("archiver_retry", Duration.ofSeconds(5))) {
        new Server(pg).wakeArchiver();
      }
      out.finding(
          Finding.problem(
              "POSTGRESQL_ARCHIVING_FAILS",
              "WAL archiving fails or hangs on " + node + ", and pg_wal grows" + forecast(waiting),
              (parameters.hasStanza() ? "check the repository" : "check archive_command")
                  + ", and see "
                  + new ServerLog(pg).file()));
      return false;
    } else if (behind && conditions.hasLasted("backlog", patience)) {
      out.finding(
          Finding.problem(
                  "POSTGRESQL_ARCHIVING_BEHIND",
                  "WAL archiving on "
                      + node
                      + " is more than wal_keep_size behind, so a failover could leave a gap",
                  parameters.hasStanza()
                      ? "set archive-async=y and a higher process-max in pgbackrest.conf"
                      : "make archive_command faster")
              .fromLevel(4, pg.call()));
    }
    return true;
  }

  private String forecast(List<String> waiting) {
    List<String> segments = waiting.stream().filter(Segments::isSegment).toList();
    if (segments.size() < 2) {
      return "";
    }
    Path oldest = pg.archiveStatus().resolve(segments.getFirst() + ".ready");
    long since = Disk.modified(oldest);
    return DiskForecast.untilFull(
            since == 0 ? 0 : (segments.size() - 1) * pg.wal(segments.getFirst()).toFile().length(),
            Duration.ofMillis(System.currentTimeMillis() - since),
            pg.wal().toFile().getUsableSpace())
        .map(time -> "; at this rate its disk is full " + time)
        .orElse("");
  }

  /** That usually succeeds at once, so a refused history file is no failure at first. */
  private boolean isSettlingHistory(List<String> waiting) {
    Optional<String> history = waiting.stream().filter(Segments::isHistory).findFirst();
    if (history.isEmpty()) {
      return false;
    }
    if (conditions.isDue("history_retry", Duration.ofSeconds(10))) {
      pg.inBackground(
          "Archiving a history file",
          later -> new WalArchive(later).settleHistory(history.get(), primary));
    }
    return !conditions.hasLasted("history", Duration.ofSeconds(5), history.get());
  }

  private void checkSpool() {
    WalArchive archive = new WalArchive(pg);
    List<String> spooled = archive.spooled();
    if (spooled.isEmpty()) {
      conditions.clear("spool");
      return;
    }
    if (conditions.isDue("archive_retry", Duration.ofSeconds(10))) {
      archive.archiveSpoolInBackground();
    }
    String text = "The WAL archive lacks files from when " + node + " was master";
    if (conditions.hasLasted("spool", parameters.stallLimit(), spooled.getFirst())) {
      out.finding(
          Finding.problem(
              "POSTGRESQL_ARCHIVE_INCOMPLETE",
              text,
              "archive_command fails (see %s); remove those that the archive has in full from %s"
                  .formatted(new ServerLog(pg).file(), archive.spool())));
    } else {
      out.finding(
          Finding.notice(
              "POSTGRESQL_ARCHIVE_INCOMPLETE",
              text,
              "koi is archiving them from " + archive.spool()));
    }
  }
}
