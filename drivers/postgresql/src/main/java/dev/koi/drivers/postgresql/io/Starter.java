package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Postmaster;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.plan.Parameters;
import dev.koi.drivers.postgresql.plan.PromotionPlanner;
import dev.koi.drivers.postgresql.plan.SettingsText;
import dev.koi.drivers.postgresql.plan.Standbys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts the server, always as a standby. */
public final class Starter {
  static final List<String> RECOVERY_TARGETS =
      List.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid");

  private static final long RECOVERY_WAIT_MILLIS = 10_000;

  private final Instance pg;
  private final Server server;
  private final DataDirectory data;
  private final Configuration configuration;

  public Starter(Instance pg) {
    this.pg = pg;
    server = new Server(pg);
    data = new DataDirectory(pg);
    configuration = new Configuration(pg);
  }

  /** Leaves a server running that has koi's settings. */
  public void ensureStarted() {
    if (server.running().filter(postmaster -> !postmaster.isStopping()).isPresent()) {
      if (server.isManaged()) {
        return;
      }
      refusePendingRestore();
      pg.out()
          .line(
              "Restarting the server in " + pg.data() + " as a standby: it was not started by koi");
      String cgroup = Processes.read(server.lockFile().pid(), "cgroup");
      server.stopFast(Duration.ofSeconds(90));
      awaitEndOfUnit(Text.afterLast(cgroup, "/"));
    }
    start("", "");
  }

  /** systemd runs the unit's stop command when the server has ended, which must not find ours. */
  private void awaitEndOfUnit(String unit) {
    if (!unit.matches("postgres.*\\.service")) {
      Time.sleep(1000); // it may be a unit that has other work, and never ends
      return;
    }
    long end = Time.millis() + 30_000;
    Command state = new Command(pg.call(), "systemctl", "is-active", "--", unit).within(30);
    while (List.of("active", "deactivating", "reloading").contains(state.run().out().strip())
        && Time.millis() < end) {
      Time.sleep(50);
    }
  }

  /** Either source of WAL may be empty. */
  public void start(String conninfo, String restoreCommand) {
    new Installation(pg).requireMatch();
    server.stopNow();
    new Reserve(pg).release();
    refusePendingRestore();
    removeStaleLocks();
    new SizedMemory(pg).write();
    Disk.deleteTree(pg.state(SettingsText.SPOOL)); // its notes may be about replaced data
    ControlData control = data.control();
    data.requireWholeHistory(control);
    noteForeignPrimary(control);
    new InheritedConfiguration(pg).whereMissing();
    IssuedCertificate.Update _ = new IssuedCertificate(pg).update();
    configuration.writeMain(configuration.mainFile());
    configuration.writeDropIn();
    configuration.writeRole(Standbys.NONE, conninfo);
    configuration.writeAccessRules();
    if (data.isIndependent()) {
      pg.set(Marker.KOI_INDEPENDENT);
      Disk.sync(pg.data());
    }
    pg.set(Marker.STANDBY_SIGNAL);
    Disk.delete(pg.data("promote"));
    Disk.delete(pg.data("recovery.signal"));
    pg.clear(
        Marker.ASYNCHRONOUS,
        Marker.SYNC_BEFORE,
        Marker.PINNED,
        Marker.FACTS,
        Marker.LOWER_LIMITS_DUE);
    new EarlyCheckpoint(pg).forget();
    pg.conditions().clearAll();
    if (restoreCommand.isEmpty()) {
      pg.clear(Marker.FETCHING);
      if (!pg.has(Marker.INCOMPLETE)) {
        new WalScanner(pg, control).removeUnusedTimelines();
      }
    }
    ServerLog log = new ServerLog(pg);
    long begin = log.outputBytes();
    if (!launch(restoreCommand, List.of())) {
      List<String> remedies = new ArrayList<>(raisedLimits());
      if (lacksSocketFolder()) {
        remedies.add("unix_socket_directories=\"" + pg.state() + "\"");
      }
      if (remedies.isEmpty()) {
        throw log.failedStart(begin);
      }
      requireLaunch(restoreCommand, remedies);
    }
  }

  /** The distribution's unit creates it again, but only root can. */
  private boolean lacksSocketFolder() {
    String folders =
        pg.call().has("SOCKET_DIR")
            ? pg.call().get("SOCKET_DIR")
            : configuration.value("unix_socket_directories");
    return Stream.of(folders.split(",", -1))
        .map(folder -> folder.strip().replace("\"", ""))
        .anyMatch(folder -> folder.startsWith("/") && Files.notExists(Path.of(folder)));
  }

  /**
   * Only a standby that accepts no queries may have lower limits than its WAL. A primary ignores
   * the setting.
   */
  public void restartWithConfiguredLimits() {
    server.stopFast(Duration.ofMinutes(1));
    pg.clear(Marker.FETCHING);
    requireLaunch("", List.of("hot_standby=off"));
  }

  private void requireLaunch(String restoreCommand, List<String> more) {
    ServerLog log = new ServerLog(pg);
    long begin = log.outputBytes();
    if (!launch(restoreCommand, more)) {
      throw log.failedStart(begin);
    }
  }

  /** A standby refuses to run with lower limits than the primary that wrote its WAL. */
  private List<String> raisedLimits() {
    List<String> raised = new ArrayList<>();
    data.control()
        .limits()
        .forEach((name, needed) -> {
          long configured = Text.number(name, configuration.value(name));
          if (configured < needed) {
            pg.out()
                .line(
                    "Starting with %s=%d instead of %d: a standby needs at least the primary's value"
                        .formatted(name, needed, configured));
            raised.add(name + "=" + needed);
          }
        });
    if (!raised.isEmpty() && !configuration.isAttached()) {
      pg.set(Marker.LOWER_LIMITS_DUE);
    }
    return raised;
  }

  /**
   * Settings on the command line cannot be overridden. With the user's restore_command, a standby
   * could take more WAL after its final position. A restore leaves its recovery target behind,
   * which only a primary ignores. A refused login and a crash can be told only from the server's
   * messages, so those must not be translated.
   */
  private List<String> fixedSettings(String restoreCommand) {
    Parameters parameters = pg.parameters();
    List<String> settings =
        new ArrayList<>(
            List.of(
                server.configOption(),
                "data_directory=" + parameters.data(),
                "port=" + parameters.port(),
                "listen_addresses=" + parameters.listen(),
                "hot_standby=on",
                "wal_log_hints=on",
                "full_page_writes=on",
                "restart_after_crash=off",
                "lc_messages=C",
                "recovery_min_apply_delay=0",
                "restore_command=" + restoreCommand,
                "recovery_target_timeline=latest"));
    if (pg.call().has("SOCKET_DIR")) {
      settings.add("unix_socket_directories=\"" + pg.call().get("SOCKET_DIR") + "\"");
    }
    if (parameters.isRehearsal()) {
      settings.addAll(List.of("archive_mode=off", "max_logical_replication_workers=0"));
    }
    RECOVERY_TARGETS.forEach(target -> settings.add(target + "="));
    if (pg.dataVersion() == 15) {
      settings.add("promote_trigger_file=");
    }
    return settings;
  }

  /**
   * Returns when the server accepts connections or has been recovering for a while; false if it
   * ended.
   */
  private boolean launch(String restoreCommand, List<String> more) {
    Command command = new Command(pg.call(), "setsid", pg.postgres(), "-D", pg.parameters().data());
    Stream.concat(fixedSettings(restoreCommand).stream(), more.stream())
        .forEach(setting -> command.add("-c", setting));
    Path rank = Path.of("/proc/self/oom_score_adj");
    boolean hasUsualRank = Disk.firstLine(rank).equals("0");
    if (hasUsualRank) {
      command.with("PG_OOM_ADJUST_FILE", rank); // the postmaster's children return to 0
    }
    Process process =
        command.without("PGOPTIONS").without("LC_ALL").startInto(new ServerLog(pg).output());
    if (hasUsualRank) {
      // As Debian's unit has it. The kernel allows that only if the daemon could lower its own.
      Disk.tryWrite(Processes.path(process.pid(), "oom_score_adj"), "-900");
    }
    pg.set(Marker.PID, process.pid());
    long end = Time.millis() + RECOVERY_WAIT_MILLIS;
    while (process.isAlive()) {
      Postmaster postmaster = server.lockFile();
      if (postmaster.pid() == process.pid()
          && server.isRunning()
          && (postmaster.isReady()
              || postmaster.phase().equals("standby")
              || Time.millis() >= end)) {
        return true;
      }
      Time.sleep(5);
    }
    return false;
  }

  /** PostgreSQL takes a zombie or a reused pid for a running server. */
  private void removeStaleLocks() {
    Postmaster stale = server.lockFile();
    if (server.isRunning() || !Files.isDirectory(Processes.path(stale.pid(), ""))) {
      return;
    }
    Path socketLock = Path.of(stale.socket() + "/.s.PGSQL." + stale.port() + ".lock");
    if (Files.isReadable(socketLock)
        && Disk.firstLine(socketLock).equals(Long.toString(stale.pid()))) {
      Disk.delete(socketLock);
    }
    Disk.delete(pg.data("postmaster.pid"));
  }

  /**
   * As koi's standby, the server would replay past the point that somebody wants to restore, or
   * could be promoted without the WAL in the archive. A backup of koi's primary has standby.signal
   * too.
   */
  private void refusePendingRestore() {
    if (!Files.exists(pg.data("recovery.signal"))) {
      return;
    }
    configuration.writeMain(configuration.mainFile());
    for (String name :
        Stream.concat(RECOVERY_TARGETS.stream(), Stream.of("restore_command")).toList()) {
      if (!configuration.value(name).isEmpty()) {
        String goal =
            name.equals("restore_command")
                ? "from the WAL archive"
                : "to a point in time (" + name + ")";
        throw new Failure(
            pg.data()
                + " is being restored "
                + goal
                + ", and is left as it is."
                + " Finish the recovery by hand, with koinode stopped and without standby.signal;"
                + " or, if another node is master, remove recovery.signal to make it a standby.");
      }
    }
  }

  /**
   * koi leaves standby.signal in every data directory. Without it, the server may have run as a
   * primary by hand. This records what follows from that, before a start destroys the evidence.
   */
  public void noteForeignPrimary(ControlData control) {
    Optional<String> sync = configuration.writtenSync();
    if (pg.has(Marker.STANDBY_SIGNAL)
        || !pg.has(Marker.KOI_PROMOTED)
        || data.isUnfinishedBackup(control)
        || control.isStandby()
        || sync.isEmpty()) {
      return;
    }
    TimelineHistory.Origin origin = data.newestHistory().origin();
    PromotionPlanner.ForeignPrimary verdict =
        PromotionPlanner.foreignPrimary(origin, pg.call().node(), sync.get(), server.isManaged());
    switch (verdict) {
      case HARMLESS -> {}
      case UNPROTECTED -> pg.set(Marker.UNPROTECTED);
      case DIVERGED, INDEPENDENT -> {
        pg.set(Marker.KOI_DIVERGED, PromotionPlanner.divergedPosition(origin).text());
        if (verdict == PromotionPlanner.ForeignPrimary.INDEPENDENT) {
          pg.clear(Marker.KOI_PROMOTED);
        }
        Disk.sync(pg.file(Marker.KOI_DIVERGED), pg.data());
      }
    }
  }
}
