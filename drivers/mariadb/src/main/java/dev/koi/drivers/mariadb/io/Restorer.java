package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.plan.OptionFile;
import dev.koi.drivers.mariadb.plan.RestorePlan;
import dev.koi.drivers.mariadb.plan.RestorePlanner;
import dev.koi.drivers.mariadb.plan.Sql;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Builds a data directory from a backup and the archived binary logs. It only reads those. */
public record Restorer(Instance db, RestorePlan plan) {
  private static final long HEADROOM_MEGABYTES = 512;

  /** What was restored. Without a later transaction, the time is that of the backup. */
  public record Result(GtidState state, long newestCommit) {}

  /** On the master, the archive is first brought up to date. */
  public static Restorer planned(Instance db, boolean mayArchive) {
    if (mayArchive && new Server(db).isPrimary() && db.has(Marker.PROMOTION)) {
      try {
        new Archiver(db).run();
      } catch (Failure e) {
        db.out().line("The latest commits are not archived: " + e.text());
      }
    }
    Repository repository = new Repository(db);
    return new Restorer(
        db, RestorePlanner.plan(db.call(), repository.backups(), repository.terms()));
  }

  /** A full disk would stop the server that runs. */
  public void requireRoom(Path folder) {
    long free = DiskGauge.freeMegabytes(db.call(), folder);
    long needed = (plan.backup().bytes() >> 20) + HEADROOM_MEGABYTES;
    if (free < needed) {
      throw new Failure(
          "The copy needs %d MB in %s, and %d MB are free. `koi replica prune` deletes former data."
              .formatted(needed, folder, free));
    }
  }

  public String explanation() {
    return "It starts from the backup " + plan.backup().label() + ".";
  }

  /**
   * Fills an empty data directory.
   *
   * @param work a folder for the files of the server that applies the logs
   */
  public Result restore(Path data, Path work) {
    Consumer<String> progress = db.progress();
    Path backup = new Repository(db).backup(plan.backup().label());
    Command.Result copied =
        new Command(db.call(), "cp", "-R", "--", backup + "/.", data)
            .observed(
                pid -> progress.accept("copied " + (Processes.ioBytes(pid, "wchar") >> 20) + " MB"))
            .run();
    if (!copied.ok()) {
      ProgramLog log = new ProgramLog(Pattern.compile("cp: (.*)")).addAll(copied.errors());
      throw new Failure("Cannot copy the backup: " + db.failureLogs().keep("cp", log));
    }
    Disk.delete(data.resolve("koi_record"));
    List<String> lines = sideOptions(db, work);
    upgrade(lines, data, work);
    Logs logs = new Logs(data);
    Result result = new LogSelection(db, plan, data).writeRelayLog();
    logs.repairRelayLog();
    try (PrivateServer server = new PrivateServer(db, lines, data, work)) {
      String position = Sql.text(plan.backup().state().tips().text());
      server.use(session -> {
        session.run("SET GLOBAL gtid_slave_pos = " + position);
        // No table may be filtered out: with any filter, the applier skips ALTER SEQUENCE.
        new Replication(db, session)
            .applyRelayLog(data, "Restore to a moment before that, or from a later backup.");
        session.run("RESET SLAVE ALL");
      });
    }
    logs.deleteRelayLog();
    return result;
  }

  /** A backup of an older major version is upgraded first, since later logs may need that. */
  private void upgrade(List<String> lines, Path data, Path work) {
    DataUpgrade upgrade = new DataUpgrade(db, data);
    upgrade.admitServer(() -> {});
    if (upgrade.isDue()) {
      try (PrivateServer server = new PrivateServer(db, lines, data, work)) {
        upgrade.run(server.socket(), server.pid(), work);
      }
      upgrade.finish();
    }
  }

  /** For a server beside the service's own, whose memory and files it must leave alone. */
  public static List<String> sideOptions(Instance db, Path work) {
    Configuration configuration = new Configuration(db);
    List<String> lines = new ArrayList<>(configuration.serviceLines(configuration.options()));
    lines.addAll(OptionFile.standby(work.toString(), 1L << 29));
    lines.addAll(
        List.of(
            "skip_log_bin",
            "skip_symbolic_links", // so that DATA DIRECTORY is ignored
            "log_slave_updates=OFF",
            "general_log=OFF",
            "slow_query_log=OFF",
            "innodb_buffer_pool_size=256M",
            "innodb_flush_log_at_trx_commit=2",
            "slave_parallel_threads=0"));
    return lines;
  }
}
