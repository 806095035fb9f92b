package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.plan.Parameters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates and restores the role as which standbys, rewinds and the probe log in. */
public record ReplicationRole(Instance pg) {

  /** Restores what has changed, on a primary. */
  public void restore() {
    Command.Result result =
        prepare(new Server(pg).sql().within(20), pg.read(Marker.PASSWORD_DIGEST)).runScript("role");
    note(result).ifPresent(pg.out()::repaired);
    Psql.answer(result);
  }

  /** Gives a session the variables of role.sql. With an empty digest, that sets the password. */
  public Psql prepare(Psql sql, String digest) {
    return sql.withEnvironment("KOI_VERIFIER", ScramVerifier.of(pg.password()))
        .set("role", Parameters.REPLICATION_ROLE)
        .set("digest", digest);
  }

  /** Stores the digest that role.sql has printed, and returns what it has restored. */
  public Optional<String> note(Command.Result result) {
    List<String> restored = new ArrayList<>();
    for (String line : Text.lines(result.out())) {
      switch (Text.before(line, " ")) {
        case "restored" -> restored.add(Text.after(line, " "));
        // If the disk is full, the next check sets the password again.
        case "digest" -> Disk.tryWrite(pg.file(Marker.PASSWORD_DIGEST), Text.after(line, " "));
        default -> {}
      }
    }
    return restored.isEmpty()
        ? Optional.empty()
        : Optional.of("restored " + String.join(", ", restored));
  }
}
