package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.Parameters;

/** Restores the probe's tables on the master. The daemon sets them up only once in an epoch. */
record ProbeCheck(Instance pg) {
  void run() {
    // Without probe_interval the administrator may drop them, since each drill makes them again.
    if (!pg.has(Marker.PROBED) || pg.call().get("KOI_PROBE_INTERVAL_MS").isEmpty()) {
      return;
    }
    String state = Psql.script("probe-published") + Psql.script("probe-state");
    if (Psql.answer(ask(state + "SELECT :'probe_intact' OR :'publication' <> '';")).equals("t")) {
      return;
    }
    if (Psql.answer(ask(Psql.script("probe-loading"))).equals("t")) {
      pg.out()
          .finding(
              Finding.notice(
                  "POSTGRESQL_PROBE_DAMAGED",
                  "The probe's tables are incomplete while psql or pg_restore works in the database"
                      + " postgres",
                  "koi restores them afterwards"));
      return;
    }
    Command.Result result =
        ask(state + Psql.script("probe-setup") + "SET LOCAL synchronous_commit = local; COMMIT;");
    if (result.ok()) {
      pg.out().repaired("restored the probe's tables in the schema koi_probe");
    } else {
      pg.out()
          .finding(
              Finding.problem(
                      "POSTGRESQL_PROBE_DAMAGED",
                      "koi cannot restore the probe's tables: " + Psql.cause(result),
                      "run `DROP SCHEMA koi_probe CASCADE` in the database postgres")
                  .fromLevel(5, pg.call()));
    }
  }

  private Command.Result ask(String sql) {
    return new Server(pg)
        .sql()
        .within(25)
        .set("role", Parameters.REPLICATION_ROLE)
        .set("series", pg.call().node())
        .set("address", "")
        .run(sql);
  }
}
