package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.policy.DiskLevel;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.Parameters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Watches the free space, and lets a master whose disk is full give way to a standby that has room.
 * Its times are those of empty files, which need no space.
 */
final class DiskCheck {
  /** A large sort can fill the disk for a moment. */
  private static final Duration FULL_LIMIT = Duration.ofSeconds(10);

  /** After giving way, a master is no candidate for this long. */
  private static final Duration GIVING_WAY = Duration.ofSeconds(30);

  /** It does not give way again for this long. */
  private static final Duration PAUSE = Duration.ofMinutes(10);

  private final Instance pg;
  private final DiskGauge gauge;
  private final Path fullSince;
  private DiskLevel level = DiskLevel.FINE;

  DiskCheck(Instance pg, DiskGauge gauge) {
    this.pg = pg;
    this.gauge = gauge;
    fullSince = pg.state("full.since");
  }

  /** Measures; the other methods use that result. */
  void report() {
    List<Path> folders = new ArrayList<>(List.of(pg.data(), pg.wal()));
    folders.addAll(Disk.list(pg.data("pg_tblspc")));
    DiskGauge.Reading reading = gauge.measure(pg.call(), folders);
    level = reading.level();
    level.finding(reading.folder().toString(), pg.call().node()).ifPresent(pg.out()::finding);
    if (level == DiskLevel.FULL && !Files.exists(fullSince)) {
      Disk.tryWrite(
          fullSince, ""); // without an inode for it, the disk counts as full for long enough
    } else if (level != DiskLevel.FULL && Files.exists(fullSince)) {
      Disk.delete(fullSince);
    }
  }

  /** Keeps space in reserve, and shows the master whether this standby has room. */
  void prepareForFailover(ServerFacts facts) {
    if (level == DiskLevel.FINE && !pg.has(Marker.RESERVE)) {
      pg.set(Marker.RESERVE); // it stays empty where the file system cannot allocate
      new Command(pg.call(), "fallocate", "-l", "48MiB", pg.file(Marker.RESERVE)).run();
    }
    if (facts.state() != ServerFacts.State.STREAMING || !level.hasRoom()) {
      pg.clear(Marker.KOI_ROOM);
    } else if (!pg.has(Marker.KOI_ROOM)) {
      pg.set(Marker.KOI_ROOM);
    }
  }

  boolean hasJustGivenWay() {
    return !level.hasRoom() && isYounger(pg.file(Marker.GAVE_WAY), GIVING_WAY);
  }

  /**
   * Whether this master gives up the group: a standby has room, and no commit is on this node
   * alone.
   */
  boolean givesWay() {
    if (level != DiskLevel.FULL
        || isYounger(fullSince, FULL_LIMIT)
        || pg.has(Marker.UNPROTECTED)
        || isYounger(pg.file(Marker.GAVE_WAY), PAUSE)) {
      return false;
    }
    Command.Result standbys =
        new Server(pg)
            .sql()
            .within(5)
            .run(
                "SELECT host(client_addr) FROM pg_stat_replication"
                    + " WHERE state = 'streaming' AND sync_state = 'quorum'");
    if (Text.words(standbys.out()).stream().noneMatch(this::hasRoom)) {
      return false;
    }
    Disk.tryWrite(
        pg.file(Marker.GAVE_WAY), ""); // without an inode the server does not start again either
    return true;
  }

  private boolean hasRoom(String address) {
    return new Psql(
            pg,
            "host=%s port=%s user=%s"
                .formatted(address, pg.parameters().port(), Parameters.REPLICATION_ROLE))
        .withEnvironment("PGPASSWORD", pg.password())
        .within(2)
        .confirms("SELECT pg_stat_file('koi_room', true) IS DISTINCT FROM NULL");
  }

  private static boolean isYounger(Path file, Duration age) {
    return System.currentTimeMillis() - Disk.modified(file) < age.toMillis();
  }
}
