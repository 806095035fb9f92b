package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The backups of a group's data: what {@code koi replica backups -o json} prints.
 *
 * @param version of this format: {@value Request#VERSION}
 * @param node the one that has read the repositories
 */
@Json
public record BackupsView(int version, String group, String node, List<Repository> repositories) {

  /**
   * One place that keeps backups.
   *
   * @param problem why it cannot be read, or only in part; null if it can
   * @param periods the times to which it can restore, the oldest first
   * @param backups the oldest first
   * @param omitted the number of still older backups, for which the answer has no room
   */
  public record Repository(
      String name,
      @Nullable String problem,
      List<Period> periods,
      List<Backup> backups,
      int omitted) {

    public boolean isReadable() {
      return problem == null || !backups.isEmpty();
    }
  }

  /**
   * From the end of a backup until the last change after it reached the repository.
   *
   * @param earlierVersion the database's version then, if only a copy can restore it; else null
   */
  public record Period(Instant from, Instant to, @Nullable String earlierVersion) {}

  /**
   * One backup.
   *
   * @param label what {@code --backup} takes
   * @param type such as {@code full}
   * @param bytes the size of the restored data
   * @param position where it ends, as {@code --to-position} takes it
   */
  public record Backup(String label, String type, Instant ended, long bytes, String position) {}
}
