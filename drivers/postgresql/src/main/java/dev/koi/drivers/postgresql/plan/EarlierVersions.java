package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.RepositoryFacts.Stanza;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides about the backups from before a major upgrade. To pgBackRest they are of another
 * database, with an archive and timelines of its own.
 */
public final class EarlierVersions {
  private EarlierVersions() {}

  private record Candidate(Stanza database, BackupSet backup) {}

  /**
   * The earlier database that is meant, in each repository; none if it is the current one. Only a
   * time or a label can mean one, since positions and names may occur in both.
   *
   * @param label empty if the user has chosen no backup
   */
  public static List<Stanza> sources(List<Stanza> stanzas, RestoreTarget target, String label) {
    List<Stanza> earlier = stanzas.stream().flatMap(each -> each.earlier().stream()).toList();
    List<Stanza> all = Stream.concat(earlier.stream(), stanzas.stream()).toList();
    List<Candidate> candidates =
        all.stream()
            .flatMap(each -> each.backups().stream().map(backup -> new Candidate(each, backup)))
            .filter(each -> label.isEmpty() || each.backup.label().equals(label))
            .sorted(Comparator.comparingLong(each -> each.backup.time()))
            .toList();
    if (candidates.isEmpty()) {
      return List.of();
    }
    Candidate chosen =
        candidates.reversed().stream()
            .filter(each -> each.backup.time() < target.seconds())
            .findFirst()
            .orElse(candidates.getFirst());
    if (!earlier.contains(chosen.database)) {
      return List.of();
    }
    if (label.isEmpty() && !(target instanceof RestoreTarget.At)) {
      throw new Failure(
          ("There is no backup since the upgrade. `koi replica backup` takes one. For the data of"
                  + " PostgreSQL %d, run `koi replica copy` with --backup %s.")
              .formatted(chosen.database.version(), chosen.backup.label()));
    }
    return all.stream().filter(each -> each.systemId().equals(chosen.database.systemId())).toList();
  }

  /** An earlier database's archive is complete, so no recovery need find out where it ends. */
  public static void requireWithinArchive(
      RestorePlan plan, ArchiveTimelines archive, long version) {
    long end =
        archive.arrivals().stream().mapToLong(ArchiveTimelines.Arrival::time).max().orElse(0);
    if (plan.target() instanceof RestoreTarget.At(String text, long seconds) && seconds > end + 1) {
      throw new Failure(
          ("The backup %s of PostgreSQL %d does not lead to %s: its archive ends at %s.\n"
                  + "`koi replica copy --to latest --backup %1$s` restores all of it."
                  + " `koi replica backups` shows when the next period begins.")
              .formatted(plan.backup().label(), version, text, Instant.ofEpochSecond(end)));
    }
  }

  /**
   * The full backup that an upgrade adds counts for the retention, and could at once expire all
   * that leads back. So nothing expires before the next full one.
   */
  public static boolean postponesExpiry(Stanza stanza, boolean full) {
    long fullBackups = stanza.backups().stream().filter(BackupSet::full).count() + (full ? 1 : 0);
    return !stanza.earlier().isEmpty() && fullBackups < 2;
  }
}
