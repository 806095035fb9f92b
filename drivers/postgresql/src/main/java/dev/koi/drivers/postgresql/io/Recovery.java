package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.FailureLogs;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.plan.RestorePlan;
import dev.koi.drivers.postgresql.plan.RestoreTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replays the archive in a restored backup. Its server takes no connection, starts no worker and
 * archives nothing.
 *
 * @param name of its log and configuration files in {@code DATA.koi}
 */
public record Recovery(
    Instance pg, Path directory, String name, RestoreSource source, RestorePlan plan) {
  private static final String SETTINGS =
      """
      external_pid_file= ssl=off hot_standby=off shared_buffers=128MB max_worker_processes=0
      max_logical_replication_workers=0 autovacuum=off wal_log_hints=on full_page_writes=on
      restart_after_crash=off synchronous_standby_names= archive_mode=on archive_command= archive_library=
      archive_cleanup_command= recovery_end_command= recovery_min_apply_delay=0
      recovery_target_action=promote recovery_target_inclusive=on
      """;
  private static final Pattern RESTORED = Pattern.compile("restored log file \"([0-9A-F]{24})\"");
  private static final Pattern COMMIT =
      Pattern.compile("last completed transaction was at log time (.*)");
  private static final Pattern FATAL = Pattern.compile("(?:FATAL|PANIC):  (.*)");

  private Path log() {
    return pg.state(name + ".log");
  }

  /**
   * The watcher is called several times a second, and may end the recovery by failing.
   *
   * @param besideService whether it must leave the folders of tablespaces to the service
   */
  public void run(boolean besideService, Runnable watcher) {
    ControlData control = new DataDirectory(pg).controlOf(directory);
    Disk.delete(Marker.STANDBY_SIGNAL.in(directory));
    Disk.write(directory.resolve("recovery.signal"), "");
    Disk.write(log(), "");
    long redo = Position.ofBackupLabel(Disk.read(directory.resolve("backup_label")), 0).lsn();
    try (WalFilter filter = new WalFilter(pg, directory, control.segments(), redo, besideService);
        SideServer server = new SideServer(pg, directory, log(), prepareSettings(filter))) {
      boolean ended = awaitEnd(server, filter, watcher) && server.stopCleanly();
      Optional<String> objection = filter.objection();
      if (objection.isPresent() && (!ended || plan.target() instanceof RestoreTarget.Latest)) {
        throw new Failure(objection.get());
      }
      if (!ended) {
        throw failure();
      }
    }
    String last =
        highest(RESTORED).orElseThrow(() -> failure("The recovery took no WAL from the archive."));
    if (plan.endedAtGap(last, control.segments())) {
      throw failure(
          "The archive has a gap after the segment %s. Give a time before %s."
              .formatted(last, lastCommit().orElse("that")));
    }
  }

  private boolean awaitEnd(SideServer server, WalFilter filter, Runnable watcher) {
    StallWatch progress = pg.stallWatch(); // restore_timeout decides about a stall
    AtomicLong rounds = new AtomicLong();
    return server.awaitReady(
        5,
        () -> {
          filter.answer();
          if (rounds.getAndIncrement() % 10 == 0) {
            watcher.run();
            highest(RESTORED).ifPresent(segment -> progress.advances("replaying " + segment));
          }
        });
  }

  /** The time of the last commit that it has replayed. */
  public Optional<String> lastCommit() {
    return highest(COMMIT);
  }

  private Path writeConfig() {
    Path file = pg.state(name + ".conf");
    new Configuration(pg).writeMain(file);
    return file;
  }

  /** The setting with which a server can hold the backup's prepared transactions. */
  public String preparedTransactions() {
    String prepared = "max_prepared_transactions";
    Command.Result configured = CopyFolder.probe(pg, directory, writeConfig(), prepared);
    return prepared
        + "="
        + Math.max(
            new DataDirectory(pg).controlOf(directory).limits().getOrDefault(prepared, 0L),
            configured.ok() ? Text.number(prepared, configured.out()) : 0);
  }

  private List<String> prepareSettings(WalFilter filter) {
    Path rules = pg.state(name + ".hba");
    Disk.write(rules, "local all all reject\n");
    List<String> settings = new ArrayList<>(Text.words(SETTINGS));
    settings.add("config_file=" + writeConfig());
    settings.add("hba_file=" + rules);
    settings.add("unix_socket_directories=@koi-restore-" + pg.call().require("KOI_RESTORE_ID"));
    settings.add(preparedTransactions());
    settings.add("restore_command=" + filter.restoreCommand(source.fetchCommand(directory)));
    settings.add("recovery_target_timeline=" + plan.history().timeline());
    Starter.RECOVERY_TARGETS.forEach(target -> settings.add(target + "="));
    settings.addAll(plan.target().settings());
    return settings;
  }

  private Stream<String> logged(Pattern pattern) {
    return Disk.tail(log(), 1000).stream()
        .map(pattern::matcher)
        .filter(Matcher::find)
        .map(found -> found.group(1));
  }

  private Optional<String> highest(Pattern pattern) {
    return logged(pattern).max(Comparator.naturalOrder());
  }

  private Failure failure() {
    if (logged(FATAL)
        .anyMatch(cause ->
            cause.contains("recovery ended before configured recovery target was reached"))) {
      return failure(plan.explainMiss(lastCommit(), source.isBeforeUpgrade()));
    }
    return new Failure("The recovery failed: " + source.failureLogs().keep(name, output()));
  }

  private Failure failure(String cause) {
    return new Failure(source.failureLogs().keep(name, output(), cause));
  }

  private ProgramLog output() {
    return FailureLogs.read(log(), 0, Messages.newLog());
  }
}
