package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.HealthRules;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the libraries and locales that the databases need and a standby's machine lacks.
 * Replication works without them, so nothing else shows it before a failover.
 */
record MachineCheck(Instance pg) {
  private static final Duration PERIOD = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofSeconds(20);

  void run(HealthRules rules) {
    if (rules.server().state() != ServerFacts.State.STREAMING) {
      return;
    }
    String lacking = pg.read(Marker.LACKS);
    if (pg.conditions().isDue("machine", lacking.isEmpty() ? PERIOD : RETRY)) {
      pg.inBackground(
          "Looking for the databases' libraries", later -> new MachineCheck(later).look());
    }
    if (!lacking.isEmpty()) {
      rules.fact("lacks", lacking).ifPresent(pg.out()::finding);
    }
  }

  private void look() {
    Server server = new Server(pg);
    Set<String> lacking = new TreeSet<>();
    String databases =
        server
            .sql()
            .within(20)
            .run("SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate")
            .orFail("Cannot list the databases");
    for (String database : Text.lines(databases)) {
      // A database that koi may not log in to says nothing about the machine.
      Command.Result result = server.sql().asClientOf(database).within(20).runScript("libraries");
      Text.lines(result.out()).forEach(library -> lacking.add("the library " + library));
      if (result.errors().contains("database locale is incompatible")) {
        lacking.add("the locale of the database " + database);
      }
    }
    Disk.publish(pg.file(Marker.LACKS), String.join(", ", lacking));
  }
}
