package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.plan.OptionFile;
import java.nio.file.Path;

/** Keeps the record that acknowledged commits may be only in the page cache. SAFETY Q10. */
public record UnflushedLog(Instance db) {
  private static String bootId() {
    Path file = Path.of("/proc/sys/kernel/random/boot_id");
    String id = Disk.firstLine(file);
    if (id.isEmpty()) {
      throw new Failure("flush_relay_log false needs " + file + ", which cannot be read.");
    }
    return id;
  }

  /** Stores the record if the service needs it, and then runs what lets the server acknowledge. */
  public void recordBefore(Connection session, Runnable receiving) {
    if (OptionFile.flushesRelayLog(db.call())
        && session.row("SELECT @@sync_relay_log = 1 AS flushes").flag("flushes")) {
      receiving.run();
      return;
    }
    locked(() -> {
      if (!db.has(Marker.KOI_UNFLUSHED)) {
        db.store(Marker.KOI_UNFLUSHED, bootId());
      }
      receiving.run();
    });
  }

  /** Takes the node's position away if the record is of another boot. */
  public void checkBoot() {
    if (isOfAnotherBoot()) {
      locked(this::giveUpPosition);
    }
  }

  private boolean isOfAnotherBoot() {
    return db.has(Marker.KOI_UNFLUSHED) && !db.read(Marker.KOI_UNFLUSHED).equals(bootId());
  }

  private void giveUpPosition() {
    if (isOfAnotherBoot()) {
      new Logs(db.data()).cutRelayLogAtDamage();
      Disk.rename(db.file(Marker.KOI_UNFLUSHED), db.file(Marker.KOI_BEHIND));
      Disk.sync(db.data());
    }
  }

  /** Whether the node has not caught up since such a boot. */
  public boolean wasLost() {
    return Disk.hasContent(db.file(Marker.KOI_BEHIND));
  }

  /** Ends the receiver, flushes the relay log, and deletes the record of this boot. */
  public void flush() {
    flushAfter(() -> {
      Server server = new Server(db);
      if (server.isReady()) {
        try (Connection session = server.connect()) {
          new Replication(db, session).endReceiver();
        }
      }
    });
  }

  /** Deletes the record while the receiver goes on, if the service now flushes each event. */
  public void resumeFlushing(Connection session) {
    if (OptionFile.flushesRelayLog(db.call())) {
      flushAfter(() -> session.run("SET GLOBAL sync_relay_log = 1"));
    }
  }

  private void flushAfter(Runnable endUnflushedWrites) {
    if (!db.has(Marker.KOI_UNFLUSHED) || isOfAnotherBoot()) {
      return;
    }
    locked(() -> {
      endUnflushedWrites.run();
      new Logs(db.data()).flushRelayLog();
      db.clear(Marker.KOI_UNFLUSHED);
    });
  }

  /** {@code status} may start the receiver while another action flushes. */
  private void locked(Runnable work) {
    Disk.makeFolder(db.state());
    while (!Locks.tryWith(db.state("relay.lock"), work)) {
      Time.sleep(5);
    }
  }
}
