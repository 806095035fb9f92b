package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Readiness;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.ReplayWatch;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.Pooler;
import dev.koi.drivers.postgresql.status.MachineCheck;
import java.util.List;
import java.util.Optional;

/** Says whether this standby could serve within seconds if its master stopped now. */
public record Prepare(Instance pg) {
  private static final int SECONDS = 20;
  private static final int MASTER_SECONDS = 3;

  private record Master(long position, List<String> unreachedPoolers) {}

  public Readiness run() {
    if (!new Server(pg).isReady()) {
      return Readiness.notYet("PostgreSQL does not accept connections");
    }
    ServerFacts facts =
        ServerFacts.parse(
            sql().observing().runScript("status").orFail("Cannot query the standby."));
    if (facts.readOnly().equals("server")) {
      throw new Failure(
          "It would refuse writes. Set default_transaction_read_only to off there, and reload.");
    }
    if (facts.state() == ServerFacts.State.PAUSED) {
      return Readiness.notYet(
          "its replay is paused; `SELECT pg_wal_replay_resume()` there resumes it");
    }
    String lacking;
    try {
      lacking = new MachineCheck(pg).lacking();
    } catch (Failure e) {
      // A conflict with replay can end any query on a standby.
      return Readiness.notYet("its machine cannot be checked: " + e.text());
    }
    if (!lacking.isEmpty()) {
      throw new Failure(
          "The machine lacks " + lacking + ". Give it the master's packages, locales and folders.");
    }
    Optional<Master> master = askMaster(ask("SHOW primary_conninfo"));
    Optional<String> obstacle =
        master.flatMap(each -> new PoolerPause(pg).obstacleToResume(each.unreachedPoolers()));
    if (obstacle.isPresent()) {
      return Readiness.notYet(obstacle.get());
    }
    long target = master.map(Master::position).orElseGet(this::received);
    return ReplayWatch.observe(() -> left(target))
        .readiness(bytes -> Math.ceilDiv(bytes, 1024) + " kB of WAL");
  }

  /** A master that gives no answer may be the reason for the move, so it holds nothing up. */
  private Optional<Master> askMaster(String conninfo) {
    if (conninfo.isEmpty()) {
      return Optional.empty();
    }
    Command.Result answer =
        new Psql(pg, conninfo).within(MASTER_SECONDS).runScript("master-prepare");
    if (!answer.ok()) {
      return Optional.empty();
    }
    String poolers = Text.after(answer.out(), " ");
    Pooler.requireListed(pg.call(), Text.before(poolers, "/"));
    return Optional.of(
        new Master(
            Text.number("the master's position", Text.before(answer.out(), " ")),
            Text.words(Text.after(poolers, "/"))));
  }

  private long received() {
    return Text.number(
        "the received position", ask("SELECT coalesce(pg_last_wal_receive_lsn() - '0/0', 0)"));
  }

  private long left(long target) {
    return Text.number(
        "the backlog",
        sql().set("lsn", target).runScript("replay-left").orFail("Cannot query the standby."));
  }

  private String ask(String query) {
    return sql().run(query).orFail("Cannot query the standby.");
  }

  private Psql sql() {
    return new Server(pg).sql().within(SECONDS);
  }
}
