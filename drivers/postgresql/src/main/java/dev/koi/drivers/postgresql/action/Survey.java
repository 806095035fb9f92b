package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.LocalData;
import dev.koi.drivers.postgresql.facts.LocalData.Trait;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Master;
import dev.koi.drivers.postgresql.io.Positions;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.Starter;
import dev.koi.drivers.postgresql.io.WalArchive;
import dev.koi.drivers.postgresql.io.WalSupply;
import dev.koi.drivers.postgresql.plan.WalRules;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Stops replication, and gathers what the plan of {@code follow} depends on. */
record Survey(LocalData local, MasterFacts master) {

  static Survey take(Instance pg, Master master) {
    DataDirectory data = new DataDirectory(pg);
    Set<Trait> traits = EnumSet.noneOf(Trait.class);
    LocalData.Database database = null;
    if (data.isUsable()) {
      database = detach(pg, traits);
    } else {
      new Server(pg).stopNow();
    }
    MasterFacts facts = master.ask();
    if (database != null) {
      database = signed(pg, master, facts, database);
      if (data.isIndependent()
          && !traits.contains(Trait.BACKUP)
          && isSourceOf(master, facts, database)) {
        pg.clear(Marker.KOI_INDEPENDENT);
      }
      add(traits, Trait.INDEPENDENT, data.isIndependent());
      add(traits, Trait.USER_DATA, DataDirectory.hasUserData(pg.data()));
      add(traits, Trait.DIVERGED, data.isDiverged());
      add(
          traits,
          Trait.RECEIVED_WAL,
          WalRules.continues(WalSupply.received(pg), database.position(), facts.segments()));
      add(traits, Trait.RESTORED_BY_HAND, data.newestHistory().origin().restoredByHand());
    }
    add(traits, Trait.INCOMPLETE, data.hasDatabase() && database == null);
    add(traits, Trait.FRESH_CLONE, pg.read(Marker.CLONED).equals(pg.call().require("KOI_EPOCH")));
    add(traits, Trait.REDUNDANT, pg.has(Marker.REDUNDANT));
    add(traits, Trait.REINIT_ORDERED, pg.has(Marker.REINIT));
    add(
        traits,
        Trait.MAY_HOLD_ACKNOWLEDGED,
        pg.call().flag("KOI_KEEP_DATA") || pg.has(Marker.UNPROTECTED));
    add(
        traits,
        Trait.CLONED_IN_VAIN,
        Collections.frequency(
                Text.lines(Disk.read(pg.file(Marker.UNSTREAMED))), cloneConditions(pg, facts))
            >= 2);
    return new Survey(new LocalData(traits, database), facts);
  }

  /** A clone may end otherwise than the last ones once this has changed. */
  static String cloneConditions(Instance pg, MasterFacts master) {
    return pg.call().get("KOI_EPOCH") + " " + master.slotLimit();
  }

  private static void add(Set<Trait> traits, Trait trait, boolean holds) {
    if (holds) {
      traits.add(trait);
    }
  }

  private static LocalData.Database detach(Instance pg, Set<Trait> traits) {
    DataDirectory data = new DataDirectory(pg);
    Positions positions = new Positions(pg);
    positions.stopFetching();
    new Starter(pg).ensureStarted();
    ControlData control = data.control();
    if (data.isUnfinishedBackup(control)) {
      traits.add(Trait.BACKUP);
      return new LocalData.Database(control.systemId(), data.backupStart(control), null);
    }
    Position end = positions.readFinalAgain(control);
    new WalArchive(pg).spoolUnarchived(end, control.segments());
    TimelineHistory history = data.history(end.timeline());
    return new LocalData.Database(
        control.systemId(), end, end.timeline() > 1 && history.text().isEmpty() ? null : history);
  }

  /**
   * A standby that was connected during the promotion may have the history file without its
   * comment. Its WAL then tells whether the timeline is the master's.
   */
  private static LocalData.Database signed(
      Instance pg, Master master, MasterFacts facts, LocalData.Database database) {
    Position end = database.position();
    TimelineHistory own = database.history();
    TimelineHistory signed = facts.history().upTo(end.timeline());
    if (own == null
        || !own.isUnsignedCopyOf(signed)
        || !facts.history().contains(end)
        || !master.hasSameWal(database, facts.segments())) {
      return database;
    }
    Disk.rewriteRaw(new DataDirectory(pg).historyFile(end.timeline()), signed.text() + "\n");
    return new LocalData.Database(database.systemId(), end, signed);
  }

  /** Whether the master was a standby of this former primary, and has all its WAL. */
  private static boolean isSourceOf(Master master, MasterFacts facts, LocalData.Database database) {
    return database.fork(facts).equals(Optional.of(database.position().lsn()))
        && master.hasSameWal(database, facts.segments());
  }

  /** For a plan that only a usable database gets. */
  LocalData.Database database() {
    return Objects.requireNonNull(local.database());
  }
}
