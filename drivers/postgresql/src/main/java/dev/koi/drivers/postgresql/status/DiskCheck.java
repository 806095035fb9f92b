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
import dev.koi.drivers.postgresql.io.Reserve;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.Parameters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Watches the free space, and lets a master whose disk is full give way to a standby that has room.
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
  private DiskLevel level = DiskLevel.FINE;
  private boolean staysFull;

  DiskCheck(Instance pg, DiskGauge gauge) {
    this.pg = pg;
    this.gauge = gauge;
  }

  /** Measures; the other methods use that result. */
  void report() {
    List<Path> folders = new ArrayList<>(List.of(pg.data(), pg.wal()));
    folders.addAll(Disk.list(pg.data("pg_tblspc")));
    DiskGauge.Reading reading = gauge.measure(pg.call(), folders);
    level = reading.level();
    level.finding(reading.folder().toString(), pg.call().node()).ifPresent(pg.out()::finding);
    if (level == DiskLevel.FULL) {
      staysFull = pg.conditions().hasLasted("full", FULL_LIMIT);
    } else {
      staysFull = false;
      pg.conditions().clear("full");
    }
  }

  /** Keeps space in reserve, and shows the master whether this standby has room. */
  void prepareForFailover(ServerFacts facts) {
    if (level == DiskLevel.FINE) {
      new Reserve(pg).keep();
    }
    if (facts.state() != ServerFacts.State.STREAMING || !level.hasRoom()) {
      pg.clear(Marker.KOI_ROOM);
    } else if (!pg.has(Marker.KOI_ROOM)) {
      pg.set(Marker.KOI_ROOM);
    }
  }

  boolean hasJustGivenWay() {
    return !level.hasRoom() && pg.conditions().happenedWithin("gave_way", GIVING_WAY);
  }

  /**
   * Whether this master gives up the group: a standby has room, and no commit is on this node
   * alone.
   */
  boolean givesWay() {
    if (!staysFull
        || pg.has(Marker.UNPROTECTED)
        || pg.conditions().happenedWithin("gave_way", PAUSE)) {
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
    pg.conditions().recordEvent("gave_way");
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
}
