package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.HealthRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds what the databases need and this machine lacks. Replication and koi's other checks work
 * without it, so only the application would notice.
 */
record MachineCheck(Instance pg) {
  private static final Duration PERIOD = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofSeconds(20);

  void run(HealthRules rules) {
    if (rules.server().state() != ServerFacts.State.STREAMING && !rules.server().isPrimary()) {
      return;
    }
    List<String> facts = Text.lines(Disk.read(pg.file(Marker.LACKS)));
    boolean lacks = facts.stream().anyMatch(fact -> fact.startsWith("lacks "));
    if (pg.conditions().isDue("machine", lacks ? RETRY : PERIOD)) {
      pg.inBackground(
          "Looking for what the databases need", later -> new MachineCheck(later).look());
    }
    for (String fact : facts) {
      rules.fact(Text.before(fact, " "), Text.after(fact, " ")).ifPresent(pg.out()::finding);
    }
  }

  private void look() {
    String databases =
        sql()
            .run("SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate")
            .orFail("Cannot list the databases");
    List<String> found = new ArrayList<>(versions());
    Text.lines(databases).forEach(database -> found.addAll(lookAt(database)));
    Map<String, Set<String>> byName = new TreeMap<>();
    for (String fact : found) {
      byName
          .computeIfAbsent(Text.before(fact, " "), _ -> new TreeSet<>())
          .add(Text.after(fact, " "));
    }
    List<String> facts = new ArrayList<>();
    byName.forEach((name, values) -> facts.add(name + " " + String.join(", ", values)));
    Disk.publish(pg.file(Marker.LACKS), Text.ofLines(facts));
  }

  /** A database that koi may not log in to says nothing about the machine. */
  private List<String> lookAt(String database) {
    Command.Result result = sql().asClientOf(database).runScript("machine");
    if (Psql.hasFailedInAStatement(result)) {
      pg.out().line("Cannot find all that the database " + database + " needs: " + result.errors());
    }
    return result.errors().contains("database locale is incompatible")
        ? List.of("lacks the locale of the database " + database)
        : Text.lines(result.out());
  }

  /** A master that does not answer is reported by its own node. */
  private List<String> versions() {
    String version = "SHOW server_version_num";
    String own =
        sql().run(version + ";\nSHOW primary_conninfo").orFail("Cannot ask for the version");
    String conninfo = Text.after(own, "\n");
    if (conninfo.isEmpty()) {
      return List.of();
    }
    Command.Result masters = new Psql(pg, conninfo).within(20).run(version);
    return masters.ok()
        ? List.of("versions " + Text.before(own, "\n") + " " + masters.out())
        : List.of();
  }

  private Psql sql() {
    return new Server(pg).sql().within(20);
  }
}
