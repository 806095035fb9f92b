package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.Link;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.DataDirectory;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Master;
import dev.koi.drivers.mariadb.io.Replication;
import dev.koi.drivers.mariadb.io.Server;
import java.util.List;
import java.util.Optional;

/**
 * Compares a standby with the master through a new login. The receiver's session outlives its
 * account, and an idle master shows it no conflict.
 */
record SourceCheck(Instance db, Connection session) {
  void run() {
    GtidState applied = Server.applied(session);
    Optional<Link> link = new Replication(db, session).link().filter(Link::isReceiving);
    if (link.isEmpty()) {
      return;
    }
    Connection master;
    try {
      master = new Master(db, link.get().host()).connect(10);
    } catch (Failure e) {
      if (Connection.codeOf(e) == 0) {
        throw e;
      }
      report(
          "MARIADB_LOGIN_REFUSED",
          "could not connect to the master again: " + e.text(),
          "koi restores its accounts; if this lasts, undo on the master what excludes them, such"
              + " as require_secure_transport or an anonymous account for this host");
      return;
    }
    try (master) {
      comparePlugins(master);
      new VersionCheck(db, session).compareWithMaster(master);
      if (!Server.applied(master).includes(applied)) {
        report(
            "MARIADB_OWN_WRITES",
            "has transactions that the master lacks (GTID " + applied.tips().text() + ")",
            "run `" + new DataDirectory(db).reinitCommand() + "`, which copies the master");
      }
    }
  }

  /** ALTER USER fails without its plugin as it does without its account, and so is skipped. */
  private void comparePlugins(Connection master) {
    List<String> own = loginPlugins(session);
    List<String> missing =
        loginPlugins(master).stream().filter(name -> !own.contains(name)).toList();
    if (!missing.isEmpty()) {
      report(
          "MARIADB_PLUGIN_MISSING",
          "lacks the master's login plugin "
              + String.join(", ", missing)
              + ", and any change to an account that uses it",
          "run `"
              + new DataDirectory(db).reinitCommand()
              + "`; if an option file loads the plugin, first add it there on this node");
    }
  }

  private static List<String> loginPlugins(Connection server) {
    return server
        .query(
            "SELECT plugin_name AS name FROM information_schema.plugins"
                + " WHERE plugin_type = 'AUTHENTICATION' AND plugin_status = 'ACTIVE'"
                + " AND plugin_library IS NOT NULL")
        .stream()
        .map(row -> row.text("name"))
        .toList();
  }

  private void report(String code, String text, String advice) {
    db.out()
        .finding(
            Finding.problem(code, db.call().node() + " " + text, advice).fromLevel(5, db.call()));
  }
}
