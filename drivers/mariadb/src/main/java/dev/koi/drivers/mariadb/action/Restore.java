package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.FormerDirectories;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.OtherFolders;
import dev.koi.drivers.mariadb.io.PrivateServer;
import dev.koi.drivers.mariadb.io.Restorer;
import dev.koi.drivers.mariadb.io.Server;
import java.nio.file.Path;

/**
 * Returns the database to a point in time. {@code prepare} recovers a copy while the server runs,
 * and {@code install} puts that in place.
 */
public record Restore(Instance db) {
  private static final String FOLDER = FormerDirectories.RESTORED;

  public void run() {
    String stage = db.call().require("KOI_RESTORE");
    switch (stage) {
      case "check" -> planned();
      case "prepare" -> prepare(planned());
      case "install" -> install(db.call().require("KOI_RESTORE_ID"));
      default -> throw Failure.unparsable("the variable KOI_RESTORE", stage);
    }
  }

  private Restorer planned() {
    OtherFolders folders = new OtherFolders(db);
    folders.requireReadable(new Check(db)::ignoredFolders); // the standbys need copies next
    folders.requireMovable(db.state(FOLDER));
    Restorer restorer = Restorer.planned(db, true);
    restorer.requireRoom(db.data());
    return restorer;
  }

  private void prepare(Restorer restorer) {
    db.out().line(restorer.explanation());
    DataDirectory data = new DataDirectory(db);
    discard();
    Path copy = data.emptyFolder(FOLDER);
    Path work = data.emptyFolder("restoring");
    try {
      data.enrol(copy, restorer.restore(copy, work).state());
      new OtherFolders(db).requireMovable(copy);
      Instance.store(Marker.KOI_RESTORED.in(copy), db.call().require("KOI_RESTORE_ID") + "\n");
      Disk.deleteTree(work);
    } catch (Failure e) {
      discard();
      throw e;
    }
  }

  /** Removes a copy that was never installed. */
  public void discard() {
    if (!db.has(Marker.INSTALLING)) {
      PrivateServer.remove(db.state(FOLDER));
    }
  }

  /** May be repeated after a crash. */
  private void install(String id) {
    DataDirectory data = new DataDirectory(db);
    new Server(db).stop();
    data.finishInstalling();
    if (!db.read(Marker.KOI_RESTORED).equals(id)) {
      Path copy = db.state(FOLDER);
      if (!Disk.firstLine(Marker.KOI_RESTORED.in(copy)).equals(id)) {
        throw new Failure("The recovered copy in " + copy + " is gone.");
      }
      data.install(copy, false);
    }
    db.clear(Marker.WAITING);
  }
}
