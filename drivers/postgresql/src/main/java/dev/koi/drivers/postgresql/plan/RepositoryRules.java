package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.RepositoryFacts.Stanza;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.RepositoryNote.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Decides which of several repositories are prepared, written, read and reported. */
public final class RepositoryRules {
  private static final List<State> WORST_FIRST =
      List.of(
          State.FOREIGN,
          State.OLDER,
          State.FAILING,
          State.LOST,
          State.UNSHARED,
          State.NEW,
          State.OK);

  private RepositoryRules() {}

  /**
   * The commands that give all repositories the stanza of this database. While one holds another
   * database, or cannot be read, this node's may be an empty one that waits for a restore. Only an
   * order upgrades: the backups of an unrelated, newer database would make the real ones expire.
   */
  public static List<String> preparation(
      Repositories found, String systemId, long version, boolean ordered) {
    if (!found.failures().isEmpty()) {
      return List.of(); // also, pgBackRest would create the folder of one that is not mounted
    }
    List<Stanza> foreign =
        found.stanzas().stream().filter(each -> !each.systemId().equals(systemId)).toList();
    List<String> commands = new ArrayList<>();
    if (!foreign.isEmpty()) {
      if (!ordered || foreign.stream().anyMatch(each -> each.version() >= version)) {
        return List.of();
      }
      commands.add("stanza-upgrade");
    }
    if (found.all().containsValue(new RepositoryFacts.Missing())) {
      commands.add("stanza-create");
    }
    return List.copyOf(commands);
  }

  /**
   * The stanzas that a restore uses together.
   *
   * @param systemId of this node's database; empty without one
   */
  public static List<Stanza> sources(Repositories found, String name, String systemId) {
    if (found.stanzas().isEmpty()) {
      throw new Failure(
          found.failures().isEmpty()
              ? "The repository has no stanza " + name + "."
              : unreadable(found));
    }
    List<String> databases =
        found.stanzas().stream()
            .filter(each -> !each.backups().isEmpty())
            .map(Stanza::systemId)
            .distinct()
            .toList();
    if (databases.isEmpty()) {
      throw new Failure(
          found.failures().isEmpty()
              ? "There is no backup. `koi replica backup` takes one."
              : unreadable(found));
    }
    if (databases.size() > 1 && !databases.contains(systemId)) {
      throw new Failure(
          "The repositories hold different databases in the stanza %s.".formatted(name)
              + " Leave only those of one in pgbackrest.conf.");
    }
    return found.stanzasOf(databases.size() > 1 ? systemId : databases.getFirst());
  }

  public static String unreadable(Repositories found) {
    return "The repository of pgBackRest cannot be read: " + String.join("; ", found.failures());
  }

  /**
   * A failed backup is repeated every minute. A repository that has succeeded meanwhile gets
   * another one only once an hour.
   */
  public static boolean skipsRepetition(List<BackupSet> backups, long now) {
    return !backups.isEmpty() && now - backups.getLast().time() < Duration.ofHours(1).toSeconds();
  }

  /** The error of a backup, with the likely cause if a repository host holds the lock. */
  public static String explainBackupError(String error) {
    return error.startsWith("[050]: raised from remote")
        ? "The repository host has another backup's lock. If that backup's master was lost, the"
            + " lock ends within pgBackRest's protocol-timeout, or when you end its process"
            + " there. "
            + error
        : error;
  }

  /**
   * One note for all: the worst state, and the backup and the segment of the repository that is
   * furthest behind. Without a usable one, those of the note before stay.
   */
  public static RepositoryNote summary(
      Map<Long, RepositoryNote> notes, Repositories found, RepositoryNote before) {
    List<RepositoryNote> usable =
        notes.values().stream().filter(note -> note.state() == State.OK).toList();
    Comparator<RepositoryNote> byBackup =
        Comparator.comparingLong(
            note -> note.state() == State.OK ? Long.parseLong(note.lastBackup()) : 0);
    Comparator<RepositoryNote> byState =
        Comparator.comparingInt(note -> WORST_FIRST.indexOf(note.state()));
    long key =
        notes.keySet().stream()
            .min(Comparator.comparing(notes::get, byState.thenComparing(byBackup)))
            .orElseThrow();
    RepositoryNote worst = notes.getOrDefault(key, before);
    return new RepositoryNote(
        worst.state(),
        usable.stream().min(byBackup).orElse(before).lastBackup(),
        usable.stream()
            .min(Comparator.comparing(RepositoryNote::lastSegment))
            .orElse(before)
            .lastSegment(),
        found.about(key, worst.cause()));
  }
}
