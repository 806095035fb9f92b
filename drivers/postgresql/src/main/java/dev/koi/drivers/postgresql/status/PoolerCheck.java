package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.LoginLookup;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.PauseRecord;
import dev.koi.drivers.postgresql.io.PoolerConsole;
import dev.koi.drivers.postgresql.plan.Pooler;
import dev.koi.drivers.postgresql.plan.PoolerRules;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Checks on the master whether a planned move could pause each pooler. */
record PoolerCheck(Instance pg) {

  /** A linked pooler opens its port only after it has found this master. */
  private static final Duration STARTUP = Duration.ofSeconds(15);

  private record Result(Pooler pooler, boolean reached, List<Finding> findings) {}

  void run() {
    if (Pooler.anyManaged(pg.call())) {
      new LoginLookup(pg).restore();
    }
    List<String> paused = pausedByKoi();
    List<Result> results =
        Background.map(
            new Configuration(pg).poolers(),
            each -> look(each, paused.stream().anyMatch(each::isAt)));
    results.forEach(result -> result.findings().forEach(pg.out()::finding));
    String unreached =
        results.stream()
            .filter(result -> !result.reached())
            .map(result -> result.pooler().address())
            .collect(Collectors.joining(" "));
    if (!unreached.equals(pg.read(Marker.KOI_UNREACHED))) {
      pg.writeUsingReserve(pg.file(Marker.KOI_UNREACHED), unreached);
    }
  }

  private List<String> pausedByKoi() {
    return new PauseRecord(pg).read().stream().map(PoolerRules.Pause::address).toList();
  }

  private Result look(Pooler pooler, boolean recorded) {
    PoolerRules rules;
    try (PoolerConsole console = new PoolerConsole(pg, pooler, false)) {
      rules = new PoolerRules(pooler, console.look());
    } catch (Failure e) {
      Finding unreachable =
          Finding.notice(
              "POSTGRESQL_POOLER_UNREACHABLE",
              "koi cannot %s %s: %s"
                  .formatted(recorded ? "resume" : "pause", pooler.subject(), e.text()),
              recorded
                  ? "koi keeps trying; if its clients wait, give RESUME on its console"
                  : pooler.adviceForLogin());
      boolean mayBeStarting =
          !PoolerConsole.isUnreachedFor(pg, pooler, STARTUP)
              && !recorded
              && !pooler.nodeAddresses().isEmpty();
      return new Result(pooler, false, mayBeStarting ? List.of() : List.of(unreachable));
    }
    PoolerConsole.noteReached(pg, pooler);
    // A move may have paused it since the record was read.
    boolean pausedByKoi =
        recorded
            || (!rules.findings(false).isEmpty() && pausedByKoi().stream().anyMatch(pooler::isAt));
    return new Result(pooler, true, rules.findings(pausedByKoi));
  }
}
