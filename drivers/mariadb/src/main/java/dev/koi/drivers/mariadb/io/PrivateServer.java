package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.FailureLogs;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.mariadb.facts.ProgramErrors;
import dev.koi.drivers.mariadb.plan.OptionFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A server without a TCP port, for data that clients must not reach. */
public final class PrivateServer implements AutoCloseable {
  private static final String LOG_NAME = "private-server";

  private final Process process;
  private final Path socket;
  private final FailureLogs failureLogs;
  private final Supplier<ProgramLog> output;

  /**
   * Starts it.
   *
   * @param lines the beginning of its option file
   * @param folder takes its own files, and is short enough for a socket
   */
  public PrivateServer(Instance db, List<String> lines, Path data, Path folder) {
    DataUpgrade upgrade = new DataUpgrade(db, data);
    upgrade.admitServer(() -> {});
    socket = folder.resolve("private.sock");
    Path pidFile = folder.resolve("private.pid");
    Path init = folder.resolve("private.sql");
    Path file = folder.resolve("private.cnf");
    List<String> all = new ArrayList<>(lines);
    all.addAll(
        List.of(
            OptionFile.option("datadir", data.toString()),
            // A server that starts deletes the temporary tables that it finds there.
            OptionFile.option("tmpdir", data.toString()),
            OptionFile.option("socket", socket.toString()),
            OptionFile.option("pid_file", pidFile.toString()),
            OptionFile.option("init_file", init.toString()),
            "skip_networking=ON",
            "extra_port=0",
            "skip_slave_start=ON",
            "read_only=ON",
            "event_scheduler=OFF",
            "init_rpl_role=MASTER",
            "rpl_semi_sync_master_enabled=OFF",
            "rpl_semi_sync_slave_enabled=OFF",
            "innodb_buffer_pool_load_at_startup=OFF",
            "innodb_buffer_pool_dump_at_shutdown=OFF"));
    Disk.write(file, Text.ofLines(all));
    Disk.write(init, Text.ofLines(Starter.ownLogin()));
    Disk.delete(pidFile);
    Starter starter = new Starter(db);
    Path log = folder.resolve("server.log");
    List<String> arguments = new ArrayList<>(List.of("--skip-log-error"));
    if (upgrade.isDue()) {
      arguments.addAll(DataUpgrade.SERVER_OPTIONS);
    }
    long earlierBytes = log.toFile().length();
    failureLogs = db.failureLogs();
    output = () -> FailureLogs.read(log, earlierBytes, ProgramErrors.newServerLog());
    process = starter.spawn(file, data, arguments, log);
    starter.await(
        process.pid(),
        () -> Disk.hasContent(pidFile),
        () -> failureLogs.keep(LOG_NAME, output.get()));
  }

  /** Works in a session, and keeps the server's log if that fails. */
  public void use(Consumer<Connection> work) {
    try (Connection session = connect()) {
      work.accept(session);
    } catch (Failure e) {
      throw new Failure(failureLogs.keep(LOG_NAME, output.get(), e.text()), e);
    }
  }

  /** Deletes the data of such a server. An interrupted action may have left it running. */
  public static void remove(Path data) {
    for (long pid : Processes.all()) {
      while (Server.isServerIn(pid, data)) {
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        Time.sleep(10);
      }
    }
    Disk.deleteTree(data);
  }

  public Path socket() {
    return socket;
  }

  long pid() {
    return process.pid();
  }

  public Connection connect() {
    return Connection.local(socket, 600);
  }

  @Override
  public void close() {
    process.destroy();
    Command.exitCode(process);
  }
}
