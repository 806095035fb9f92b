package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.mariadb.facts.DataVersion;
import dev.koi.drivers.mariadb.facts.ProgramErrors;
import dev.koi.drivers.mariadb.facts.Version;
import dev.koi.drivers.mariadb.plan.VersionRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Brings a data directory to the major version of the server that opens it. SAFETY Q11. */
public record DataUpgrade(Instance db, Path data) {
  public static final String TOOL = "mariadb-upgrade";

  /** Clients must not see old system tables, and a limit must not end the rebuild of a table. */
  static final List<String> SERVER_OPTIONS = List.of("--skip-networking", "--max-statement-time=0");

  /** Empty without a database. */
  public Optional<DataVersion> version() {
    Path definition = data.resolve("mysql/db.frm");
    return DataVersion.of(
        stored(),
        Files.exists(definition) ? Version.ofDefinition(Disk.bytes(definition)) : Optional.empty());
  }

  /** Whether all masters of this data so far have had 32-bit timestamps. */
  public boolean hasShortTimestamps() {
    return Files.exists(Marker.KOI_SHORT_TIMESTAMPS.in(data))
        || version().filter(one -> !one.version().hasLongTimestamps()).isPresent();
  }

  /**
   * Comes before each start of a server. It fails if the installed one is older than the data.
   *
   * @param beforeUpgrade may fail while the older server can still open the data
   */
  void admitServer(Runnable beforeUpgrade) {
    Optional<DataVersion> found = version();
    if (found.isEmpty()) {
      return;
    }
    Version program = new Programs(db).server();
    VersionRules.Opening opening = VersionRules.opening(found.get(), program);
    if (opening == VersionRules.Opening.REFUSE) {
      throw new Failure(refusal(found.get().version(), program));
    }
    if (opening == VersionRules.Opening.UPGRADE) {
      new Programs(db).requireTool(TOOL, program);
      beforeUpgrade.run();
      if (hasShortTimestamps()) {
        Instance.store(Marker.KOI_SHORT_TIMESTAMPS.in(data), "");
      }
      store(new DataVersion(program, false));
    }
  }

  private String refusal(Version found, Version program) {
    String text =
        "MariaDB %s cannot use data of version %s. Install %s".formatted(program, found, found);
    return data.equals(db.data())
        ? text
            + ", or run `%s` to copy a master of version %s."
                .formatted(new DataDirectory(db).reinitCommand(), program)
        : text + ", or choose an earlier backup.";
  }

  /** Whether the server that was admitted last has yet to upgrade the tables. */
  public boolean isDue() {
    return DataVersion.of(stored(), Optional.empty()).filter(one -> !one.isUpgraded()).isPresent();
  }

  /**
   * Upgrades the tables through that server. Nothing goes into its binary log.
   *
   * @param folder takes the tool's output and temporary files
   */
  void run(Path socket, long serverPid, Path folder) {
    Version version = version().orElseThrow().version();
    new Programs(db).requireTool(TOOL, version);
    Path log = folder.resolve("upgrade.log");
    Disk.write(log, "");
    String work = "upgrading the tables to MariaDB " + version;
    db.out().progress(work);
    Consumer<String> progress = db.progress();
    boolean succeeded =
        db.tool(
                TOOL,
                "--no-defaults",
                "--force",
                "--skip-version-check",
                "--skip-write-binlog",
                "--skip-ssl",
                "--socket=" + socket,
                "--user=" + Processes.user(),
                "--tmpdir=" + folder)
            .observed(
                _ -> progress.accept(work + ": " + Processes.cpuMillis(serverPid) / 1000 + " s"))
            .runInto(log);
    String text = Disk.read(log);
    ProgramLog output = ProgramErrors.newToolLog().addAll(text);
    Optional<String> cause =
        succeeded ? VersionRules.failedRebuild(Text.lines(text)) : Optional.of(output.cause());
    if (cause.isPresent()) {
      throw new Failure(TOOL + " failed: " + db.failureLogs().keep(TOOL, output, cause.get()));
    }
  }

  /** The server has upgraded the tables, and has ended. */
  void finish() {
    store(new DataVersion(version().orElseThrow().version(), true));
  }

  private String stored() {
    return Disk.firstLine(Marker.KOI_VERSION.in(data));
  }

  private void store(DataVersion version) {
    Instance.store(Marker.KOI_VERSION.in(data), version.text() + "\n");
  }
}
