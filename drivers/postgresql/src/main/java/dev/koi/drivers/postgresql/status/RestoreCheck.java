package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.ControlData;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.io.Backrest;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.WalArchive;
import dev.koi.drivers.postgresql.plan.ArchiveGaps;
import dev.koi.drivers.postgresql.plan.RestorePlanner;
import dev.koi.drivers.postgresql.plan.RestoreTarget;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Verifies on the master that the latest backup of each repository can be restored up to the last
 * archived write.
 */
final class RestoreCheck {
  /** The tablespaces of each backup. pgBackRest fetches the whole manifest to list them. */
  private final Map<BackupSet, Set<String>> tablespaces = new HashMap<>();

  private final Map<Long, List<String>> verified = new TreeMap<>();

  /** For each repository, the first file of the gap that is being filled. */
  private final Map<Long, String> offered = new TreeMap<>();

  void run(Instance pg) {
    DataDirectory data = new DataDirectory(pg);
    ControlData control = data.control();
    ArchiveGaps gaps = new ArchiveGaps(data.newestHistory(), control.segments());
    List<String> done = data.marked(".done");
    long end = gaps.archivedEnd(done, data.marked(".ready"));
    Backrest backrest = new Backrest(pg);
    Repositories found = backrest.readAll();
    List<RepositoryFacts.Stanza> stanzas = found.stanzasOf(control.systemId());
    if (stanzas.size() < found.all().size()) {
      pg.conditions().clear("repository"); // ArchiveCheck then looks at once, and reports why
    }
    for (RepositoryFacts.Stanza stanza : stanzas) {
      String place = found.all().size() > 1 ? " (repo" + stanza.repository() + ")" : "";
      Optional<BackupSet> backup =
          RestorePlanner.latestBackup(stanza.backups(), gaps.history(), new RestoreTarget.Latest());
      if (backup.isPresent()) {
        List<String> missing = new ArrayList<>();
        String history = Segments.historyName(gaps.history().timeline());
        if (done.contains(history) && !backrest.hasArchived(stanza, history)) {
          missing.add(history);
        }
        missing.addAll(
            gaps.missing(
                backup.get().start(),
                end,
                verified.computeIfAbsent(stanza.repository(), _ -> new ArrayList<>()),
                folder -> backrest.segments(stanza, folder)));
        repair(pg, stanza, missing, place);
        checkTablespaces(pg, backup.get(), place);
      } else if (!stanza.backups().isEmpty()) {
        pg.out().finding(unrelated(place).fromLevel(5, pg.call()));
      }
    }
  }

  private void repair(
      Instance pg, RepositoryFacts.Stanza stanza, List<String> missing, String place) {
    String earlier = offered.remove(stanza.repository());
    if (!missing.isEmpty()) {
      WalArchive archive = new WalArchive(pg);
      List<String> kept = missing.stream().filter(archive::isKept).toList();
      if (!kept.isEmpty()) {
        archive.pushAgainInBackground(kept);
        offered.put(stanza.repository(), earlier == null ? kept.getFirst() : earlier);
      }
      pg.out().finding(gap(missing.getFirst(), place).fromLevel(5, pg.call()));
    } else if (earlier != null && new Backrest(pg).hasArchived(stanza, earlier)) {
      pg.out()
          .repaired(
              "restored the WAL that the archive%s lacked, from %s on".formatted(place, earlier));
    }
  }

  private static Finding unrelated(String place) {
    return Finding.problem(
        "POSTGRESQL_BACKUPS_UNRELATED",
        "All backups%s are of other timelines, so the present data cannot be restored"
            .formatted(place),
        "run `koi replica backup --full`");
  }

  private static Finding gap(String segment, String place) {
    return Finding.problem(
        "POSTGRESQL_ARCHIVE_GAP",
        "The WAL archive%s lacks %s, so later writes cannot be restored".formatted(place, segment),
        "run `koi replica backup`");
  }

  private void checkTablespaces(Instance pg, BackupSet backup, String place) {
    List<String> own =
        Disk.list(pg.data("pg_tblspc")).stream()
            .filter(Files::isSymbolicLink)
            .map(Disk::name)
            .toList();
    tablespaces
        .keySet()
        .removeIf(old -> old.repository() == backup.repository() && !old.equals(backup));
    if (!own.isEmpty()
        && !tablespaces
            .computeIfAbsent(backup, _ -> new Backrest(pg).tablespaces(backup).keySet())
            .containsAll(own)) {
      pg.out()
          .finding(
              Finding.problem(
                      "POSTGRESQL_TABLESPACE_NOT_BACKED_UP",
                      "A tablespace is newer than the last backup%s, so no node can restore later writes"
                          .formatted(place),
                      "run `koi replica backup`")
                  .fromLevel(5, pg.call()));
    }
  }
}
