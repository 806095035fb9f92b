package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.StatusAnswer;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.policy.DiskLevel;
import dev.koi.drivers.mariadb.io.ArchivedLogs;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.DataUpgrade;
import dev.koi.drivers.mariadb.io.FormerDirectories;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.KeptConnection;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Repository;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.plan.OptionFile;
import java.util.List;
import java.util.Optional;

/** Answers {@code status}. The resident process keeps one, with its sessions. */
public final class Status {
  private final KeptConnection local;
  private final Requirements requirements;
  private final StandbyCheck standby = new StandbyCheck();
  private final RefusalCheck refusals = new RefusalCheck();
  private final EventCheck events = new EventCheck();
  private final ArchivedLogs archived = new ArchivedLogs();
  private final DiskGauge gauge = new DiskGauge();

  public Status(KeptConnection local) {
    this.local = local;
    requirements = new Requirements(local);
  }

  public int run(Instance db) {
    Processes.nameServer(db.call(), db.out(), 0, false);
    new FormerDirectories(db).report();
    if (!Repository.isConfigured(db)) {
      db.out().line("KOI_BACKUP none");
    }
    StatusAnswer answer = answer(db);
    new Server(db).name(true);
    new Server(db).reportFreezable();
    db.out().report(answer.text());
    return answer.code();
  }

  private StatusAnswer answer(Instance db) {
    Server server = new Server(db);
    server.name(false);
    if (!server.isRunning()) {
      return withoutServer(db, server);
    }
    db.conditions().checkDisk(db.out());
    DiskGauge.Reading disk = gauge.measure(db.call(), List.of(db.data()));
    disk.level().finding(disk.folder().toString(), db.call().node()).ifPresent(db.out()::finding);
    if (!server.isReady()) {
      return notFollowing(db, "starting");
    }
    if (new DataUpgrade(db, db.data()).isDue()) {
      return notFollowing(db, "its tables are not upgraded yet");
    }
    new CertificateCheck(db).run();
    new FolderCheck(db).run();
    String pending = db.read(Marker.PENDING);
    if (server.runsReplacedProgram()
        && !local.ask(server, session -> new VersionCheck(db, session).reportReplacedProgram())) {
      pending += (pending.isEmpty() ? "" : "; ") + "its program was replaced";
    }
    if (db.call().featureLevel() >= 5
        && !db.read(Marker.OPTIONS_VERSION).equals(OptionFile.VERSION)) {
      pending += (pending.isEmpty() ? "" : "; ") + "koi's new defaults";
    }
    if (local.ask(server, session -> new ProductionCheck(db, session).run())) {
      pending += (pending.isEmpty() ? "" : "; ") + "its share of memory has changed";
    }
    if (!pending.isEmpty()) {
      db.out().line("KOI_RESTART_PENDING " + pending);
    }
    return local.ask(server, session -> ofServer(db, session, disk.level() == DiskLevel.FULL));
  }

  private StatusAnswer ofServer(Instance db, Connection session, boolean isFull) {
    boolean isPrimary = new Server(db).isPrimary();
    Optional<StatusAnswer> broken = new HistoryCheck(db, session).run(isPrimary);
    if (broken.isPresent()) {
      return broken.get();
    }
    boolean isReadOnly = new SettingsCheck(db, session).run();
    boolean isServing = isPrimary && db.call().isMaster() && db.has(Marker.ASSIGNMENT);
    if (isServing) {
      events.noticeChange(db, session);
    }
    requirements.report(db, isServing, isReadOnly, !isPrimary && db.call().hasOtherMaster());
    if (isPrimary) {
      return new PrimaryCheck(db, session, archived, refusals).run(isReadOnly, isFull);
    }
    refusals.run(db, session, false);
    return isFull ? notFollowing(db, "its disk is full") : standby.run(db, session);
  }

  private static StatusAnswer withoutServer(Instance db, Server server) {
    if (server.runsOutside()) {
      if (!db.has(Marker.KOI_MEMBER)) {
        return StatusAnswer.stopped("runs outside koi");
      }
      db.set(Marker.KOI_OUTSIDE);
      if (db.call().isMaster()) {
        throw new Failure("MariaDB was started outside koi, so its commits wait for no standby.");
      }
      return StatusAnswer.master("runs outside koi, and may accept writes");
    }
    if (db.has(Marker.WAITING)) {
      return notFollowing(db, new DataDirectory(db).isUsed() ? "waits for its role" : "no data");
    }
    return StatusAnswer.stopped(
        db.read(Marker.PID).isEmpty()
            ? "stopped"
            : "MariaDB has ended: " + Server.lastError(server.log()));
  }

  static StatusAnswer notFollowing(Instance db, String text) {
    return db.call().hasOtherMaster() ? StatusAnswer.unfit(text) : StatusAnswer.standby(text);
  }
}
