package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.LoginLookup;
import dev.koi.drivers.postgresql.io.PauseRecord;
import dev.koi.drivers.postgresql.io.PoolerConsole;
import dev.koi.drivers.postgresql.plan.Pooler;
import dev.koi.drivers.postgresql.plan.PoolerRules;
import java.util.List;

/** Checks on the master whether a planned move could pause each pooler. */
record PoolerCheck(Instance pg) {

  void run() {
    if (Pooler.anyManaged(pg.call())) {
      new LoginLookup(pg).restore();
    }
    List<String> paused = pausedByKoi();
    Background.map(Pooler.all(pg.call()), each -> look(each, paused.contains(each.address())))
        .forEach(findings -> findings.forEach(pg.out()::finding));
  }

  private List<String> pausedByKoi() {
    return new PauseRecord(pg).read().stream().map(PoolerRules.Pause::address).toList();
  }

  private List<Finding> look(Pooler pooler, boolean recorded) {
    PoolerRules rules;
    try (PoolerConsole console = new PoolerConsole(pg, pooler, false)) {
      rules = new PoolerRules(pooler, console.look());
    } catch (Failure e) {
      return List.of(
          Finding.notice(
              "POSTGRESQL_POOLER_UNREACHABLE",
              "koi cannot %s %s: %s"
                  .formatted(recorded ? "resume" : "pause", pooler.subject(), e.text()),
              recorded
                  ? "koi keeps trying; if its clients wait, give RESUME on its console"
                  : pooler.managed()
                      ? "run the template pgbouncer there and open its port, or take it out of"
                          + " pooler_nodes"
                      : "let the nodes log in to its console as koi, or take it out of poolers"));
    }
    // A move may have paused it since the record was read.
    return rules.findings(
        recorded || (!rules.findings(false).isEmpty() && pausedByKoi().contains(pooler.address())));
  }
}
