package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Postmaster;
import dev.koi.drivers.postgresql.plan.CopyRules;
import dev.koi.drivers.postgresql.plan.SettingsText;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the tables and indexes of a restored copy, and asks it the user's query. */
public record CopyCheck(Instance pg, Postmaster server) {

  public void run() {
    Path program = pg.postgres().resolveSibling("pg_amcheck");
    if (!Files.isExecutable(program)) {
      throw new Failure(program + " is missing. Install PostgreSQL's package contrib.");
    }
    ProgramLog log = Messages.newLog();
    boolean sound =
        pg.tool("pg_amcheck", "--all", "--install-missing", "--no-password")
            .add("--host", server.socket(), "--port", server.port())
            .with("PGOPTIONS", Psql.writableOptions(pg))
            .relay(log::add);
    if (!sound) {
      // A finding has the relation in one line, and the damage in the next.
      String first = String.join(" ", log.text().lines().limit(2).map(String::strip).toList());
      throw new Failure(
          "pg_amcheck rejects the restored data: "
              + pg.failureLogs().keep("pg_amcheck", log, first));
    }
    if (pg.call().has("KOI_DRILL_QUERY")) {
      query(pg.call().get("KOI_DRILL_DATABASE", "postgres"));
    }
  }

  /** The query travels as a variable, so psql reads no command of its own in it. */
  private void query(String database) {
    Command.Result result =
        new Psql(pg, "host=" + SettingsText.quote(server.socket()) + " port=" + server.port())
            .asClientOf(database)
            .withOptions(Psql.withoutTimeLimits(pg.programVersion()))
            .run("\\pset fieldsep_zero\n\\getenv query KOI_DRILL_QUERY\nSELECT :'query' \\gexec\n");
    if (!result.ok()) {
      throw new Failure(
          "drill_query fails in the database %s: %s"
              .formatted(database, Text.before(result.errors(), "\n")));
    }
    String answer = CopyRules.firstField(result.out());
    if (!CopyRules.confirms(answer)) {
      throw new Failure(
          "drill_query returns %s in the restored data."
              .formatted(answer.isEmpty() ? "nothing" : answer.equals("f") ? "false" : answer));
    }
  }
}
