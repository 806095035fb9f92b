package dev.koi.drivers.postgresql;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Readiness;
import dev.koi.drivers.kit.host.Driver;
import dev.koi.drivers.kit.host.DriverMain;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.postgresql.action.Backup;
import dev.koi.drivers.postgresql.action.Check;
import dev.koi.drivers.postgresql.action.Copy;
import dev.koi.drivers.postgresql.action.Follow;
import dev.koi.drivers.postgresql.action.HandBack;
import dev.koi.drivers.postgresql.action.Impact;
import dev.koi.drivers.postgresql.action.ListBackups;
import dev.koi.drivers.postgresql.action.PoolerPause;
import dev.koi.drivers.postgresql.action.Prepare;
import dev.koi.drivers.postgresql.action.PrepareMaster;
import dev.koi.drivers.postgresql.action.Probe;
import dev.koi.drivers.postgresql.action.Promote;
import dev.koi.drivers.postgresql.action.Reload;
import dev.koi.drivers.postgresql.action.ReportPosition;
import dev.koi.drivers.postgresql.action.Restore;
import dev.koi.drivers.postgresql.action.Start;
import dev.koi.drivers.postgresql.action.Sync;
import dev.koi.drivers.postgresql.action.Upgrade;
import dev.koi.drivers.postgresql.action.Validate;
import dev.koi.drivers.postgresql.io.FormerDirectories;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Monitor;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.Staging;
import dev.koi.drivers.postgresql.status.Requirements;
import dev.koi.drivers.postgresql.status.Status;
import java.io.IOException;

/** Hands each action of the template {@code postgresql} to the class that carries it out. */
public final class PostgresqlDriver implements Driver {
  private final Monitor monitor = new Monitor();
  private final DiskGauge gauge = new DiskGauge();
  private final Requirements requirements = new Requirements();

  public static void main(String[] arguments) throws IOException {
    System.exit(DriverMain.run(new PostgresqlDriver(), arguments));
  }

  @Override
  public int run(Invocation call, Output out) {
    Instance pg = new Instance(call, out);
    switch (call.action()) {
      case "status" -> {
        return new Status(pg, monitor, gauge, requirements).run();
      }
      case "prepare" -> {
        return prepare(pg).answer(out);
      }
      case "position" -> new ReportPosition(pg, monitor).run();
      case "start" -> new Start(pg).run();
      case "follow" -> new Follow(pg).run();
      case "promote" -> new Promote(pg).run();
      case "sync" -> new Sync(pg).run();
      case "reload" -> new Reload(pg).run();
      case "check" -> new Check(pg).run();
      case "validate" -> new Validate(pg).run();
      case "backup" -> new Backup(pg).run();
      case "restore" -> new Restore(pg).run();
      case "upgrade" -> new Upgrade(pg).run();
      case "list-backups" -> new ListBackups(pg).run();
      case "copy" -> new Copy(pg).run();
      case "impact" -> new Impact(pg).run();
      case "probe" -> new Probe(pg).run();
      case "hand-back" -> new HandBack(pg).run();
      case "reinit" -> {
        Disk.makeFolder(pg.state());
        pg.set(Marker.REINIT);
        Disk.sync(pg.state());
      }
      case "prune" -> {
        Staging.restored(pg).remove();
        new FormerDirectories(pg).deleteAll();
      }
      default -> throw new Failure("The PostgreSQL driver has no action " + call.action() + ".");
    }
    return 0;
  }

  private static Readiness prepare(Instance pg) {
    return switch (pg.call().get("KOI_PREPARE")) {
      case "successor" -> new Prepare(pg).run();
      case "master" -> new PrepareMaster(pg).run();
      case "cancel" -> new PrepareMaster(pg).cancel();
      case "resume" -> new PoolerPause(pg).resume();
      default -> Readiness.READY;
    };
  }

  @Override
  public boolean isServerRunning(Invocation call) {
    return new Server(new Instance(call, _ -> {})).isRunning();
  }
}
