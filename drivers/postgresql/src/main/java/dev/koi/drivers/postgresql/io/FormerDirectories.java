package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.FormerCopy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The data directories that were set aside, as {@code DATA.old-TIME}. */
public record FormerDirectories(Instance pg) {

  Path newName() {
    while (true) {
      Path name = Path.of(pg.data() + ".old-" + FormerCopy.timeName(Instant.now()));
      if (!Files.exists(name)) {
        return name;
      }
      Time.sleep(200);
    }
  }

  static String suffix(Path directory) {
    return Text.afterLast(directory.toString(), ".");
  }

  private List<FormerCopy> all() {
    return Disk.list(Disk.parent(pg.data())).stream()
        .filter(path -> path.toString().startsWith(pg.data() + ".old-") && Files.isDirectory(path))
        .map(path ->
            new FormerCopy(
                path.toString(),
                Files.exists(Marker.KOI_EXPIRES.in(path)),
                Files.exists(Marker.KOI_UNUSED.in(path))))
        .toList();
  }

  /** One that somebody has renamed is theirs. */
  private List<FormerCopy> named() {
    return all().stream()
        .filter(copy -> Text.after(copy.name(), pg.data() + ".old-").matches("\\d{8}T\\d{6}Z"))
        .toList();
  }

  /**
   * A server that is started in a former directory must not write into a live tablespace. After an
   * interrupted clone, the directory that links there is not the one that was set aside last.
   */
  void redirectTablespace(Path live, Path former) {
    all().stream()
        .flatMap(copy -> Disk.list(Path.of(copy.name(), "pg_tblspc")).stream())
        .filter(link -> Disk.isSame(link, live))
        .forEach(link -> Disk.link(link, former));
  }

  /**
   * Gives them the names of the instance that replaces this one, so that it lists and prunes them.
   */
  void handOverTo(Instance next) {
    for (FormerCopy copy : named()) {
      Path name = Path.of(next.data() + "." + suffix(Path.of(copy.name())));
      if (!Files.exists(name)) {
        Disk.rename(Path.of(copy.name()), name);
      }
    }
  }

  /** Lists those with user data for {@code koi replica list}. */
  public void report() {
    for (FormerCopy copy : all()) {
      if (mayHoldUserData(Path.of(copy.name()))) {
        // The data from before an upgrade has no writes of its own, and yet never expires.
        boolean upgraded = Files.exists(Marker.KOI_UPGRADED.in(Path.of(copy.name())));
        pg.out().line(upgraded ? "KOI_SET_ASIDE " + copy.name() : copy.statusLine());
      }
    }
    all().stream()
        .filter(copy -> !copy.expires() && Disk.hasContent(lostWrites(copy)))
        .max(Comparator.comparing(FormerCopy::name))
        .ifPresent(copy -> pg.out().finding(copy.lostWrites(Disk.read(lostWrites(copy)))));
    Path restored = Staging.restored(pg).path();
    // An earlier release took no lock, so its unfinished copy may still be in use, and is only
    // listed.
    if (Files.exists(restored)
        && (Files.exists(Marker.KOI_RESTORED.in(restored))
            || !Files.exists(Staging.restored(pg).lock()))) {
      pg.out().line("KOI_SET_ASIDE " + restored);
    }
  }

  /** Removes the partial copy of a restore that was cancelled or killed. */
  public void removeUnfinishedRestore() {
    Staging staging = Staging.restored(pg);
    if (Files.exists(staging.path()) && Files.exists(staging.lock())) {
      Locks.tryWith(
          staging.lock(),
          () -> {
            if (Files.exists(staging.path())
                && !Files.exists(Marker.KOI_RESTORED.in(staging.path()))) {
              staging.remove();
              pg.out().repaired("removed the copy of an unfinished restore from " + staging.path());
            }
          });
    }
  }

  private static boolean mayHoldUserData(Path directory) {
    try {
      return DataDirectory.hasUserData(directory);
    } catch (Failure _) {
      return true; // an unreadable copy must not make the service fail
    }
  }

  private static Path lostWrites(FormerCopy copy) {
    return Marker.KOI_LOST_WRITES.in(Path.of(copy.name()));
  }

  /** Only an order does this. It fails if one is in use. */
  public void deleteAll() {
    List<String> refusals = deleteUnused(named());
    if (!refusals.isEmpty()) {
      throw new Failure(String.join("\n", refusals));
    }
  }

  /** Keeps so many of those that expire, and all others. */
  public void limitTo(long keep) {
    deleteUnused(surplus(keep)).forEach(pg.out()::line);
  }

  /** Names those that {@link #limitTo} would delete. */
  public void announceLimit(long keep) {
    for (FormerCopy copy : surplus(keep)) {
      pg.out()
          .line(
              "keep_aside %d deletes %s when this node next follows a master"
                  .formatted(keep, copy.name()));
    }
  }

  /** A database that was never a part of the cluster may have roles that no other one has. */
  private List<FormerCopy> surplus(long keep) {
    return FormerCopy.surplus(
        named().stream()
            .filter(copy ->
                Files.exists(Marker.KOI_PROMOTED.in(Path.of(copy.name())))
                    || !Files.exists(Marker.KOI_INDEPENDENT.in(Path.of(copy.name()))))
            .toList(),
        keep);
  }

  private List<String> deleteUnused(List<FormerCopy> copies) {
    List<String> refusals = new ArrayList<>();
    for (FormerCopy copy : copies) {
      Path directory = Path.of(copy.name());
      Optional<String> use = userOf(directory);
      if (use.isPresent()) {
        refusals.add(directory + " is not deleted, because " + use.get());
      } else {
        pg.out().line("Removing " + directory);
        delete(directory, linkedBesides(directory));
      }
    }
    return refusals;
  }

  private Optional<String> userOf(Path directory) {
    if (Processes.worksIn(Server.lockFileIn(directory).pid(), directory)) {
      return Optional.of(
          "a server runs in it. Stop it: runuser -u %s -- %s stop -D %s"
              .formatted(
                  Processes.user(),
                  pg.postgres().resolveSibling("pg_ctl"),
                  Text.shellWord(directory)));
    }
    return Processes.userOf(directory);
  }

  /** A copy that was made with {@code cp -a} shares these folders with its original. */
  private List<Path> linkedBesides(Path directory) {
    return Stream.concat(Stream.of(pg.data()), all().stream().map(copy -> Path.of(copy.name())))
        .filter(other -> !other.equals(directory) && Files.isReadable(other))
        .flatMap(FormerDirectories::linkedFolders)
        .toList();
  }

  private static Stream<Path> linkedFolders(Path directory) {
    return Stream.concat(
            Stream.of(directory.resolve("pg_wal")),
            Disk.list(directory.resolve("pg_tblspc")).stream())
        .flatMap(link -> Disk.linkTarget(link).stream());
  }

  /**
   * Deletes a data directory, with the folders that koi has made for its WAL and its tablespaces.
   */
  static void delete(Path directory) {
    delete(directory, List.of());
  }

  private static void delete(Path directory, List<Path> spared) {
    List<String> own = List.of("koi-new", "koi-restored", suffix(directory));
    linkedFolders(directory)
        .filter(folder -> spared.stream().noneMatch(other -> Disk.isSame(other, folder)))
        .filter(
            folder -> Disk.name(folder).startsWith("koi-wal-") || own.contains(Disk.name(folder)))
        .forEach(Disk::deleteTree);
    Disk.deleteTree(directory);
  }
}
