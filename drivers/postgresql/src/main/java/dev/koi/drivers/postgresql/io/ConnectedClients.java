package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.plan.HostRules;
import java.util.Optional;

/** Compares the clients that are connected with access rules. Their sessions outlast any rule. */
public record ConnectedClients(Instance pg) {

  /** Those who could not log in again now. */
  public Optional<String> lockedOut() {
    return ask("");
  }

  /** Those whom this text of pg_hba.conf would newly reject. */
  public Optional<String> lockedOutBy(String rules) {
    return ask(HostRules.rows(rules));
  }

  /** False also while there are only PostgreSQL's own. */
  public boolean areAllDatabasesClosed() {
    String query =
        "SELECT bool_and(NOT datallowconn OR datconnlimit = 0) FROM pg_database"
            + " WHERE NOT datistemplate AND datname <> 'postgres'";
    return Psql.answer(new Server(pg).sql().within(10).run(query)).equals("t");
  }

  private Optional<String> ask(String planned) {
    var clients =
        Text.lines(
            Psql.answer(
                new Server(pg)
                    .sql()
                    .within(10)
                    .set("planned", planned)
                    .set("subnets", String.join(" ", Interfaces.subnets()))
                    .runScript("locked-out")));
    String more = clients.size() > 1 ? ", and " + (clients.size() - 1) + " more" : "";
    return clients.stream().findFirst().map(first -> "the user " + first + more);
  }
}
