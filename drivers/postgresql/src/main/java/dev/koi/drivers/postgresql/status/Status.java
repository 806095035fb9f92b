package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.StatusAnswer;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Conditions;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Postmaster;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.FormerDirectories;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Monitor;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.RecoveryWatch;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.io.WalArchive;
import dev.koi.drivers.postgresql.plan.HealthRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Asks the server for its role, and runs the checks. */
public final class Status {
  /** A shorter interruption of replication is left to the server, which reconnects. */
  private static final Duration NOT_STREAMING_LIMIT = Duration.ofSeconds(5);

  /**
   * A server that refuses a connection is alive. One that says nothing for this long has failed.
   */
  private static final Duration SILENCE_LIMIT = Duration.ofMinutes(1);

  private static final Duration POSTPONEMENT = Duration.ofSeconds(2);

  private final Instance pg;
  private final Monitor monitor;
  private final Requirements requirements;
  private final Server server;
  private final DataDirectory data;
  private final Configuration configuration;
  private final Conditions conditions;
  private final ServerLog log;
  private final DiskCheck disk;
  private final String subject;

  public Status(Instance pg, Monitor monitor, DiskGauge gauge, Requirements requirements) {
    this.requirements = requirements;
    this.pg = pg;
    this.monitor = monitor;
    server = new Server(pg);
    data = new DataDirectory(pg);
    configuration = new Configuration(pg);
    conditions = pg.conditions();
    log = new ServerLog(pg);
    disk = new DiskCheck(pg, gauge);
    subject = "PostgreSQL on " + pg.call().node();
  }

  /** Returns the exit code. */
  public int run() {
    Processes.nameServer(pg.call(), pg.out(), 0, false);
    if (!server.isReady()) {
      monitor.reset(); // its session would hold up a smart shutdown
    }
    Optional<Postmaster> running = server.running();
    StatusAnswer answer = running.map(this::ofRunning).orElseGet(this::ofStopped);
    beside(new FormerDirectories(pg)::report);
    running.ifPresent(
        each -> Processes.reportFreezable(pg.call(), pg.out(), each.pid(), writesLocally(each)));
    pg.out().report(answer.text());
    return answer.code();
  }

  /** The driver itself runs pgBackRest, and archive_command for a former master's WAL. */
  private boolean writesLocally(Postmaster postmaster) {
    return monitor.writesLocally(postmaster.pid())
        && !pg.parameters().hasStanza()
        && new WalArchive(pg).spooled().isEmpty();
  }

  /** A check that fails says nothing about the server's role, and must not cause a failover. */
  private void beside(Runnable check) {
    try {
      check.run();
    } catch (RuntimeException e) {
      String cause = e instanceof Failure known ? known.text() : e.toString();
      pg.out()
          .finding(
              Finding.problem(
                      "CHECK_IMPOSSIBLE",
                      "A check of " + subject + " fails: " + cause,
                      "correct that")
                  .fromLevel(4, pg.call()));
    }
  }

  private void problem(String code, String predicate, String advice) {
    pg.out().finding(Finding.problem(code, subject + " " + predicate, advice));
  }

  /** Whether koi has promoted this node's server, or the one that ran before it. */
  private boolean isMaster() {
    return pg.call().isMaster()
        && pg.has(Marker.KOI_PROMOTED)
        && Files.exists(configuration.roleFile());
  }

  private StatusAnswer ofStopped() {
    List<String> left = server.processes().stream().map(String::valueOf).toList();
    if (!left.isEmpty()) {
      throw new Failure(
          "The postmaster has ended, but these processes remain: " + String.join(" ", left));
    }
    if (pg.has(Marker.STARTED) && !data.isUsable()) {
      return pg.call().hasOtherMaster()
          ? StatusAnswer.unfit("needs a clone")
          : StatusAnswer.standby("no data yet");
    }
    Optional<String> crash = log.crash().map(cause -> "crashed: " + cause);
    crash.ifPresent(text -> problem("POSTGRESQL_CRASHED", text, "see " + log.file()));
    return StatusAnswer.stopped(crash.orElse("stopped"));
  }

  private StatusAnswer ofRunning(Postmaster postmaster) {
    Processes.nameServer(pg.call(), pg.out(), postmaster.pid(), false);
    conditions.checkDisk(pg.out());
    boolean managed = server.isManaged();
    if (!managed) {
      if (!data.control().isInProduction()) {
        return StatusAnswer.stopped("standby, not started by koi");
      }
      if (!isMaster() || !postmaster.isReady()) {
        return StatusAnswer.master("primary, not started by koi");
      }
    }
    if (postmaster.isStopping()) {
      throw new Failure("PostgreSQL is shutting down");
    }
    if (!postmaster.isReady()) {
      if (conditions.hasLasted(
          "recovery", pg.parameters().stallLimit(), new RecoveryWatch(pg).point())) {
        problem(
            "POSTGRESQL_RECOVERY_STALLED",
            "accepts no connections, and its recovery makes no progress",
            "see " + log.file());
      }
      beside(disk::report);
      return StatusAnswer.standby("recovering");
    }
    if (postmaster.socket().equals(pg.state().toString())) {
      problem(
          "POSTGRESQL_SOCKET_MISSING",
          "takes no local clients, because the folder of its socket was missing at its start",
          socketAdvice());
    }
    boolean syncOverridden = managed && repairSettings();
    return ask(postmaster, syncOverridden, true);
  }

  /** Returns whether ALTER SYSTEM had replaced the synchronous standbys. */
  private boolean repairSettings() {
    if (!Files.exists(configuration.dropIn())) {
      configuration.writeDropIn(); // the server was started by an earlier release
    }
    List<String> overrides = configuration.overrides();
    boolean syncOverridden = overrides.contains("synchronous_standby_names");
    if (!overrides.isEmpty()) {
      beside(() -> {
        // The override is the only evidence of the lapse, and the server may give no answer.
        if (syncOverridden && isMaster()) {
          pg.set(Marker.UNPROTECTED);
        }
        configuration.removeOverrides();
        pg.out()
            .repaired(
                "restored " + String.join(", ", overrides) + ", which ALTER SYSTEM had changed");
      });
      server.reload();
      monitor.reset();
    }
    return syncOverridden;
  }

  private StatusAnswer ask(Postmaster postmaster, boolean syncOverridden, boolean mayRepeat) {
    Configuration.ExpectedSync expected = configuration.expectedSync();
    Command.Result result = monitor.status(pg);
    if (!result.ok()) {
      return ofUnanswered(postmaster, result);
    }
    Processes.nameServer(pg.call(), pg.out(), postmaster.pid(), true);
    conditions.clear("silent");
    ServerFacts facts = ServerFacts.parse(result.out());
    if (!facts.isPrimary()) {
      return ofStandby(facts);
    }
    if (mayRepeat && !expected.allows(facts.syncSetting())) {
      monitor.reset(); // `sync` may have begun between the reading of the files and the query
      return ask(postmaster, syncOverridden, false);
    }
    new CommitCheck(pg, facts, expected).run(syncOverridden);
    return ofPrimary(facts);
  }

  private StatusAnswer ofUnanswered(Postmaster postmaster, Command.Result result) {
    String errors = result.errors();
    if (!server.isReady()) {
      throw new Failure("PostgreSQL has stopped: " + log.crash().orElse(errors));
    }
    Optional<Path> lost = postmaster.socketFile().filter(Files::notExists);
    if ((result.couldNotRun() || lost.isPresent()) && server.ignoresConnections()) {
      return ofSilent(errors);
    }
    if (result.couldNotRun()) {
      conditions.clear("silent");
      problem(
          "CHECK_IMPOSSIBLE",
          "cannot be checked, because psql does not run: " + Text.before(errors, "\n"),
          "repair PostgreSQL's client programs there");
      return unasked("not checked");
    }
    if (lost.isPresent()) {
      conditions.clear("silent");
      problem(
          "POSTGRESQL_SOCKET_MISSING",
          "cannot be checked, because " + lost.get() + " has been removed",
          socketAdvice());
      return unasked("not checked");
    }
    if (Messages.isLoginRefused(errors)) {
      conditions.clear("silent");
      beside(new ConfigurationCheck(pg, monitor)::repairAccessRulesIfDue);
      problem(
          "POSTGRESQL_LOGIN_REFUSED",
          "is refusing koi's login",
          "koi needs the database postgres, and a superuser's login there by `local all postgres"
              + " peer`: "
              + Messages.connectionCause(errors));
      return unasked("refusing koi's login");
    }
    if (Messages.isOutOfConnections(errors)) {
      conditions.clear("silent");
      // At the other limits, clients are turned away too.
      boolean ofSenders = errors.contains("max_wal_senders");
      boolean critical = !ofSenders && pg.call().featureLevel() >= 6;
      pg.out()
          .finding(
              new Finding(
                  "POSTGRESQL_OUT_OF_CONNECTIONS",
                  critical ? Finding.Severity.CRITICAL : Finding.Severity.WARNING,
                  subject + " is out of connections",
                  "close idle sessions, or raise "
                      + (ofSenders ? "max_wal_senders" : "max_connections")));
      return unasked("out of connections");
    }
    if (result.timedOut() && server.leaveLockedDatabase()) {
      conditions.clear("silent");
      problem(
          "POSTGRESQL_LOGIN_REFUSED",
          "holds up koi's login: a statement has locked the database postgres",
          "wait for that statement, or cancel it");
      return unasked("holding up koi's login");
    }
    if (Psql.hasFailedInAStatement(result) && !Messages.isFaultOfTheMachine(errors)) {
      // The standbys have the same catalogs, so neither a restart nor a failover would help.
      conditions.clear("silent");
      problem(
          "CHECK_IMPOSSIBLE",
          "rejects koi's query: " + Psql.cause(result),
          "undo the change in the database postgres that causes it; "
              + log.file()
              + " has the query");
      return unasked("rejecting koi's query");
    }
    return ofSilent(errors);
  }

  private StatusAnswer ofSilent(String errors) {
    String limit = SILENCE_LIMIT.toSeconds() + " s";
    if (conditions.hasLasted("silent", SILENCE_LIMIT)) {
      throw new Failure(
          "PostgreSQL has not answered for " + limit + (errors.isEmpty() ? "" : ": " + errors));
    }
    pg.out()
        .finding(
            Finding.critical(
                "POSTGRESQL_NOT_ANSWERING",
                subject + " is not answering",
                "see " + log.file() + "; koi restarts it after " + limit));
    return unasked("not answering");
  }

  private String socketAdvice() {
    return ("restore a missing folder with `systemd-tmpfiles --create`;"
            + " then run `koi stop %1$s` and `koi start %1$s`")
        .formatted(pg.call().node());
  }

  private StatusAnswer unasked(String state) {
    beside(disk::report);
    return data.control().isInProduction()
        ? StatusAnswer.master("primary, " + state)
        : StatusAnswer.standby("standby, " + state);
  }

  private StatusAnswer ofPrimary(ServerFacts facts) {
    if (facts.standbys() > 0 || facts.syncSetting().isEmpty()) {
      pg.clear(Marker.UNSHARED);
    }
    if (isMaster() && !server.isStartedByKoi()) {
      if (!pg.has(Marker.STANDBY_SIGNAL)) {
        beside(() -> pg.set(Marker.STANDBY_SIGNAL));
      }
      String wanted = pg.parameters().listen();
      String listens =
          facts.listen().equals(wanted)
              ? ""
              : ", and listens on '%s' instead of '%s'".formatted(facts.listen(), wanted);
      problem(
          "POSTGRESQL_STARTED_OUTSIDE",
          "was started outside koi" + listens,
          "run `koi stop %1$s`, then `koi start %1$s`".formatted(pg.call().node()));
    }
    HealthRules rules = check(facts);
    return disk.givesWay()
        ? StatusAnswer.unfit("primary, disk full: giving way to a standby with room")
        : StatusAnswer.master(rules.primaryReport());
  }

  private StatusAnswer ofStandby(ServerFacts facts) {
    check(facts);
    if (facts.state() == ServerFacts.State.PAUSED && !needsHigherLimits()) {
      // It still acknowledges commits, and a promotion ends the pause.
      conditions.clear("idle");
      problem(
          "POSTGRESQL_REPLAY_PAUSED",
          "has paused its replay, so a failover would take longer",
          "when you are done, run `SELECT pg_wal_replay_resume()` there");
      return StatusAnswer.standby("standby, replay is paused");
    }
    if (facts.replaying().isEmpty()) {
      conditions.clear("replay");
    } else if (conditions.hasLasted("replay", pg.parameters().stallLimit(), facts.replaying())) {
      problem(
          "POSTGRESQL_REPLAY_STALLED",
          "has WAL that it does not replay",
          "end the queries that hold up its replay, or see " + log.file());
    }
    if (facts.state() == ServerFacts.State.STREAMING) {
      conditions.clear("idle");
      return StatusAnswer.standby("standby, streaming");
    }
    if (!pg.call().hasOtherMaster() && disk.hasJustGivenWay()) {
      return StatusAnswer.unfit("standby, disk full");
    }
    String text =
        facts.state() == ServerFacts.State.PAUSED
            ? "standby, replay is paused"
            : "standby, not streaming";
    // The time counts for each master anew, because a vacancy may pass between two calls.
    if (!pg.call().hasOtherMaster()) {
      conditions.clear("idle");
    } else if (conditions.hasLasted("idle", NOT_STREAMING_LIMIT, pg.call().master())) {
      return StatusAnswer.unfit(text);
    }
    return StatusAnswer.standby(text);
  }

  /** The server pauses by itself when the master's limits exceed its own, until it is restarted. */
  private boolean needsHigherLimits() {
    return server
        .sql()
        .within(5)
        .confirms(
            data.control().limits().entrySet().stream()
                .map(limit ->
                    "current_setting('%s')::int < %d".formatted(limit.getKey(), limit.getValue()))
                .collect(Collectors.joining(" OR ", "SELECT ", "")));
  }

  private HealthRules check(ServerFacts facts) {
    HealthRules rules = new HealthRules(pg.call(), facts);
    boolean postponed = isAboutToReplicate(facts);
    requirements.immediate(pg, rules, monitor, disk, postponed).forEach(this::beside);
    // After a promotion there are no earlier findings that would have to be repeated.
    if (!postponed || !facts.isPrimary() || pg.has(Marker.FACTS)) {
      beside(() -> requirements.reportPeriodic(pg, rules, isMaster()));
    }
    return rules;
  }

  /**
   * During a change of master, commits wait for a standby's connection. Costly checks would delay
   * that, because {@code promote} and {@code follow} wait for a running {@code status}.
   */
  private boolean isAboutToReplicate(ServerFacts facts) {
    if (facts.isPrimary()
        ? facts.standbys() == 0 && !facts.syncSetting().isEmpty()
        : facts.state() == ServerFacts.State.IDLE) {
      return !conditions.hasLasted("unconnected", POSTPONEMENT, facts.state().name());
    }
    beside(() -> conditions.clear("unconnected"));
    return false;
  }
}
