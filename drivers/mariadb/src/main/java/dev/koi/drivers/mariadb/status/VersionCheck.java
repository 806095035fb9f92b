package dev.koi.drivers.mariadb.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.mariadb.facts.Link;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Marker;
import dev.koi.drivers.mariadb.io.Master;
import dev.koi.drivers.mariadb.io.Programs;
import dev.koi.drivers.mariadb.io.Replication;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.plan.VersionRules;
import java.util.List;
import java.util.stream.Collectors;

/** Compares the running server's major version with its package's and its source's. SAFETY Q11. */
record VersionCheck(Instance db, Connection session) {

  /** Returns whether the program that has replaced the server's is of another major version. */
  boolean reportReplacedProgram() {
    Version installed;
    try {
      installed = new Programs(db).server();
    } catch (Failure e) {
      db.out().line(e.text()); // its package or a library is being installed
      return false;
    }
    Version running = Server.version(session);
    if (installed.equals(running)) {
      return false;
    }
    boolean isPrimary = new Server(db).isPrimary();
    db.out()
        .finding(
            VersionRules.replacedProgram(
                    db.call().node(), running, installed, isPrimary, upgradeCommand(installed))
                .fromLevel(5, db.call()));
    return true;
  }

  void compareWithMaster(Connection master) {
    Version own = Server.version(session);
    Version theirs = Server.version(master);
    if (theirs.isOlderThan(own)) {
      noteOtherStandbys();
      db.out()
          .finding(
              Finding.notice(
                  "MARIADB_VERSIONS_DIFFER",
                  "%s has MariaDB %s, and nodes with the master's %s could not follow it"
                      .formatted(db.call().node(), own, theirs),
                  "install %s on all data nodes, and run `%s`"
                      .formatted(own, upgradeCommand(own))));
    }
  }

  /** {@code prepare} asks them for their versions, and is not told their addresses. */
  private void noteOtherStandbys() {
    List<String> replicas = Text.words(db.call().get("KOI_REPLICAS"));
    db.note(
        Marker.OTHER_STANDBYS,
        Text.words(db.call().get("KOI_PEERS")).stream()
            .filter(peer -> replicas.contains(Text.before(peer, "=")))
            .filter(peer -> !Text.before(peer, "=").equals(db.call().master()))
            .collect(Collectors.joining(" ")));
  }

  /**
   * A receiver connects again by itself, also to a source that has restarted with a newer program.
   * Returns whether it was ended for that reason.
   */
  boolean endsReceiverOfNewerSource(Link link) {
    String source = String.valueOf(link.masterId());
    if (!link.isReceiving() || link.file().isEmpty() || db.read(Marker.SOURCE_ID).equals(source)) {
      return false;
    }
    Version theirs;
    try {
      theirs = new Master(db, link.host()).version(1);
    } catch (Failure e) {
      db.out().line(e.text()); // the next call asks again
      return false;
    }
    if (Server.version(session).isOlderThan(theirs)) {
      new Replication(db, session).endReceiver();
      return true;
    }
    db.note(Marker.SOURCE_ID, source);
    return false;
  }

  private String upgradeCommand(Version to) {
    return (db.call().featureLevel() >= 5
            ? "koi replica upgrade --to " + to
            : "koi restart " + db.call().service())
        + db.groupOption();
  }
}
