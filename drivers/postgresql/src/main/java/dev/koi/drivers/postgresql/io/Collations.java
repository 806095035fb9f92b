package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries the versions of the predefined collations through an upgrade. pg_upgrade replaces them by
 * the system's present ones, after which nothing would tell that an index must be rebuilt.
 */
public record Collations(Instance pg) {

  /** Each database that uses one has two lines: its name, and its statements. */
  private Path file() {
    return pg.state("collations");
  }

  /** Reads them from the server of the old version. */
  public void save(Instance old, List<String> databases) {
    List<String> lines = new ArrayList<>();
    for (String database : databases) {
      String statements =
          new Server(old)
              .sql()
              .asClientOf(database)
              .within(60)
              .runScript("upgrade-collations")
              .orFail("Cannot read the collations of the database " + database + ".");
      if (!statements.isEmpty()) {
        lines.addAll(List.of(database, String.join(" ", Text.lines(statements))));
      }
    }
    Disk.write(file(), Text.ofLines(lines));
    Disk.sync(file(), pg.state());
  }

  /** A failure delays no promotion. It waits for no standby, since there is none yet. */
  public void restore() {
    List<String> lines = Text.lines(Disk.read(file()));
    for (int at = 0; at + 1 < lines.size(); at += 2) {
      Command.Result result =
          new Server(pg)
              .sql()
              .asClientOf(lines.get(at))
              .run("SET synchronous_commit = local; " + lines.get(at + 1));
      if (!result.ok()) {
        pg.out()
            .line(
                "Cannot tell whether the indexes of %s must be rebuilt: %s"
                    .formatted(lines.get(at), Psql.cause(result)));
      }
    }
    Disk.delete(file());
  }
}
