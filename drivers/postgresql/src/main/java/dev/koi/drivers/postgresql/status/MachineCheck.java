package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.HealthRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Finds what the databases need and this machine lacks. Replication and koi's other checks work
 * without it, so only the application would notice.
 */
public record MachineCheck(Instance pg) {

  /** Prints the findings, and then fails if it could not check a database. */
  public void look(HealthRules rules) {
    find(versions(), (name, value) -> rules.fact(name, value).ifPresent(pg.out()::finding));
  }

  /** Returns what a database would not work without, or nothing. It fails if it cannot tell. */
  public String lacking() {
    return fact("lacks");
  }

  /** Returns the collations in use that have another version on this machine, or nothing. */
  public String changedCollations() {
    return fact("collations");
  }

  private String fact(String name) {
    Map<String, String> facts = new TreeMap<>();
    find(List.of(), facts::put);
    return facts.getOrDefault(name, "");
  }

  private void find(List<String> known, BiConsumer<String, String> facts) {
    String databases =
        sql()
            .run("SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate")
            .orFail("Cannot list the databases");
    List<String> found = new ArrayList<>(known);
    List<String> failures = new ArrayList<>();
    Text.lines(databases).forEach(database -> found.addAll(lookAt(database, failures)));
    Map<String, Set<String>> byName = new TreeMap<>();
    for (String fact : found) {
      byName
          .computeIfAbsent(Text.before(fact, " "), _ -> new TreeSet<>())
          .add(Text.after(fact, " "));
    }
    byName.forEach((name, values) -> facts.accept(name, String.join(", ", values)));
    if (!failures.isEmpty()) {
      throw new Failure(failures.getFirst());
    }
  }

  /** A database that koi may not log in to says nothing about the machine. */
  private List<String> lookAt(String database, List<String> failures) {
    Command.Result result = sql().asClientOf(database).runScript("machine");
    // A session loads libraries at its login, and with TimescaleDB at its first statement.
    String library = Text.before(Text.after(result.errors(), "could not access file \""), "\"");
    if (!library.isEmpty()) {
      return List.of("lacks the library " + library);
    }
    if (result.errors().contains("database locale is incompatible")) {
      return List.of("lacks the locale of the database " + database);
    }
    boolean shutOut =
        Messages.isLoginRefused(result.errors())
            || Messages.isOutOfConnections(result.errors())
            || Messages.isDatabaseClosed(result.errors());
    if (Psql.hasFailedInAStatement(result) || result.timedOut() || (!result.ok() && !shutOut)) {
      failures.add("in the database " + database + ": " + Psql.cause(result));
    }
    return Text.lines(result.out());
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
