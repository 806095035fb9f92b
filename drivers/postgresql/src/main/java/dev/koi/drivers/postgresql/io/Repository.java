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
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.plan.ArchiveTimelines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks pgBackRest's repository, creates the stanza, and lists its timelines. */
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

  /** Fails with the cause unless this node can use the repository. */
  public RepositoryFacts requireUsable() {
    if (Files.exists(backrest.configFile())) {
      // It says that before it turns to the repository, which may hang.
      Command.Result result =
          backrest.command("--log-level-console=warn", "info", "--repo=1").within(5).run();
      String slip =
          Text.before(
              Text.after(result.out() + "\n" + result.errors(), "WARN: configuration file "), "\n");
      if (!slip.isEmpty()) {
        throw new Failure("pgbackrest.conf " + slip);
      }
    }
    RepositoryFacts facts = backrest.read();
    if (facts instanceof RepositoryFacts.Failing(String cause)) {
      throw new Failure("The repository of pgBackRest cannot be read: " + cause);
    }
    if (backrest.option("repo-type").equals("posix") && backrest.option("repo-host").isEmpty()) {
      Path folder = Path.of(backrest.option("repo1-path"));
      if (!Files.isDirectory(folder)
          || (pg.parameters().writesToStanza() && !Files.isWritable(folder))) {
        throw new Failure(
            "The repository of pgBackRest, %s, is no folder that %s can write. Is it mounted?"
                .formatted(folder, Processes.user()));
      }
    }
    return facts;
  }

  public void requireReleaseFor(long version) {
    String text =
        new Command(pg.call(), "pgbackrest", "version").run().orFail("Cannot run pgbackrest.");
    Matcher parts = Pattern.compile(" (\\d{1,4})\\.(\\d{1,4})").matcher(text);
    if (!parts.find()) {
      throw Failure.unparsable("the version of pgBackRest", text);
    }
    int release = Integer.parseInt(parts.group(1)) * 100 + Integer.parseInt(parts.group(2));
    int least = Map.of(15L, 41, 16L, 46, 17L, 52).getOrDefault(version, 55);
    if (release < 200 + least) {
      throw new Failure("PostgreSQL %d needs pgBackRest 2.%d or newer.".formatted(version, least));
    }
    if (release < 255 && !backrest.option("repo-host").isEmpty()) {
      throw new Failure("Backups to a repository host need pgBackRest 2.55 or newer.");
    }
  }

  /**
   * On a primary: creates the stanza wherever a new configuration lacks it, and reads the
   * repository. Only an order creates a lost one, or upgrades it: the backups of an unrelated,
   * newer database would make the real ones expire.
   */
  public RepositoryFacts prepareStanza(String systemId, boolean ordered) {
    RepositoryFacts facts = backrest.read();
    if (!ordered && hadStanza()) {
      return facts;
    }
    return switch (facts) {
      case RepositoryFacts.Failing _ -> facts;
      case RepositoryFacts.Missing _ -> change("stanza-create");
      case RepositoryFacts.Stanza stanza when stanza.systemId().equals(systemId) ->
          completeOthers(stanza);
      case RepositoryFacts.Stanza stanza ->
          ordered && stanza.version() < pg.programVersion() ? change("stanza-upgrade") : facts;
    };
  }

  private RepositoryFacts completeOthers(RepositoryFacts.Stanza first) {
    return backrest.readOthers().values().stream()
            .allMatch(RepositoryFacts.Stanza.class::isInstance)
        ? first
        : change("stanza-create");
  }

  private RepositoryFacts change(String command) {
    Optional<String> error = backrest.work(List.of(command));
    if (error.isPresent()) {
      return new RepositoryFacts.Failing(error.get());
    }
    new Server(pg).wakeArchiver();
    return backrest.read();
  }

  public long highestTimeline(RepositoryFacts.Stanza stanza) {
    return backrest.list(stanza, "", "^[0-9A-F]{8}\\.history$").keySet().stream()
        .filter(Segments::isHistory)
        .mapToLong(Segments::timelineOf)
        .max()
        .orElse(1);
  }

  /** An archive is large, so only the last folder of each timeline is listed. */
  public ArchiveTimelines timelines(RepositoryFacts.Stanza stanza) {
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
          new TreeMap<>(backrest.list(stanza, "/" + folder, "^[0-9A-F]{24}-")).lastEntry();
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
    return new ArchiveTimelines(
        pg.parameters().stanza(),
        highestTimeline(stanza),
        arrivals,
        timeline -> backrest.history(stanza, timeline));
  }
}
