package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Postmaster;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Tries the new version with this node's settings and extensions, and with the real schema. */
public final class Rehearsal implements AutoCloseable {

  /** koi allows the whole check four minutes. */
  private static final long LIMIT_MILLIS = 200_000;

  /** The exit code of pgBackRest for its VersionNotSupportedError. */
  private static final int UNSUPPORTED_VERSION = 46;

  private final Instance old;
  private final Instance next;
  private final String superuser;
  private final PgUpgrade tool;
  private final Path folder;
  private final Path oldData;
  private final Path newData;
  private final long end = Time.millis() + LIMIT_MILLIS;

  public Rehearsal(Successor successor, String superuser) {
    this.superuser = superuser;
    old = successor.old();
    next = successor.next();
    folder = old.state("rehearsal");
    oldData = folder.resolve("old");
    newData = folder.resolve("new");
    removeFolder();
    Disk.makeFolder(folder);
    tool = new PgUpgrade(successor, superuser);
  }

  /** Fails unless the new version starts, and has these libraries and extensions. */
  public void tryNewVersion(Set<String> libraries, Set<String> extensions) {
    tool.initdb(next, newData, List.of());
    try (SideServer server = tool.start(next, newData)) {
      Command.Result result =
          tool.psql(next)
              .add("-v", "ON_ERROR_STOP=1", "-v", "libraries=" + String.join("\n", libraries))
              .add("-v", "extensions=" + String.join("\n", extensions))
              .input(Psql.script("upgrade-needs"))
              .run();
      String lack =
          !result.out().isEmpty()
              ? "the extension " + String.join(", ", Text.lines(result.out()))
              : result.ok() ? "" : "a library: " + Psql.cause(result);
      if (!lack.isEmpty()) {
        throw new Failure(
            ("%s lacks %s. Install its package for that version, or drop the extension in each"
                    + " database that has it.")
                .formatted(next.postgres(), lack));
      }
      server.stopCleanly();
    }
    if (old.parameters().hasStanza()) {
      tryArchiving();
    }
  }

  /** Has pgBackRest read the new version's control file and WAL, in a repository of its own. */
  private void tryArchiving() {
    if (new Backrest(old).configText().contains("pg-version-force")
        || old.call().has("PGBACKREST_PG_VERSION_FORCE")) {
      return; // the administrator has overruled pgBackRest's own check
    }
    Path wal = newData.resolve("pg_wal");
    String segment =
        Disk.names(wal).stream()
            .filter(name -> name.length() == 24)
            .min(String::compareTo)
            .orElseThrow();
    for (List<Object> words :
        List.<List<Object>>of(
            List.of("--no-online", "stanza-create"),
            List.of("archive-push", wal.resolve(segment)))) {
      Command command = new Command(old.call(), "pgbackrest", "--no-config", "--stanza=rehearsal");
      // The service's variables would lead it to the real repositories.
      old.call().environment().keySet().stream()
          .filter(name -> name.startsWith("PGBACKREST_"))
          .forEach(command::without);
      Command.Result result =
          command
              .add("--pg1-path=" + newData, "--repo1-path=" + folder.resolve("repository"))
              .add("--lock-path=" + folder.resolve("lock"), "--log-level-file=off")
              .add("--log-level-console=off", "--log-level-stderr=error")
              .addAll(words)
              .within(secondsLeft())
              .run();
      String cause = Messages.backrestCause(result.errors());
      if (result.code() == UNSUPPORTED_VERSION) {
        throw new Failure(
            "This node's pgBackRest cannot archive for %s, so install a newer one first: %s"
                .formatted(next.postgres(), cause));
      } else if (!result.ok()) {
        old.out().line("Cannot tell whether pgBackRest supports the new version: " + cause);
        return;
      }
    }
  }

  /**
   * Upgrades a database that has the running server's schema, after {@link #tryNewVersion}. Returns
   * the milliseconds that this took; empty if the check's time did not suffice.
   */
  public OptionalLong convertSchema() {
    Postmaster server = new Server(old).lockFile();
    Path dump = folder.resolve("schema.sql");
    Command.Result dumped =
        old.tool(
                "pg_dumpall",
                "--schema-only",
                "--no-role-passwords",
                "--lock-wait-timeout=20s",
                "--no-sync",
                "-w")
            .add(
                "-h",
                server.socket().isEmpty() ? "localhost" : server.socket(),
                "-p",
                server.port(),
                "-f",
                dump)
            .with("PGOPTIONS", Psql.writableOptions(old))
            .within(secondsLeft())
            .run();
    if (dumped.timedOut()) {
      return OptionalLong.empty();
    }
    dumped.orFail("Cannot read the schema.");
    tool.initdb(old, oldData, List.of());
    try (SideServer copy = tool.start(old, oldData)) {
      Command.Result loaded = tool.psql(old).add("-f", dump).within(secondsLeft()).run();
      if (loaded.timedOut()) {
        return OptionalLong.empty();
      }
      loaded.orFail("Cannot load the schema.");
      Text.lines(loaded.errors()).stream()
          .filter(line ->
              line.contains("ERROR:")
                  && !line.contains("role \"" + superuser + "\" already exists"))
          .findFirst()
          .ifPresent(line ->
              old.out()
                  .line(
                      "The rehearsal lacks a part of the schema: " + Text.afterLast(line, ":  ")));
      copy.stopCleanly();
    }
    long begun = Time.millis();
    return tool.run(oldData, newData, true, secondsLeft())
        ? OptionalLong.of(Time.millis() - begun)
        : OptionalLong.empty();
  }

  private int secondsLeft() {
    return (int) Math.max(1, (end - Time.millis()) / 1000);
  }

  /** The servers of pg_upgrade outlive it if it is killed. */
  private void removeFolder() {
    Staging.stopServerIn(old, oldData);
    Staging.stopServerIn(old, newData);
    Disk.deleteTree(folder);
  }

  @Override
  public void close() {
    removeFolder();
    tool.close();
  }
}
