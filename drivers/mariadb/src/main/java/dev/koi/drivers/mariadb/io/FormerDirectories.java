package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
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

/** The data that was set aside, as {@code .koi/old-TIME}. */
public record FormerDirectories(Instance db) {
  /** The folder of a restore that is not installed yet. */
  public static final String RESTORED = "restored";

  Path newName() {
    while (true) {
      Path name = db.state("old-" + FormerCopy.timeName(Instant.now()));
      if (!Files.exists(name)) {
        return name;
      }
      Time.sleep(200);
    }
  }

  private List<FormerCopy> all() {
    return Disk.list(db.state()).stream()
        .filter(path -> Disk.name(path).matches("old-\\d{8}T\\d{6}Z"))
        .map(path ->
            new FormerCopy(path.toString(), Files.exists(Marker.KOI_EXPIRES.in(path)), false))
        .toList();
  }

  public void report() {
    all().forEach(copy -> db.out().line(copy.statusLine()));
    all().stream()
        .filter(copy -> !copy.expires() && Disk.hasContent(lostWrites(copy)))
        .max(Comparator.comparing(FormerCopy::name))
        .ifPresent(copy -> db.out().finding(copy.lostWrites(Disk.read(lostWrites(copy)))));
    if (Files.exists(Marker.KOI_RESTORED.in(db.state(RESTORED)))) {
      db.out().line("KOI_SET_ASIDE " + db.state(RESTORED));
    }
  }

  private static Path lostWrites(FormerCopy copy) {
    return Marker.KOI_LOST_WRITES.in(Path.of(copy.name()));
  }

  /** Only an order does this. It fails if one is in use. */
  public void deleteAll() {
    List<String> refusals = deleteUnused(all());
    if (!refusals.isEmpty()) {
      throw new Failure(String.join("\n", refusals));
    }
  }

  public void applyLimit() {
    deleteUnused(FormerCopy.surplus(all(), db.call().number("KEEP_ASIDE", 1)))
        .forEach(db.out()::line);
  }

  private List<String> deleteUnused(List<FormerCopy> copies) {
    List<String> refusals = new ArrayList<>();
    for (FormerCopy copy : copies) {
      Path directory = Path.of(copy.name());
      Optional<String> use =
          db.has(Marker.INSTALLING)
              ? Optional.of("a copy is being put in place.")
              : Processes.userOf(directory);
      if (use.isPresent()) {
        refusals.add(directory + " is not deleted, because " + use.get());
      } else {
        db.out().line("Removing " + directory);
        Disk.deleteTree(directory);
      }
    }
    return refusals;
  }
}
