package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Conversion;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.Starter;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Starts the server as a standby without a primary. Without usable data, {@code promote} or {@code
 * follow} starts it.
 */
public record Start(Instance pg) {

  public void run() {
    try {
      Disk.makeFolder(pg.state());
    } catch (Failure e) {
      throw new Failure(e.text() + ". The folder above it must belong to the service's user.", e);
    }
    Conversion.undo(pg);
    if (!isUnitBlocked()) {
      new Configuration(pg).disableAutostart();
    }
    if (!new DataDirectory(pg).isUsable() || !startUnlessReplaced()) {
      new Server(pg).stopNow();
    }
    pg.set(Marker.STARTED);
  }

  /** Whether koinode has written its drop-in for the unit of Debian's cluster. */
  private boolean isUnitBlocked() {
    String cluster = Text.after(pg.parameters().config(), "/etc/postgresql/").replace('/', '-');
    Path dropIns = Path.of("/etc/systemd/system/postgresql@" + cluster + ".service.d");
    return Files.isDirectory(dropIns)
        && Disk.list(dropIns).stream().anyMatch(file -> Disk.name(file).startsWith("zz-koi-runs-"));
  }

  /** Data that does not start must not hold up the clone that was ordered in its place. */
  private boolean startUnlessReplaced() {
    try {
      new Starter(pg).ensureStarted();
      return true;
    } catch (Failure e) {
      if (!pg.has(Marker.REINIT)) {
        throw e;
      }
      pg.out().line(e.text());
      pg.out().line("The data in " + pg.data() + " is of no use until the clone has replaced it");
      new DataDirectory(pg).markIncomplete();
      return false;
    }
  }
}
