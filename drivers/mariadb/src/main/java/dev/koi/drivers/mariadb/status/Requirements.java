package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.io.Checklist;
import dev.koi.drivers.kit.io.DatabaseOwner;
import dev.koi.drivers.mariadb.io.Accounts;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.History;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.KeptConnection;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.OwnLogin;
import dev.koi.drivers.mariadb.io.OwnerAccount;
import dev.koi.drivers.mariadb.io.ProbeTable;
import dev.koi.drivers.mariadb.io.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The list of what the driver relies on, as far as its check needs a new login or may wait. Each
 * {@code status} itself runs {@link HistoryCheck}, {@link SettingsCheck} and {@link ArchiveCheck}.
 */
public final class Requirements {
  /** The name of the check that is due again when a standby has followed. */
  public static final String SOURCE = "source";

  static final String BINARY_LOG = "binary_log";
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final Checklist checklist = new Checklist();
  private final KeptConnection local;

  Requirements(KeptConnection local) {
    this.local = local;
  }

  void report(Instance db, boolean isServing, boolean isReadOnly, boolean isFollowing) {
    List<Checklist.Item> items = new ArrayList<>();
    items.add(item(db, "login", "its own account", own -> new OwnLogin(own).keep(local)));
    items.add(withSession(db, BINARY_LOG, "the binary log", Requirements::keepBinaryLog));
    if (isServing) {
      items.add(
          withSession(
              db,
              "accounts",
              "the standbys' accounts",
              (own, session) -> new Accounts(own, session).keep()));
      items.add(withSession(db, "probe", "the probe's table", Requirements::keepProbeTable));
      items.add(withSession(db, EventCheck.NAME, "the scheduled events", EventCheck::run));
    }
    if (isServing && !isReadOnly) {
      new DatabaseOwner(db.call())
          .report(
              db.out(),
              new ArchiveCheck(db)::mayHoldDataToRestore,
              out -> new OwnerAccount(new Instance(db.call(), out), new Server(db)::connect))
          .ifPresent(items::add);
    }
    if (isFollowing) {
      items.add(KeyCheck.item(db));
      items.add(
          withSession(
              db,
              SOURCE,
              "its login to the master",
              (own, session) -> new SourceCheck(own, session).run()));
    }
    String situation = db.read(Marker.PID) + " " + db.call().master();
    checklist.report(db.call(), db.out(), db.conditions(), situation.strip(), items);
  }

  private static Checklist.Item item(
      Instance db, String name, String subject, Consumer<Instance> check) {
    return new Checklist.Item(
        name, subject, PERIOD, out -> check.accept(new Instance(db.call(), out)));
  }

  /** A role ends only with its server, so a check that reaches a later server does nothing. */
  private static Checklist.Item withSession(
      Instance db, String name, String subject, BiConsumer<Instance, Connection> check) {
    String pid = db.read(Marker.PID);
    return item(
        db,
        name,
        subject,
        own -> {
          try (Connection session = new Server(own).connect()) {
            if (own.read(Marker.PID).equals(pid)) {
              check.accept(own, session);
            }
          }
        });
  }

  /** Both repairs begin a new file, which waits for the commits that wait for a standby. */
  private static void keepBinaryLog(Instance db, Connection session) {
    if (!session.row("SELECT @@binlog_checksum AS kind").text("kind").equals("CRC32")) {
      session.query("SET GLOBAL binlog_checksum = CRC32", Connection.PATIENT);
      db.out().repaired("the setting binlog_checksum = CRC32");
    }
    new History(db).watch(session);
  }

  private static void keepProbeTable(Instance db, Connection session) {
    if (db.has(Marker.PROBED) && !ProbeTable.exists(session)) {
      try (Connection writing = new Server(db).connectForWrites()) {
        ProbeTable.create(writing);
      }
      db.out().repaired("the table koi_probe.writes");
    }
  }
}
