package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.io.Starter;

/** Starts a standby's server. Any other data waits for {@code promote} or {@code follow}. */
public record Start(Instance db) {

  public void run() {
    Disk.makeFolder(db.state());
    DataDirectory data = new DataDirectory(db);
    Server server = new Server(db);
    if (server.isPrimary()) {
      return;
    }
    if (db.has(Marker.INSTALLING)) {
      server.stop();
      data.finishInstalling();
    }
    if (!data.isMember()) {
      server.stop();
      if (data.isUsed() && !db.has(Marker.REINIT)) {
        data.examine();
      }
    } else if (db.has(Marker.KOI_PRIMARY) || db.has(Marker.REINIT)) {
      server.stop(); // SAFETY Q5; and data that is to be replaced may be unable to start
    } else {
      new Starter(db).start();
    }
  }
}
