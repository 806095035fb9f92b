package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.FailureLogs;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryFacts.Stanza;
import dev.koi.drivers.postgresql.facts.ServerPosition;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.plan.ArchiveTimelines;
import dev.koi.drivers.postgresql.plan.EarlierVersions;
import dev.koi.drivers.postgresql.plan.RepositoryRules;
import dev.koi.drivers.postgresql.plan.RestorePlan;
import dev.koi.drivers.postgresql.plan.RestorePlanner;
import dev.koi.drivers.postgresql.plan.RestoreTarget;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The readable repositories of the stanza's database, for a restore in place or for a copy. */
public final class RestoreSource {
  private final Instance pg;
  private final Backrest backrest;
  private final Repositories found;
  private final List<Stanza> stanzas;
  private final String localSystemId;
  private final RestoreTarget target;
  private final boolean isBeforeUpgrade;
  private final List<BackupSet> backups = new ArrayList<>();

  /** Reads the repositories, and fails if they have no backup. */
  public RestoreSource(Instance pg) {
    if (!pg.parameters().hasStanza()) {
      throw new Failure(
          "A restore needs backups by pgBackRest: give the service the parameter stanza.");
    }
    this.pg = pg;
    backrest = new Backrest(pg);
    backrest.requireValidConfig();
    found = backrest.readAll();
    localSystemId = localSystemId(pg);
    target = RestoreTarget.parse(pg.call().require("KOI_RESTORE_TO"));
    List<Stanza> earlier =
        EarlierVersions.sources(found.stanzas(), target, pg.call().get("KOI_RESTORE_BACKUP"));
    isBeforeUpgrade = !earlier.isEmpty();
    stanzas =
        isBeforeUpgrade
            ? earlier
            : RepositoryRules.sources(found, pg.parameters().stanza(), localSystemId);
    found.failures().forEach(cause -> pg.out().line("Going on without " + cause));
    stanzas.forEach(stanza -> backups.addAll(stanza.backups()));
  }

  /** The major version that has written the backups. */
  public long version() {
    return stanzas.getFirst().version();
  }

  boolean isBeforeUpgrade() {
    return isBeforeUpgrade;
  }

  /** Like {@link #plan}, but fails unless the service itself could run on the result. */
  public RestorePlan planForService() {
    RestorePlan plan = plan();
    long program = pg.programVersion();
    String copy = "\n`koi replica copy` with the same target restores it beside the database.";
    if (isBeforeUpgrade && (version() != program || pg.parameters().writesToStanza())) {
      throw new Failure(
          "That data is of PostgreSQL %d before an upgrade, and cannot replace the database.%s"
              .formatted(version(), copy));
    }
    if (version() != program) {
      throw new Failure(
          "The backups are of PostgreSQL %d, and %s is version %d."
              .formatted(version(), pg.postgres(), program));
    }
    return plan;
  }

  private static String localSystemId(Instance pg) {
    DataDirectory data = new DataDirectory(pg);
    try {
      return data.hasDatabase() ? data.control().systemId() : "";
    } catch (Failure e) {
      pg.out().line(e.text()); // damaged data is a reason to restore
      return "";
    }
  }

  public boolean isOfLocalDatabase() {
    return stanzas.getFirst().systemId().equals(localSystemId);
  }

  /** This node's timeline if it is a primary of the stanza's database; else 0. */
  public long archivingTimeline() {
    if (!pg.parameters().writesToStanza() || !isOfLocalDatabase() || !new Server(pg).isReady()) {
      return 0;
    }
    return new Positions(pg)
        .ask()
        .filter(ServerPosition::isPrimary)
        .map(answer -> answer.position().timeline())
        .orElse(0L);
  }

  /** The master's timeline, if this node is the master or streams from it; else 0. */
  private long runningTimeline() {
    Server server = new Server(pg);
    if (!pg.parameters().writesToStanza() || !isOfLocalDatabase() || !server.isReady()) {
      return 0;
    }
    String received =
        server
            .sql()
            .within(20)
            .run("SELECT received_tli FROM pg_stat_wal_receiver WHERE status = 'streaming'")
            .out();
    return Text.isNumber(received) ? Long.parseLong(received) : archivingTimeline();
  }

  public Optional<TimelineHistory> history(long timeline) {
    return new Repository(pg).history(stanzas, timeline);
  }

  /** For the target that the call names. */
  public RestorePlan plan() {
    RestorePlanner.Request request =
        new RestorePlanner.Request(
            target,
            pg.call().get("KOI_RESTORE_BACKUP"),
            pg.call().number("KOI_RESTORE_TIMELINE", 0),
            runningTimeline(),
            Instant.now().getEpochSecond());
    ArchiveTimelines archive = new Repository(pg).timelines(stanzas);
    RestorePlan plan = RestorePlanner.plan(request, backups, archive);
    if (isBeforeUpgrade) {
      EarlierVersions.requireWithinArchive(plan, archive, version());
    }
    return plan;
  }

  public String explain(RestorePlan plan) {
    return found.about(plan.backup().repository(), plan.explain());
  }

  /**
   * The backup's tablespaces, in this node's folders. The replay would create any other over the
   * files of the running server.
   */
  public Map<String, Path> tablespaces(BackupSet backup) {
    Map<String, Path> folders = backrest.tablespaces(backup);
    if (isBeforeUpgrade && version() != pg.dataVersion()) {
      return folders; // each version has its own folder inside a tablespace
    }
    for (Path link : Disk.list(pg.data("pg_tblspc"))) {
      Optional<Path> folder = Disk.linkTarget(link);
      if (folder.isPresent() && folders.replace(Disk.name(link), folder.get()) == null) {
        throw new Failure(
            "The tablespace in %s is newer than the backup %s, and a recovery could overwrite it."
                    .formatted(folder.get(), backup.label())
                + "\nFor later targets, take a backup with `koi replica backup`. For this one,"
                + " run `koi replica copy --definition FILE` on a machine that is no node.");
      }
    }
    return folders;
  }

  /**
   * Restores the files of the plan's backup, or if that fails, those of another repository. Returns
   * the plan that it has followed.
   *
   * @param makeRoom is called before each attempt
   * @param place gives the new folder for a tablespace's OID and its usual folder
   */
  public RestorePlan restoreFiles(
      RestorePlan plan,
      Path into,
      Consumer<BackupSet> makeRoom,
      BiFunction<String, Path, Path> place) {
    BackupSet backup = plan.backup();
    Map<String, Path> tablespaces = tablespaces(backup);
    makeRoom.accept(backup);
    List<String> options = new ArrayList<>();
    tablespaces.forEach(
        (oid, folder) -> options.add("--tablespace-map=" + oid + "=" + place.apply(oid, folder)));
    Optional<String> error = backrest.restore(backup, into, options);
    if (error.isEmpty()) {
      return plan;
    }
    String text =
        found.about(
            backup.repository(),
            "Cannot restore the backup " + backup.label() + ": " + error.get());
    backups.removeIf(each -> each.repository() == backup.repository());
    boolean drills = pg.call().get("KOI_COPY").equals("verify");
    if (backups.isEmpty() || drills || pg.call().has("KOI_RESTORE_BACKUP")) {
      throw new Failure(text);
    }
    pg.out().line(text);
    RestorePlan other = plan();
    pg.out().line(explain(other));
    return restoreFiles(other.withLastSegment(plan.lastSegment()), into, makeRoom, place);
  }

  FailureLogs failureLogs() {
    return pg.failureLogs();
  }

  String fetchCommand(Path directory) {
    return backrest.fetchCommand(directory, stanzas);
  }
}
