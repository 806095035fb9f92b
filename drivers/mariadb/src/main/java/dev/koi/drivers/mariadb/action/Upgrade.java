package dev.koi.drivers.mariadb.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.facts.DataVersion;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.io.Configuration;
import dev.koi.drivers.mariadb.io.Connection;
import dev.koi.drivers.mariadb.io.DataUpgrade;
import dev.koi.drivers.mariadb.io.Instance;
import dev.koi.drivers.mariadb.io.Programs;
import dev.koi.drivers.mariadb.io.Server;
import dev.koi.drivers.mariadb.plan.VersionRules;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that this node can go to another major version. The server's next start upgrades the data,
 * because a former primary must stay down until it follows (SAFETY Q5, Q11).
 */
public record Upgrade(Instance db) {

  public void run() {
    String stage = db.call().require("KOI_UPGRADE");
    Version wanted = Version.parse(db.call().require("KOI_UPGRADE_TO"));
    Optional<DataVersion> data = new DataUpgrade(db, db.data()).version();
    Version from = data.map(DataVersion::version).orElseGet(() -> new Programs(db).server());
    switch (stage) {
      case "describe", "node" -> requirePrograms(from, wanted);
      case "check" -> {
        requirePrograms(from, wanted);
        checkSettings(from, wanted);
      }
      default -> throw Failure.unparsable("the variable KOI_UPGRADE", stage);
    }
    db.out().line("KOI_UPGRADE node-by-node " + from);
  }

  private void requirePrograms(Version from, Version wanted) {
    String other = db.call().get("KOI_UPGRADE_PROGRAM");
    if (!other.isEmpty() && !Disk.isSame(Path.of(other), db.program())) {
      throw new Failure(
          "The service runs %s. For another program, change its parameter server with `koi apply`."
              .formatted(db.program()));
    }
    Programs programs = new Programs(db);
    Optional<String> refusal = VersionRules.upgradeRefusal(from, programs.server(), wanted);
    if (refusal.isPresent()) {
      throw new Failure(refusal.get());
    }
    programs.requireTool(DataUpgrade.TOOL, wanted);
    programs.requireTool("mariadb-backup", wanted);
  }

  /** The new program reads the option files, which its package may have changed too. */
  private void checkSettings(Version from, Version wanted) {
    ServerOptions after = new Check(db).judged(new Configuration(db).options(), false);
    Server server = new Server(db);
    if (from.equals(wanted) || !server.isPrimary()) {
      return;
    }
    Map<String, String> before = new LinkedHashMap<>();
    try (Connection session = server.connect()) {
      for (Row row : session.query("SHOW GLOBAL VARIABLES")) {
        before.put(row.text("Variable_name"), row.text("Value"));
      }
    }
    VersionRules.changedSettings(new ServerOptions(before), after).forEach(db.out()::line);
  }
}
