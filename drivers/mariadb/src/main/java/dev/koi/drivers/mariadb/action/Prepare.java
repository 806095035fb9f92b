package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Readiness;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.ReplayWatch;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Link;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Master;
import dev.koi.drivers.mariadb.io.Replication;
import dev.koi.drivers.mariadb.io.ScheduledEvents;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.status.KeyCheck;
import java.util.List;
import java.util.Optional;

/** Says whether this standby could serve within seconds if its master stopped now. */
public record Prepare(Instance db) {
  private static final int MASTER_SECONDS = 3;
  private static final String PLUGINS =
      "SELECT plugin_name AS name FROM information_schema.plugins WHERE plugin_status = 'ACTIVE'"
          + " AND plugin_type = 'AUTHENTICATION'";

  public Readiness run() {
    Server server = new Server(db);
    if (!server.isReady()) {
      return Readiness.notYet("MariaDB does not accept connections");
    }
    try (Connection session = server.connect()) {
      Optional<Link> found = new Replication(db, session).link();
      if (found.isEmpty()) {
        return Readiness.notYet("it does not replicate");
      }
      Link link = found.get();
      if (!link.isApplying()) {
        db.out().quote(link.trouble());
        return Readiness.notYet(isRoutine() ? "it does not apply its relay log" : link.trouble());
      }
      requireUsable(session);
      GtidState target = checkAgainstMaster(link, session);
      if (isRoutine()) {
        return Readiness.READY;
      }
      Readiness replay =
          ReplayWatch.observe(() -> target.position() - Server.applied(session).position())
              .readiness(count -> count + (count == 1 ? " transaction" : " transactions"));
      return ScheduledEvents.awaitsRecord(session)
          ? Readiness.notYet("the master has not yet recorded the state of a changed event")
          : replay;
    } catch (Failure e) {
      throw isRoutine() ? Connection.withoutQuote(e, db.out()) : e;
    }
  }

  /** A failover waits neither for a backlog nor for the end of an upgrade. */
  private boolean isRoutine() {
    return db.call().has("KOI_ROUTINE");
  }

  private void requireUsable(Connection session) {
    Optional<String> ownWrites = new DataDirectory(db).ownWrites(Server.applied(session));
    if (ownWrites.isPresent()) {
      throw new Failure(ownWrites.get());
    }
    if (session.row("SELECT @@global.tx_read_only AS closed").flag("closed")) {
      throw new Failure("It would refuse writes. Run `SET GLOBAL tx_read_only = OFF` on it.");
    }
    Optional<Finding> keys = new KeyCheck(db, session).run();
    if (keys.isPresent()) {
      throw new Failure(keys.get().text() + "; " + keys.get().advice());
    }
  }

  /**
   * Returns what this node must apply. A master that gives no answer may be the reason for the
   * move, so then what was received counts.
   */
  private GtidState checkAgainstMaster(Link link, Connection session) {
    GtidState committed;
    List<String> plugins;
    boolean isNewer;
    try (Connection master = new Master(db, link.host()).connect(MASTER_SECONDS)) {
      plugins = names(master, PLUGINS);
      isNewer = Server.version(master).isOlderThan(Server.version(session));
      committed = Server.applied(master);
    } catch (Failure e) {
      db.out().quote(e.text());
      return GtidState.parse(session.row("SHOW SLAVE STATUS").text("Gtid_IO_Pos"));
    }
    requireLoginPlugins(session, plugins);
    if (isNewer && !isRoutine()) {
      requireUpgradedStandbys(Server.version(session));
    }
    return committed;
  }

  /** The master must go last, because no node can follow a newer version. SAFETY Q11. */
  private void requireUpgradedStandbys(Version own) {
    for (String peer : Text.words(db.read(Marker.OTHER_STANDBYS))) {
      String node = Text.before(peer, "=");
      Optional<Version> theirs = versionAt(Text.after(peer, "="));
      if (theirs.isPresent() && theirs.get().isOlderThan(own)) {
        throw new Failure(
            "It has MariaDB %s, which %s cannot follow with %s. Upgrade %s first."
                .formatted(own, node, theirs.get(), node));
      }
    }
  }

  /** A standby that does not answer at any of its addresses follows nobody now. */
  private Optional<Version> versionAt(String addresses) {
    for (String address : Text.words(addresses.replace(',', ' '))) {
      try {
        return Optional.of(new Master(db, address).version(1));
      } catch (Failure e) {
        db.out().line(e.text());
      }
    }
    return Optional.empty();
  }

  /** Accounts are replicated, but the plugins that they log in with are not. */
  private static void requireLoginPlugins(Connection session, List<String> ofMaster) {
    List<String> own = names(session, PLUGINS);
    for (String plugin : ofMaster) {
      if (!own.contains(plugin)) {
        throw new Failure(
            "The server lacks the master's login plugin %s. Run INSTALL PLUGIN on it too."
                .formatted(plugin));
      }
    }
  }

  private static List<String> names(Connection session, String query) {
    return session.query(query, MASTER_SECONDS).stream().map(row -> row.text("name")).toList();
  }
}
