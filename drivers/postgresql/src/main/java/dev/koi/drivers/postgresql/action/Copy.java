package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Postmaster;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.CopyCheck;
import dev.koi.drivers.postgresql.io.CopyFolder;
import dev.koi.drivers.postgresql.io.Installation;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Recovery;
import dev.koi.drivers.postgresql.io.RestoreSource;
import dev.koi.drivers.postgresql.plan.CopyRules;
import dev.koi.drivers.postgresql.plan.RestorePlan;
import dev.koi.drivers.postgresql.plan.SettingsText;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores a copy that runs beside the service's server, and removes it. It only reads the
 * repository, and writes nothing to the service's database.
 */
public final class Copy {
  private final Instance pg;
  private final CopyFolder copy;

  public Copy(Instance service) {
    // A restore empties pgBackRest's spool, and takes a lock that a clone of this node needs.
    Invocation call = service.call();
    Map<String, String> variables = new TreeMap<>(call.environment());
    variables.put("PGBACKREST_SPOOL_PATH", service.state("copy/spool").toString());
    variables.put("PGBACKREST_LOCK_PATH", service.state("copy/lock").toString());
    pg = new Instance(new Invocation(call.action(), call.folder(), variables), service.out());
    copy = new CopyFolder(pg);
  }

  public void run() {
    String step = pg.call().require("KOI_COPY");
    Runnable work =
        switch (step) {
          case "check" -> () -> create(null);
          case "create" -> () -> create(this::announce);
          case "remove" -> this::remove;
          case "verify" -> this::verify;
          case "discard" -> this::discard;
          default -> throw Failure.unparsable("the variable KOI_COPY", step);
        };
    Disk.makeFolder(pg.state());
    if (!Locks.tryWith(pg.state("copy.lock"), work)) {
      throw new Failure("Another command is working on the copy. Wait for it, or interrupt it.");
    }
  }

  private void remove() {
    if (copy.exists()) {
      Path folder = copy.path();
      copy.remove();
      pg.out().line("Removed the copy in " + folder + ".");
    } else {
      pg.out().line("This machine has no copy.");
    }
  }

  /** A drill's copy is never complete, so the next call removes what it may leave. */
  private void verify() {
    create((server, lastCommit) -> {
      new CopyCheck(pg, server).run();
      lastCommit.ifPresent(
          at -> pg.out().line("KOI_NEWEST_COMMIT " + at.replaceFirst("\\.\\d+", "")));
      copy.remove();
    });
  }

  private void discard() {
    if (!copy.isComplete()) {
      copy.remove();
    }
  }

  /** With null, it only checks. Otherwise that gets the running server, and its last commit. */
  private void create(@Nullable BiConsumer<Postmaster, Optional<String>> started) {
    if (copy.isComplete()) {
      throw new Failure(
          "There is a copy in %s already. Remove it first, with --remove.".formatted(copy.path()));
    }
    if (started != null) {
      copy.remove(); // what an interrupted call has left
    }
    Path parent = parent();
    String sockets = copy.sockets();
    long port = port(sockets);
    RestoreSource source = new RestoreSource(pg);
    boolean drills = pg.call().get("KOI_COPY").equals("verify");
    RestorePlan plan = drills ? source.planForService() : source.plan();
    Path program = new Installation(pg).programFor(source.version());
    source.tablespaces(plan.backup());
    requireRoom(parent, plan.backup());
    pg.out().line(source.explain(plan));
    if (!program.equals(pg.postgres())) {
      pg.out().line("It is of PostgreSQL %d, and runs %s.".formatted(source.version(), program));
    }
    if (started == null) {
      return;
    }
    try {
      restore(source, plan, program, parent, sockets, port, started);
    } catch (RuntimeException e) {
      copy.remove();
      throw e;
    }
  }

  private Path parent() {
    if (!pg.call().has("KOI_COPY_FOLDER")) {
      return pg.state();
    }
    Path folder = Path.of(pg.call().get("KOI_COPY_FOLDER"));
    if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
      throw new Failure(
          "--folder: %s is no folder that %s can write.".formatted(folder, Processes.user()));
    }
    if (Files.exists(pg.data()) && Disk.real(folder).startsWith(Disk.real(pg.data()))) {
      throw new Failure("--folder: " + folder + " is inside the service's data directory.");
    }
    return folder;
  }

  private long port(String sockets) {
    Path folder = Path.of(Text.before(sockets, ",").strip().replace("\"", ""));
    return CopyRules.port(
        pg.call().number("KOI_COPY_PORT", 0),
        Text.number("the port", pg.parameters().port()),
        port -> Files.exists(folder.resolve(".s.PGSQL." + port)));
  }

  private void requireRoom(Path parent, BackupSet backup) {
    long free = DiskGauge.freeMegabytes(pg.call(), parent);
    long needed = (backup.bytes() >> 20) + CopyRules.HEADROOM_MEGABYTES;
    if (!CopyRules.fits(needed, free, parent.toFile().getTotalSpace())) {
      throw new Failure(
          "The copy needs %d MB, and %s has %d MB free and must not get nearly full."
                  .formatted(needed, parent, free)
              + " Choose another disk with --folder, or another machine.");
    }
  }

  private void restore(
      RestoreSource source,
      RestorePlan wanted,
      Path program,
      Path parent,
      String sockets,
      long port,
      BiConsumer<Postmaster, Optional<String>> started) {
    copy.create(parent);
    RestorePlan plan =
        source.restoreFiles(
            wanted,
            copy.data(),
            backup -> {
              Disk.list(copy.path()).forEach(Disk::deleteTree);
              requireRoom(parent, backup);
            },
            (oid, _) -> copy.path().resolve("tablespace-" + oid));
    Instance runner = program.equals(pg.postgres()) ? pg : copy.withOtherVersion(program);
    Recovery recovery = new Recovery(runner, copy.data(), "copy", source, plan);
    String prepared = recovery.preparedTransactions();
    boolean isNode =
        Files.exists(new Configuration(pg).mainFile()); // koi has started a server here
    try {
      recovery.run(isNode, () -> keepRoom(parent.toFile()));
    } finally {
      if (!isNode) {
        copy.collectTablespaces(source.version());
      }
    }
    List<String> settings =
        new ArrayList<>(CopyRules.settings(copy.path().toString(), port, sockets));
    settings.add(prepared);
    started.accept(copy.start(runner, settings), recovery.lastCommit());
  }

  private void announce(Postmaster server, Optional<String> lastCommit) {
    copy.markComplete();
    long port = Text.number("the copy's port", server.port());
    pg.out()
        .line(
            "The copy runs in %s.%s"
                .formatted(
                    copy.path(),
                    lastCommit.map(at -> " Its last commit is of " + at + ".").orElse("")));
    pg.out()
        .line(
            "KOI_CONNECT host=%s port=%d user=%s"
                .formatted(
                    word(server.socket(), SettingsText.quote(server.socket())),
                    port,
                    Processes.user()));
    pg.out()
        .line(
            "Connect with: runuser -u %s -- psql -h %s -p %d"
                .formatted(
                    Processes.user(),
                    word(server.socket(), Text.shellWord(server.socket())),
                    port));
  }

  private static String word(String text, String quoted) {
    return text.matches("[\\w/.@-]+") ? text : quoted;
  }

  /** The WAL may add more than was expected, and production may write to the same disk. */
  private static void keepRoom(File disk) {
    if (!CopyRules.fits(
        CopyRules.MARGIN_MEGABYTES, disk.getUsableSpace() >> 20, disk.getTotalSpace())) {
      throw new Failure(
          "The copy is given up, because the disk of " + disk + " would get nearly full.");
    }
  }
}
