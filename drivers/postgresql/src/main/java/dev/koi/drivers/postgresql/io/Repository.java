package dev.koi.drivers.postgresql.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.policy.Checksums;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Json;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.RepositoryOptions;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.plan.ArchiveTimelines;
import dev.koi.drivers.postgresql.plan.RepositoryRules;
import dev.koi.drivers.postgresql.plan.RestorePeriods;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks pgBackRest's repositories, creates the stanza, and lists their archives. */
public final class Repository {
  private final Instance pg;
  private final Backrest backrest;

  public Repository(Instance pg) {
    this.pg = pg;
    backrest = new Backrest(pg);
  }

  /** Is held while the stanza may be created. */
  public Path lock() {
    return pg.state("repository.lock");
  }

  public RepositoryNote note() {
    return RepositoryNote.parse(Disk.read(pg.file(Marker.REPOSITORY)));
  }

  /**
   * The highest timeline that {@code status} has seen. The repository is not asked, since it may
   * hang.
   */
  public long notedTimeline() {
    String noted = pg.read(Marker.ARCHIVED_TIMELINE);
    return Text.isNumber(noted) ? Long.parseLong(noted) : 0;
  }

  /**
   * The data directory has this file once this repository has had its stanza, so that an empty
   * mount point is not taken for a new repository.
   */
  public Path stanzaMarker() {
    Path config = backrest.configFile();
    String identity =
        pg.parameters().stanza() + "\n" + (Files.isReadable(config) ? Disk.readRaw(config) : "");
    return pg.data("koi_stanza_" + Checksums.cksum(identity.getBytes(ISO_8859_1)));
  }

  public boolean hadStanza() {
    return Files.exists(stanzaMarker());
  }

  /** Whether the database is empty, and the stanza is not known to be its own. */
  public boolean mayHoldDataToRestore() {
    if (!pg.parameters().hasStanza()) {
      return false;
    }
    boolean isOwn =
        pg.parameters().writesToStanza()
            && hadStanza()
            && note().state() != RepositoryNote.State.FOREIGN;
    return !isOwn && !DataDirectory.hasUserData(pg.data());
  }

  /** Reads all repositories. One counts as failing too if its folder cannot take the stanza. */
  public Repositories readAndCheckFolders() {
    Map<Long, RepositoryOptions> options = backrest.repositories();
    return backrest
        .readAll()
        .map((key, facts) ->
            Optional.ofNullable(options.get(key))
                .flatMap(RepositoryOptions::folder)
                .filter(folder ->
                    !(facts instanceof RepositoryFacts.Failing) && !isUsable(Path.of(folder)))
                .<RepositoryFacts>map(folder ->
                    new RepositoryFacts.Failing(
                        "its path, %s, is no folder that %s can write. Is it mounted?"
                            .formatted(folder, Processes.user())))
                .orElse(facts));
  }

  private boolean isUsable(Path folder) {
    return Files.isDirectory(folder)
        && (!pg.parameters().writesToStanza() || Files.isWritable(folder));
  }

  public void requireReleaseFor(long version) {
    String text =
        new Command(pg.call(), "pgbackrest", "version").run().orFail("Cannot run pgbackrest.");
    Matcher parts = Pattern.compile(" (\\d{1,4})\\.(\\d{1,4})").matcher(text);
    if (!parts.find()) {
      throw Failure.unparsable("the version of pgBackRest", text);
    }
    int release = Integer.parseInt(parts.group(1)) * 100 + Integer.parseInt(parts.group(2));
    int least = Map.of(15L, 41, 16L, 46, 17L, 53).getOrDefault(version, 55);
    // 2.53 expects the control file of a beta of PostgreSQL 17.
    if (release < 200 + least || (version == 17 && text.endsWith(" 2.53"))) {
      throw new Failure(
          "PostgreSQL %d needs pgBackRest 2.%d%s or newer."
              .formatted(version, least, version == 17 ? ".1" : ""));
    }
    if (release < 255
        && backrest.repositories().values().stream().anyMatch(RepositoryOptions::hasHost)) {
      throw new Failure("Backups to a repository host need pgBackRest 2.55 or newer.");
    }
  }

  /**
   * On a primary: creates the stanza wherever a new configuration lacks it, and reads the
   * repositories. Only an order creates a lost one.
   */
  public Repositories prepareStanza(String systemId, boolean ordered) {
    if (!ordered && hadStanza()) {
      return backrest.readAll();
    }
    Repositories found = readAndCheckFolders();
    List<String> commands =
        RepositoryRules.preparation(found, systemId, pg.programVersion(), ordered);
    if (commands.isEmpty()) {
      return found;
    }
    List<String> errors = new ArrayList<>();
    commands.forEach(command -> backrest.work(List.of(command)).ifPresent(errors::add));
    new Server(pg).wakeArchiver();
    return backrest
        .readAll()
        .map((_, facts) ->
            errors.isEmpty()
                    || (facts instanceof RepositoryFacts.Stanza stanza
                        && stanza.systemId().equals(systemId))
                ? facts
                : new RepositoryFacts.Failing(errors.getFirst()));
  }

  public long highestTimeline(RepositoryFacts.Stanza stanza) {
    return backrest.list(stanza, "", "^[0-9A-F]{8}\\.history$").keySet().stream()
        .filter(Segments::isHistory)
        .mapToLong(Segments::timelineOf)
        .max()
        .orElse(1);
  }

  /** The archives of one database, as if they were one. */
  public ArchiveTimelines timelines(List<RepositoryFacts.Stanza> stanzas) {
    return new ArchiveTimelines(
        pg.parameters().stanza(),
        stanzas.stream().mapToLong(this::highestTimeline).max().orElse(1),
        stanzas.stream().flatMap(stanza -> arrivals(stanza).stream()).toList(),
        timeline -> history(stanzas, timeline));
  }

  Optional<TimelineHistory> history(List<RepositoryFacts.Stanza> stanzas, long timeline) {
    return stanzas.stream()
        .flatMap(stanza -> backrest.history(stanza, timeline).stream())
        .findFirst();
  }

  /** What this repository alone can restore. */
  public List<RestorePeriods.Period> periods(RepositoryFacts.Stanza stanza) {
    LongFunction<TimelineHistory> histories =
        timeline -> backrest.history(stanza, timeline).orElse(new TimelineHistory(timeline, ""));
    return RestorePeriods.of(
        stanza.backups(),
        histories.apply(highestTimeline(stanza)),
        histories,
        backrest.segments(stanza),
        segment ->
            backrest.segmentFiles(stanza, segment.substring(0, 16)).entrySet().stream()
                .filter(file -> file.getKey().startsWith(segment))
                .mapToLong(file -> file.getValue().number("time"))
                .max()
                .orElse(0));
  }

  /** An archive is large, so only the last folder of each timeline is listed. */
  private List<ArchiveTimelines.Arrival> arrivals(RepositoryFacts.Stanza stanza) {
    List<ArchiveTimelines.Arrival> arrivals = new ArrayList<>();
    Segments segments = Segments.DEFAULT; // the database on this node may be another one
    for (BackupSet backup : stanza.backups()) {
      segments = Segments.fitting(backup.end().lsn(), backup.endSegment());
      arrivals.add(new ArchiveTimelines.Arrival(backup.time(), backup.end(), backup.endSegment()));
    }
    long listed = 0;
    for (String folder :
        List.copyOf(backrest.list(stanza, "", "^[0-9A-F]{16}$").keySet()).reversed()) {
      if (Segments.timelineOf(folder) == listed) {
        continue;
      }
      Map.Entry<String, Json> last =
          new TreeMap<>(backrest.segmentFiles(stanza, folder)).lastEntry();
      if (last != null) {
        listed = Segments.timelineOf(folder);
        String segment = Text.before(last.getKey(), "-");
        arrivals.add(
            new ArchiveTimelines.Arrival(
                last.getValue().number("time"),
                new Position(listed, segments.end(segment)),
                segment));
      }
    }
    return arrivals;
  }
}
