package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Readiness;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.ReplayWatch;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.MasterView;
import dev.koi.drivers.postgresql.io.PromotionNeeds;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.Pooler;
import dev.koi.drivers.postgresql.status.MachineCheck;
import dev.koi.drivers.postgresql.status.SuccessorPoolers;
import java.util.List;
import java.util.Optional;

/** Says whether this standby could serve within seconds if its master stopped now. */
public record Prepare(Instance pg) {
  private static final int SECONDS = 20;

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
    new PromotionNeeds(pg).require(ask("SHOW recovery_end_command"));
    if (pg.call().has("KOI_ROUTINE")) {
      // The checklist repeats the checks of the machine and the poolers, and koi judges the lag.
      return Readiness.READY;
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
    // A master that gives no answer may be the reason for the move, so it holds nothing up.
    Optional<MasterView> master = MasterView.ask(pg);
    master.ifPresent(
        each -> Pooler.requireListed(pg.call(), new Configuration(pg).poolers(), each.poolers()));
    List<Finding> obstacles = master.map(new SuccessorPoolers(pg)::obstacles).orElse(List.of());
    if (!obstacles.isEmpty()) {
      return Readiness.notYet(obstacles.getFirst().text() + "; " + obstacles.getFirst().advice());
    }
    long target = master.map(MasterView::position).orElseGet(this::received);
    return ReplayWatch.observe(() -> left(target))
        .readiness(bytes -> Math.ceilDiv(bytes, 1024) + " kB of WAL");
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
