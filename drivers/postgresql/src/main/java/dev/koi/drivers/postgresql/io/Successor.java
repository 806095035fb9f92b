package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.plan.UpgradeRules;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The PostgreSQL of another major version that is to replace this node's.
 *
 * @param next the instance as the scripts will see it under the new revision
 */
public record Successor(Instance old, Instance next, long from, long to) {

  /** Fails with what is missing or in the way. */
  public static Successor find(Instance pg, long from, long to) {
    String data = pg.parameters().data();
    String newData =
        UpgradeRules.data(data, from, to, path -> canShareFiles(Path.of(path), pg.data()));
    Successor found =
        new Successor(
            pg,
            pg.with(
                Map.of(
                    "POSTGRES", program(pg, from, to),
                    "PGDATA", newData,
                    "CONFIG_DIR",
                        UpgradeRules.config(pg.parameters().config(), data, newData, from, to))),
            from,
            to);
    found.requirePrograms();
    found.requireFreePlaces();
    return found;
  }

  private static String program(Instance pg, long from, long to) {
    List<String> places =
        pg.call().has("KOI_UPGRADE_PROGRAM")
            ? List.of(pg.call().get("KOI_UPGRADE_PROGRAM"))
            : UpgradeRules.programs(pg.postgres().toString(), from, to);
    String program =
        places.stream()
            .filter(path -> Files.isExecutable(Path.of(path)))
            .findFirst()
            .orElseThrow(() ->
                new Failure(
                    ("PostgreSQL %d is not installed: there is no %s. Install %s, or give"
                            + " --program. Version %d must stay: do not switch a dnf module,"
                            + " and answer no if apt offers to upgrade the cluster.")
                        .formatted(
                            to, String.join(" or ", places), UpgradeRules.packages(to), from)));
    return Files.isSymbolicLink(Path.of(program))
        ? Disk.real(Path.of(program)).toString()
        : program;
  }

  private static boolean canShareFiles(Path folder, Path data) {
    Path above = existingAbove(folder);
    return Files.isWritable(above) && Disk.device(above).equals(Disk.device(existingAbove(data)));
  }

  private static Path existingAbove(Path path) {
    Path above = Disk.parent(path);
    return Files.exists(above) ? above : existingAbove(above);
  }

  private void requirePrograms() {
    long version = next.programVersion();
    if (version != to) {
      throw new Failure("%s is version %d, not %d.".formatted(next.postgres(), version, to));
    }
    for (String tool :
        List.of(
            "pg_upgrade",
            "pg_ctl",
            "pg_dump",
            "pg_dumpall",
            "pg_restore",
            "pg_resetwal",
            "vacuumdb")) {
      if (!Files.isExecutable(next.postgres().resolveSibling(tool))) {
        throw new Failure(
            next.postgres().resolveSibling(tool)
                + " is missing. Install PostgreSQL's server and client packages.");
      }
    }
    for (Path path : List.of(old.data(), old.postgres(), next.postgres())) {
      if (!UpgradeRules.isPlainPath(path.toString())) {
        throw new Failure(
            "pg_upgrade cannot use " + path + ", because of a space or a special character.");
      }
    }
  }

  private void requireFreePlaces() {
    Path config = movesConfig() ? next.config("") : debianConfig();
    boolean isOwn = config.toString().equals(next.read(Marker.COPIED_CONFIG));
    boolean taken = !isOwn && !config.equals(old.config("")) && !Disk.isEmpty(config);
    if (taken || !Disk.isEmpty(next.data())) {
      throw new Failure(
          "%s is in the way. %s"
              .formatted(
                  taken ? config : next.data(),
                  taken && config.startsWith("/etc/postgresql/" + to)
                      ? ("If it is the unused cluster that the package has created,"
                              + " run `pg_dropcluster --stop %d %s`.")
                          .formatted(to, Disk.name(config))
                      : "Move it away."));
    }
    if (movesConfig() && !Files.isWritable(existingAbove(config))) {
      throw new Failure("%s cannot create %s.".formatted(Processes.user(), config));
    }
  }

  private Path debianConfig() {
    return Path.of(UpgradeRules.debianConfig(next.parameters().data()));
  }

  /** Whether the new version gets a folder of its own for the files that are not in its data. */
  private boolean movesConfig() {
    return !next.config("").equals(next.data()) && !next.config("").equals(old.config(""));
  }

  /** The parameters of the new revision. An empty one is removed. */
  public List<String> parameters() {
    Path config = next.config("");
    boolean isDefault = config.equals(next.data()) || config.equals(debianConfig());
    return List.of(
        "postgres=" + next.postgres(),
        "data=" + next.data(),
        "config=" + (isDefault ? "" : config));
  }

  /** Writes what this node needs under the new revision, also if it gets that much later. */
  public void prepare() {
    Disk.makeFolder(next.state());
    Conversion.staging(next).remove();
    // What an earlier attempt has left. It has no data, or the new data directory would be in the
    // way.
    Disk.list(next.state()).stream()
        .filter(path -> !path.equals(next.file(Marker.COPIED_CONFIG)))
        .forEach(Disk::deleteTree);
    next.set(Marker.UPGRADING);
    next.set(Marker.PREDECESSOR, old.data());
    Disk.sync(
        next.file(Marker.PREDECESSOR),
        next.state(),
        Disk.parent(next.state()),
        Disk.parent(Disk.parent(next.state())));
    if (movesConfig()) {
      Path config = next.config("");
      next.set(Marker.COPIED_CONFIG, config);
      Disk.sync(next.file(Marker.COPIED_CONFIG), next.state());
      Disk.deleteTree(config);
      // Debian's tools read these folders as any user.
      String script =
          "umask 022; mkdir -p \"${2%/*}\" && cp -R --preserve=mode,timestamps \"$1/.\" \"$2\"";
      new Command(old.call(), "/bin/sh", "-c", script, "sh", old.config(""), config)
          .run()
          .orFail("Cannot copy the configuration to " + config);
      Disk.delete(new Configuration(next).dropIn());
      rewritePaths(config);
      flush(config);
      Disk.sync(Disk.parent(config), Disk.parent(Disk.parent(config)));
      new Configuration(old).disableAutostart(); // koi's block of its unit ends with the revision
    }
  }

  /** Gives a new data directory the administrator's files from the old one. */
  void carryFilesTo(Path directory) {
    for (String name : List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf")) {
      Disk.delete(directory.resolve(name));
    }
    List<Path> own =
        Disk.list(old.data()).stream()
            .filter(path -> UpgradeRules.isCarriedOver(Disk.name(path)))
            .toList();
    if (!own.isEmpty()) {
      new Command(old.call(), "cp", "-a")
          .addAll(own)
          .add(directory)
          .run()
          .orFail("Cannot copy the configuration");
    }
    rewritePaths(directory);
  }

  private void rewritePaths(Path folder) {
    Map<String, String> paths =
        new HashMap<>(Map.of(old.parameters().data(), next.parameters().data()));
    paths.put(old.parameters().config(), next.parameters().config());
    for (Path entry : Disk.list(folder)) {
      if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
          && UpgradeRules.isCarriedOver(Disk.name(entry))) {
        rewritePaths(entry);
      } else if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)
          && entry.toString().endsWith(".conf")) {
        Disk.writeRaw(entry, UpgradeRules.rewritten(Disk.readRaw(entry), paths, from, to));
      }
    }
  }

  private static void flush(Path path) {
    if (!Files.isSymbolicLink(path)) {
      Disk.list(path).forEach(Successor::flush);
      Disk.sync(path);
    }
  }
}
