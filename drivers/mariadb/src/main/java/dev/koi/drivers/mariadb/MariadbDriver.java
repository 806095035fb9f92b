package dev.koi.drivers.mariadb;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.host.Driver;
import dev.koi.drivers.kit.host.DriverMain;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.action.Backup;
import dev.koi.drivers.mariadb.action.Check;
import dev.koi.drivers.mariadb.action.Copy;
import dev.koi.drivers.mariadb.action.Follow;
import dev.koi.drivers.mariadb.action.HandBack;
import dev.koi.drivers.mariadb.action.Impact;
import dev.koi.drivers.mariadb.action.Prepare;
import dev.koi.drivers.mariadb.action.Probe;
import dev.koi.drivers.mariadb.action.Promote;
import dev.koi.drivers.mariadb.action.Reload;
import dev.koi.drivers.mariadb.action.ReportPosition;
import dev.koi.drivers.mariadb.action.Restore;
import dev.koi.drivers.mariadb.action.Start;
import dev.koi.drivers.mariadb.action.Sync;
import dev.koi.drivers.mariadb.action.Upgrade;
import dev.koi.drivers.mariadb.io.Cloner;
import dev.koi.drivers.mariadb.io.FormerDirectories;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.KeptConnection;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.OtherFolders;
import dev.koi.drivers.mariadb.io.OwnLogin;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.io.UnflushedLog;
import dev.koi.drivers.mariadb.status.Status;
import java.io.IOException;
import java.util.List;

/** Hands each action of the template {@code mariadb} to the class that carries it out. */
public final class MariadbDriver implements Driver {
  private final KeptConnection local = new KeptConnection();
  private final Status status = new Status(local);

  public static void main(String[] arguments) throws IOException {
    System.exit(DriverMain.run(new MariadbDriver(), arguments));
  }

  @Override
  public int run(Invocation call, Output out) {
    Instance db = new Instance(call, out);
    if (List.of("start", "position", "follow", "promote").contains(call.action())) {
      new UnflushedLog(db).checkBoot();
    }
    if (List.of("start", "follow", "promote").contains(call.action())) {
      new OwnLogin(db).keepOnStandby(local);
    }
    switch (call.action()) {
      case "status" -> {
        return status.run(db);
      }
      case "prepare" -> {
        return new Prepare(db).run().answer(out);
      }
      case "position" -> new ReportPosition(db, local).run();
      case "start" -> new Start(db).run();
      case "follow" -> new Follow(db).run();
      case "promote" -> new Promote(db, local).run();
      case "sync" -> new Sync(db, local).run();
      case "reload" -> new Reload(db).run();
      case "check" -> new Check(db).installation();
      case "validate" -> new Check(db).settings();
      case "hand-back" -> new HandBack(db).run();
      case "reinit" -> {
        new OtherFolders(db).requireMovable(db.state(Cloner.FOLDER));
        Disk.makeFolder(db.state());
        db.set(Marker.REINIT);
      }
      case "prune" -> {
        new Restore(db).discard();
        new FormerDirectories(db).deleteAll();
      }
      case "backup" -> new Backup(db).take();
      case "list-backups" -> new Backup(db).list();
      case "restore" -> new Restore(db).run();
      case "upgrade" -> new Upgrade(db).run();
      case "impact" -> new Impact(db).run();
      case "probe" -> new Probe(db).run();
      case "copy" -> new Copy(db).run();
      default -> throw new Failure("The MariaDB driver has no action " + call.action() + ".");
    }
    return 0;
  }

  @Override
  public boolean isServerRunning(Invocation call) {
    Instance db = new Instance(call, _ -> {});
    return new Server(db).isRunning() || db.has(Marker.WAITING);
  }
}
