package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.postgresql.facts.Postmaster;
import java.util.Optional;

/**
 * Gives the planner its statistics after an upgrade. pg_upgrade carries most over from version 18
 * on.
 */
public record Statistics(Instance pg) {

  private static final int SAMPLE_SECONDS = 5;

  /** Reads a few hundred rows of each table, while the clients wait. A failure delays nothing. */
  public void sample() {
    if (pg.dataVersion() < 18) {
      Command.Result result =
          analyze(" -c default_statistics_target=1").within(SAMPLE_SECONDS).run();
      if (!result.ok()) {
        pg.out().line("The first statistics are incomplete: " + Psql.cause(result));
      }
    }
  }

  /** Returns why it failed. No version carries over the counters that start autovacuum. */
  public Optional<String> complete() {
    pg.out().progress("updating the statistics");
    Command.Result result = analyze("").run();
    return result.ok() ? Optional.empty() : Optional.of(Psql.cause(result));
  }

  /** It waits for no standby, since there is none yet. */
  private Command analyze(String options) {
    Postmaster server = new Server(pg).lockFile();
    return pg.tool("vacuumdb", "--all", "--analyze-only", "--quiet", "-w", "-p", server.port())
        .add("-h", server.socket().isEmpty() ? "localhost" : server.socket())
        .with("PGOPTIONS", Psql.writableOptions(pg) + " -c synchronous_commit=local" + options);
  }
}
