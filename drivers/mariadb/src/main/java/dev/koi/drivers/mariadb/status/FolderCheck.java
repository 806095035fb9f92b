package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.OtherFolders;
import dev.koi.drivers.mariadb.io.Repository;
import java.time.Duration;

/** Names a folder that stops backups and copies, also on a standby, which may become master. */
record FolderCheck(Instance db) {

  void run() {
    if (!Repository.isConfigured(db) && !db.call().has("KOI_PEERS")) {
      return;
    }
    if (db.conditions().isDue("folders", Duration.ofSeconds(10))) {
      db.inBackground("The check of the data directory", FolderCheck::look);
    }
    String cause = db.read(Marker.UNREADABLE_FOLDER);
    if (!cause.isEmpty()) {
      db.out()
          .finding(
              Finding.problem(
                      "MARIADB_UNREADABLE_FOLDER",
                      "No backup or copy can be taken from this server, because " + cause,
                      OtherFolders.ADVICE)
                  .fromLevel(7, db.call()));
    }
  }

  private static void look(Instance db) {
    OtherFolders folders = new OtherFolders(db);
    String cause = folders.unreadable(folders::ignoredByRunningServer).orElse("");
    if (!cause.equals(db.read(Marker.UNREADABLE_FOLDER))) {
      db.note(Marker.UNREADABLE_FOLDER, cause);
    }
  }
}
