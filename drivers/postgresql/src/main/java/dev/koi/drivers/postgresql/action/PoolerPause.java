package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Readiness;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.PauseRecord;
import dev.koi.drivers.postgresql.io.PoolerConsole;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.Pooler;
import dev.koi.drivers.postgresql.plan.PoolerRules;
import dev.koi.drivers.postgresql.plan.PoolerRules.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Pauses the poolers before a planned move, and resumes them.
 *
 * <p>A pause is recorded after its session has opened and before it is sent, and stays recorded
 * while such a session exists. So the next master also ends a pause that arrives late.
 */
public record PoolerPause(Instance pg) {

  /**
   * A move waits this long for a pooler that has fallen silent, whose clients may still be there.
   */
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(10);

  private record Session(PoolerConsole console, PoolerRules rules) {}

  /** A pooler has a session, or is awaited with a cause, or neither if it is left out. */
  private record Opening(Optional<Session> session, Optional<String> awaited) {}

  private record Unresumed(List<Pause> pauses, String cause) {}

  /** Pauses all poolers that answer, or leaves none paused. */
  public Readiness pause() {
    if (new Configuration(pg).poolers().isEmpty()) {
      return Readiness.READY;
    }
    try {
      Optional<String> obstacle = tryPause();
      if (obstacle.isPresent()) {
        resumeRecorded(false);
      }
      return obstacle.map(Readiness::notYet).orElse(Readiness.READY);
    } catch (Failure e) {
      return Readiness.notYet("it cannot pause the poolers: " + e.text());
    }
  }

  /** Directs the template's poolers to this master, and ends koi's pauses. */
  public Readiness resume() {
    List<Unresumed> left = resumeRecorded(true);
    return left.isEmpty() ? Readiness.READY : Readiness.notYet(left.getFirst().cause());
  }

  /** Returns what the move must wait for. */
  private Optional<String> tryPause() {
    List<Pause> pauses = new ArrayList<>(pausesOf(resumeRecorded(false)));
    List<Opening> openings = Background.map(new Configuration(pg).poolers(), this::open);
    List<Session> sessions = openings.stream().flatMap(each -> each.session().stream()).toList();
    try {
      Optional<String> silent = openings.stream().flatMap(o -> o.awaited().stream()).findFirst();
      if (silent.isPresent()) {
        return silent;
      }
      // A transaction that is old already would probably keep all other clients waiting in vain.
      Optional<String> old = longTransaction(sessions.stream().map(Session::rules).toList());
      if (old.isPresent() || sessions.isEmpty()) {
        return old;
      }
      sessions.forEach(session -> pauses.addAll(session.rules().pauses()));
      new PauseRecord(pg).extendTo(pauses);
      return inParallel(sessions, this::drain).stream().findFirst();
    } finally {
      sessions.forEach(session -> session.console().close());
    }
  }

  private Opening open(Pooler pooler) {
    PoolerConsole console = new PoolerConsole(pg, pooler, true);
    try {
      Session session = new Session(console, new PoolerRules(pooler, console.look()));
      PoolerConsole.noteReached(pg, pooler);
      return new Opening(Optional.of(session), Optional.empty());
    } catch (Failure e) {
      console.close();
      pg.conditions().clear("poolers"); // The next `status` reports it with its cause.
      boolean awaited =
          console.wasSilent() && !PoolerConsole.isUnreachedFor(pg, pooler, LONGEST_SILENCE);
      String cause = "it cannot reach " + pooler.subject() + " to pause it: " + e.text();
      return new Opening(Optional.empty(), awaited ? Optional.of(cause) : Optional.empty());
    }
  }

  private Optional<String> drain(Session session) {
    long end = Time.millis() + seconds() * 1000;
    try {
      for (Pause pause : session.rules().pauses()) {
        session
            .console()
            .pause(pause.database(), (int) Math.max(1, Math.ceilDiv(end - Time.millis(), 1000)));
      }
      return Optional.empty();
    } catch (Failure e) {
      return Optional.of(
          "the transactions of %s did not end within %d s (%s); pause_seconds allows more"
              .formatted(session.rules().pooler().subject(), seconds(), e.text()));
    }
  }

  private Optional<String> longTransaction(List<PoolerRules> poolers) {
    List<String> pids = poolers.stream().flatMap(rules -> rules.awaitedPids().stream()).toList();
    if (pids.isEmpty()) {
      return Optional.empty();
    }
    Psql sql =
        new Server(pg)
            .sql()
            .within(5)
            .set("pids", String.join(",", pids))
            .set("seconds", seconds());
    return Optional.of(Psql.answer(sql.runScript("long-transaction")))
        .filter(text -> !text.isEmpty());
  }

  private List<Unresumed> resumeRecorded(boolean directs) {
    PauseRecord record = new PauseRecord(pg);
    List<Pause> recorded = record.read();
    List<Unresumed> left =
        inParallel(new Configuration(pg).poolers(), pooler -> resumeOne(pooler, recorded, directs));
    if (pausesOf(left).size() < recorded.size()) {
      record.reduceTo(pausesOf(left));
    }
    return left;
  }

  private Optional<Unresumed> resumeOne(Pooler pooler, List<Pause> recorded, boolean directs) {
    List<Pause> own = recorded.stream().filter(p -> pooler.isAt(p.address())).toList();
    if (own.isEmpty() && !(directs && pooler.managed())) {
      return Optional.empty();
    }
    String cause;
    try (PoolerConsole console = new PoolerConsole(pg, pooler, false)) {
      boolean redirected = pooler.managed() && console.directHere();
      cause = console.hasPausingSession() ? "the session that paused it is still open" : "";
      PoolerConsole.noteReached(pg, pooler);
      own.forEach(pause -> console.resume(pause.database()));
      if (redirected) {
        console.leaveFormerMaster(); // A paused pooler would refuse it.
      }
    } catch (Failure e) {
      cause = e.text();
    }
    return own.isEmpty() || cause.isEmpty()
        ? Optional.empty()
        : Optional.of(new Unresumed(own, pooler.subject() + ": " + cause));
  }

  private long seconds() {
    return Text.number(
        "pause_seconds", pg.call().settings().getOrDefault("koi.pause_seconds", "2"));
  }

  private static List<Pause> pausesOf(List<Unresumed> left) {
    return left.stream().flatMap(each -> each.pauses().stream()).toList();
  }

  private static <A, B> List<B> inParallel(List<A> items, Function<A, Optional<B>> work) {
    return Background.map(items, work).stream().flatMap(Optional::stream).toList();
  }
}
