package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.io.Backrest;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.plan.RestorePlanner;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Takes a backup of the primary with pgBackRest: a full one every few days, else an incremental
 * one.
 */
public record Backup(Instance pg) {

  public void run() {
    boolean ordered = pg.call().has("KOI_ORDERED");
    if (!pg.parameters().hasStanza()) {
      throw new Failure("Backups need pgBackRest: give the service the parameter stanza.");
    }
    if (pg.parameters().isRehearsal()) {
      if (ordered) {
        throw new Failure("A rehearsal takes no backup, because it does not write to the stanza.");
      }
      pg.out().line("Skipping the scheduled backup: this cluster is a rehearsal");
      return;
    }
    Server server = new Server(pg);
    if (!server.isReady()) {
      throw new Failure("PostgreSQL is not running.");
    }
    DataDirectory data = new DataDirectory(pg);
    List<BackupSet> backups = ownStanza(data.control().systemId(), ordered).backups();
    // pgBackRest takes the timeline from the control file, which gets it with the first checkpoint.
    if (data.newestTimeline() > data.control().checkpoint().timeline()) {
      new ServerLog(pg).require(server.sql().run("CHECKPOINT"));
    }
    boolean full =
        RestorePlanner.isFullBackupDue(
            backups, pg.call().number("FULL_BACKUP_DAYS", 7), Instant.now().getEpochSecond());
    Optional<String> error = new Backrest(pg).backUp(full);
    if (error.isPresent()) {
      throw new Failure(error.get());
    }
    pg.conditions().clear("repository"); // `status` looks again
  }

  private RepositoryFacts.Stanza ownStanza(String systemId, boolean ordered) {
    String name = pg.parameters().stanza();
    Repository repository = new Repository(pg);
    repository.requireUsable();
    return switch (Locks.with(
        repository.lock(), () -> repository.prepareStanza(systemId, ordered))) {
      case RepositoryFacts.Stanza stanza when stanza.systemId().equals(systemId) -> stanza;
      case RepositoryFacts.Stanza _ ->
          throw new Failure("The stanza " + name + " holds the backups of another database.");
      case RepositoryFacts.Missing _ ->
          throw new Failure("The repository no longer has the stanza " + name + ".");
      case RepositoryFacts.Failing(String cause) -> throw new Failure(cause);
    };
  }
}
