package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.FailureLogs;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.plan.SettingsText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs pg_upgrade, and servers like its own: they have the service's settings, take no TCP
 * connection, archive nothing and wait for no standby.
 */
final class PgUpgrade implements AutoCloseable {

  private static final int MAX_CAUSE = 900;

  private final Successor successor;
  private final Instance old;
  private final String superuser;

  /** It has the sockets, whose path must be short, and only this user can enter it. */
  private final Path folder;

  PgUpgrade(Successor successor, String superuser) {
    this.successor = successor;
    this.old = successor.old();
    this.superuser = superuser;
    folder = Disk.makeUniqueFolder(Path.of("/tmp"), "koi-");
    // Versions 17.0 to 17.5 refuse any other value during an upgrade, also from a file.
    Disk.write(
        folder.resolve("settings"),
        new Configuration(old).mainText() + SettingsText.line("max_slot_wal_keep_size", -1) + "\n");
    Disk.write(folder.resolve("hba"), "local all all trust\n");
    Disk.write(folder.resolve("ident"), "");
  }

  /** They go on the command line, because postgresql.auto.conf would override a file. */
  List<String> settings(Path directory) {
    return List.of(
        "config_file=" + folder.resolve("settings"),
        "hba_file=" + folder.resolve("hba"),
        "ident_file=" + folder.resolve("ident"),
        "external_pid_file=" + folder.resolve("pid"),
        "unix_socket_directories=" + folder,
        "data_directory=" + directory,
        "wal_log_hints=on", // pg_rewind needs it after the conversion is undone
        "archive_mode=off",
        "max_worker_processes=0", // an extension's worker would write to the shared files
        "synchronous_standby_names=",
        "default_transaction_read_only=off",
        "statement_timeout=0",
        "ssl=off",
        "shared_buffers=64MB",
        "huge_pages=off",
        "logging_collector=off",
        "log_destination=stderr",
        "lc_messages=C");
  }

  /**
   * From version 16 on, pg_upgrade gives the new cluster the locale and encoding of the old one.
   */
  void initdb(Instance pg, Path directory, List<String> options) {
    ControlData control = new DataDirectory(old).control();
    Map<String, String> kind =
        Map.of("LOCALE", "C", "ENCODING", "UTF8", "CHECKSUMS", "" + control.checksums());
    Staging.initdb(pg.with(kind), directory)
        .add(
            "--no-sync",
            "--username=" + superuser,
            "--wal-segsize=" + (control.segments().size() >> 20))
        .addAll(options)
        .run()
        .orFail("Cannot create an empty database with " + pg.postgres());
    Disk.writeRaw(
        directory.resolve("postgresql.auto.conf"), Disk.readRaw(old.data("postgresql.auto.conf")));
  }

  SideServer start(Instance pg, Path directory) {
    Path log = folder.resolve("server.log");
    Disk.delete(log);
    List<String> settings = new ArrayList<>(settings(directory));
    settings.addAll(List.of("port=" + old.parameters().port(), "fsync=off", "autovacuum=off"));
    SideServer server = new SideServer(pg, directory, log, settings);
    if (!server.awaitReady(10, () -> {})) {
      ProgramLog output = FailureLogs.read(log, 0, Messages.newLog());
      String cause = old.failureLogs().keep("upgrade-server", output, startErrors(output.text()));
      throw new Failure(pg.postgres() + " does not start with the present settings: " + cause);
    }
    return server;
  }

  private static String startErrors(String log) {
    return cut(
        Text.lines(log).stream()
            .filter(line ->
                Text.containsAny(line, "FATAL:", "unrecognized", "invalid value", "syntax error"))
            .map(line -> Text.afterLast(line, ":  "))
            .collect(Collectors.joining("; ")));
  }

  /** psql for the server that {@link #start} has started. */
  Command psql(Instance pg) {
    return pg.tool(
            "psql",
            "-XqAtw",
            "-h",
            folder,
            "-p",
            old.parameters().port(),
            "-U",
            superuser,
            "-d",
            "postgres")
        .without("PGOPTIONS");
  }

  /** pg_upgrade refuses a standby's directory. A crash recovery keeps its timeline. */
  void makePrimary(Path directory) {
    Command single = new Command(old.call(), old.postgres(), "--single", "-D", directory);
    settings(directory).forEach(setting -> single.add("-c", setting));
    single.add("template1").run().orFail("Cannot shut " + directory + " down as a primary.");
  }

  /** It flushes nothing, and works in the folder above {@code to}. False if the time is over. */
  boolean run(Path from, Path to, boolean link, int seconds) {
    Command.Result result =
        successor
            .next()
            .tool("pg_upgrade", "--no-sync", "--username", superuser, "--socketdir", folder)
            .add(
                "--old-bindir",
                Disk.parent(old.postgres()),
                "--new-bindir",
                Disk.parent(successor.next().postgres()))
            .add("--old-datadir", from, "--new-datadir", to)
            .add("--old-options", options(from), "--new-options", options(to))
            .add("--jobs", Math.min(8, Runtime.getRuntime().availableProcessors()))
            .addAll(link ? List.of("--link") : List.of())
            .without("PGOPTIONS")
            .in(Disk.parent(to))
            .within(seconds)
            .run();
    if (!result.ok() && !result.timedOut()) {
      throw new Failure("pg_upgrade fails: " + cause(result, to.resolve("pg_upgrade_output.d")));
    }
    return result.ok();
  }

  private String options(Path directory) {
    return settings(directory).stream()
        .map(setting -> "-c " + setting)
        .collect(Collectors.joining(" "));
  }

  /** Its output names files that are deleted with the directory, so their content is kept. */
  private String cause(Command.Result result, Path output) {
    ProgramLog log = Messages.newLog().addAll(result.out()).addAll(result.errors());
    List<String> parts = new ArrayList<>();
    for (Path run : Disk.list(output)) {
      List<Path> files = new ArrayList<>();
      for (Path list : Disk.list(run)) {
        if (list.toString().endsWith(".txt")) {
          Text.lines(Disk.read(list)).stream().limit(6).forEach(parts::add);
          files.add(list);
        }
      }
      // One job's failure ends the parallel ones, and only the server's log has their order.
      Disk.list(run.resolve("log")).stream()
          .sorted(Comparator.comparing(file -> !file.endsWith("pg_upgrade_server.log")))
          .forEach(files::add);
      for (Path file : files) {
        log.add("==> " + Disk.name(file) + " <==");
        FailureLogs.read(file, 0, log);
      }
    }
    String said = result.out().replaceFirst("(?s)^.* ok\n", "") + " " + result.errors();
    parts.add(log.firstError().orElse(said.replaceAll("\\S*pg_upgrade_output\\S*", "(the log)")));
    String cause = cut(String.join(" ", parts).strip().replaceAll("\\s+", " "));
    return old.failureLogs().keep("pg_upgrade", log, cause);
  }

  private static String cut(String text) {
    return text.length() > MAX_CAUSE ? text.substring(0, MAX_CAUSE) + "..." : text;
  }

  @Override
  public void close() {
    Disk.deleteTree(folder);
  }
}
