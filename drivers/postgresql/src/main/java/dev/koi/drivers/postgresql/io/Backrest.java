package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Json;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.RepositoryOptions;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.plan.BackrestConfig;
import dev.koi.drivers.postgresql.plan.Retention;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Calls pgBackRest. */
public record Backrest(Instance pg) {
  /** The name has a checksum. A failed push leaves one that goes on with ".pgbackrest.tmp". */
  private static final Pattern SEGMENT_FILE =
      Pattern.compile("^[0-9A-F]{24}-[0-9a-f]{40}(\\.[a-z0-9]+)?$");

  public Path configFile() {
    return pg.serviceFile("pgbackrest.conf");
  }

  public BackrestConfig config() {
    return Files.isRegularFile(configFile())
        ? BackrestConfig.parse(
            pg.call(),
            Files.isReadable(configFile()) ? Disk.read(configFile()) : "",
            name -> Files.exists(pg.serviceFile(name)))
        : new BackrestConfig(pg.parameters().stanza(), "", Map.of(), List.of());
  }

  /** An option in the environment counts only for the commands that have it. */
  Command command(Object... arguments) {
    BackrestConfig config = config();
    Map<String, String> options = new TreeMap<>(config.files());
    options.put("stanza", config.stanza());
    options.put("pg1-path", pg.parameters().data());
    options.put("pg1-port", pg.parameters().port());
    String socket = new Server(pg).lockFile().socket();
    if (!socket.isEmpty()) {
      options.put("pg1-socket-path", socket);
    }
    Command command = new Command(pg.call(), "pgbackrest").without("PGOPTIONS");
    options.forEach((name, value) ->
        command.with("PGBACKREST_" + name.replace('-', '_').toUpperCase(Locale.ROOT), value));
    if (!config.file().isEmpty()) {
      command.add("--config=" + config.file());
    }
    return command.add(arguments);
  }

  /** For a question that must not hang. */
  private Command.Result ask(Object... arguments) {
    return askWithin(25, arguments);
  }

  private Command.Result askWithin(int seconds, Object... arguments) {
    return command("--io-timeout=8", "--log-level-console=off", "--log-level-stderr=error")
        .add(arguments)
        .within(seconds)
        .run();
  }

  private static String cause(Command.Result result) {
    String cause =
        Messages.backrestCause(Text.afterLast(result.out() + result.errors(), "ERROR: "));
    return cause.isEmpty() ? "it does not answer" : cause;
  }

  /** Reports its progress, and returns its first error if it fails. */
  Optional<String> work(List<String> arguments) {
    ProgramLog log = Messages.newLog();
    StallWatch progress = pg.stallWatch();
    boolean ok =
        command("--log-level-console=detail", "--log-level-stderr=off")
            .addAll(arguments)
            .relay(line -> {
              log.add(line);
              // The first backup after each change of master has this warning.
              if (line.contains("WARN: ") && !line.contains("a timeline switch has occurred")) {
                pg.out().line("pgBackRest: " + Text.after(line, "WARN: "));
              } else if (line.contains(" file ") && line.contains("%)")) {
                progress.advances("copied " + Text.afterLast(Text.before(line, "%)"), " ") + " %");
              }
            });
    return ok
        ? Optional.empty()
        : Optional.of(pg.failureLogs().keep("pgbackrest-" + arguments.getFirst(), log));
  }

  public SortedMap<Long, RepositoryOptions> repositories() {
    return RepositoryOptions.parse(configText(), pg.parameters().stanza(), pg.call().environment());
  }

  public Retention retention() {
    return new Retention(pg.call(), configText());
  }

  /**
   * Whether koi turns archive-async on. pgBackRest then sends the later segments to the other
   * repositories while one fails, and still reports each as archived only when all have it.
   */
  boolean archivesAhead() {
    return pg.call().flag("ARCHIVE_AHEAD")
        && repositories().size() > 1
        && !pg.call().has("PGBACKREST_ARCHIVE_ASYNC")
        && Text.lines(configText()).stream()
            .noneMatch(line -> line.strip().startsWith("archive-async"));
  }

  /** Without a file of the service, pgBackRest reads those of the machine. */
  String configText() {
    List<Path> files = new ArrayList<>(List.of(configFile()));
    if (!Files.isRegularFile(configFile())) {
      Path usual = Path.of("/etc/pgbackrest/pgbackrest.conf");
      String main = Files.exists(usual) ? usual.toString() : "/etc/pgbackrest.conf";
      files.add(Path.of(pg.call().get("PGBACKREST_CONFIG", main)));
      Path more = usual.resolveSibling("conf.d");
      if (!pg.call().has("PGBACKREST_CONFIG") && Files.isReadable(more)) {
        Disk.list(more).stream()
            .filter(file -> file.toString().endsWith(".conf"))
            .forEach(files::add);
      }
    }
    return Text.ofLines(files.stream().filter(Files::isReadable).map(Disk::read).toList());
  }

  /** Fails if the service's file has an option that pgBackRest would ignore. */
  public void requireValidConfig() {
    if (Files.exists(configFile())) {
      // It says that before it turns to the repository, which may hang.
      Command.Result result =
          command("--log-level-console=warn", "info", in(repositories().firstKey()))
              .within(5)
              .run();
      String slip =
          Text.before(
              Text.after(result.out() + "\n" + result.errors(), "WARN: configuration file "), "\n");
      if (!slip.isEmpty()) {
        throw new Failure("pgbackrest.conf " + slip);
      }
    }
  }

  private static String in(long repository) {
    return "--repo=" + repository;
  }

  /** Asks about all repositories at once, so that those which hang cost one time-out. */
  public <T> SortedMap<Long, T> askEach(LongFunction<T> question) {
    List<Long> keys = List.copyOf(repositories().keySet());
    List<T> answers = Background.map(keys, question::apply);
    SortedMap<Long, T> all = new TreeMap<>();
    for (int i = 0; i < keys.size(); i++) {
      all.put(keys.get(i), answers.get(i));
    }
    return all;
  }

  public Repositories readAll() {
    return new Repositories(askEach(this::read));
  }

  /**
   * A restore_command that asks only these repositories, since each call waits for one that hangs.
   */
  String fetchCommand(Path directory, List<RepositoryFacts.Stanza> stanzas) {
    String command = config().fetchCommand(directory);
    return stanzas.isEmpty()
        ? command
        : stanzas.stream()
            .map(stanza -> command + " " + in(stanza.repository()))
            .collect(Collectors.joining(" || "));
  }

  public RepositoryFacts read(long repository) {
    try {
      Command.Result info = ask("info", "--output=json", in(repository));
      return info.ok()
          ? RepositoryFacts.parse(info.out(), repository)
          : new RepositoryFacts.Failing(cause(info));
    } catch (Failure e) {
      return new RepositoryFacts.Failing(e.text());
    }
  }

  private String archivePath(RepositoryFacts.Stanza stanza, String name) {
    return "archive/" + pg.parameters().stanza() + "/" + stanza.archiveId() + name;
  }

  /** The sorted entries of a folder in the archive. */
  Map<String, Json> list(RepositoryFacts.Stanza stanza, String folder, String pattern) {
    Command.Result result =
        ask(
            "repo-ls",
            in(stanza.repository()),
            "--output=json",
            "--filter=" + pattern,
            archivePath(stanza, folder));
    if (!result.ok()) {
      throw new Failure("The archive cannot be listed: " + cause(result));
    }
    return Json.parse(result.out()).members();
  }

  /** The files of the segments in one folder of the archive. */
  Map<String, Json> segmentFiles(RepositoryFacts.Stanza stanza, String folder) {
    return list(stanza, "/" + folder, SEGMENT_FILE.pattern());
  }

  /** The names of the segments in one folder of the archive. */
  public Set<String> segments(RepositoryFacts.Stanza stanza, String folder) {
    return segmentFiles(stanza, folder).keySet().stream()
        .map(file -> Text.before(file, "-"))
        .collect(Collectors.toSet());
  }

  /** Whether the archive has this segment or history file. */
  public boolean hasArchived(RepositoryFacts.Stanza stanza, String file) {
    return Segments.isHistory(file)
        ? list(stanza, "", "history$").containsKey(file)
        : segments(stanza, file.substring(0, 16)).contains(file);
  }

  /** The names of all segments in the archive. */
  Set<String> segments(RepositoryFacts.Stanza stanza) {
    Command.Result result =
        askWithin(50, "repo-ls", in(stanza.repository()), "--recurse", archivePath(stanza, ""));
    if (!result.ok()) {
      throw new Failure(
          result.errors().isEmpty()
              ? "Its periods are unknown, because listing its archive takes more than 50 s."
              : "The archive cannot be listed: " + cause(result));
    }
    return result
        .out()
        .lines()
        .map(path -> Text.after(path, "/"))
        .filter(SEGMENT_FILE.asMatchPredicate())
        .map(file -> Text.before(file, "-"))
        .collect(Collectors.toSet());
  }

  /** Sends a segment or a history file to all repositories. Returns the error if it fails. */
  public Optional<String> archive(Path file) {
    // With a limit on the queue, it would drop the file, or fail for one outside pg_wal.
    String unlimited = "--reset-archive-push-queue-max";
    return work(List.of("archive-push", "--no-archive-async", unlimited, file.toString()));
  }

  public Optional<TimelineHistory> history(RepositoryFacts.Stanza stanza, long timeline) {
    if (timeline == 1) {
      return Optional.of(new TimelineHistory(1, ""));
    }
    Command.Result file =
        ask(
            "repo-get",
            in(stanza.repository()),
            archivePath(stanza, "/" + Segments.historyName(timeline)));
    return file.ok()
        ? Optional.of(new TimelineHistory(timeline, Disk.raw(file.out())))
        : Optional.empty();
  }

  /** The folders of a backup's tablespaces, by their OIDs. */
  public Map<String, Path> tablespaces(BackupSet backup) {
    Command.Result info = ask("info", in(backup.repository()), "--set=" + backup.label());
    if (!info.ok()) {
      throw new Failure("The backup " + backup.label() + " cannot be read: " + cause(info));
    }
    // It exits with 0 if it cannot read the manifest.
    if (info.out().contains("error (other)") || !info.out().contains(backup.label())) {
      throw new Failure(
          "The manifest of the backup %s in repo%d cannot be read. Choose another with --backup."
              .formatted(backup.label(), backup.repository()));
    }
    Map<String, Path> folders = new TreeMap<>();
    Pattern.compile(".* \\((\\d+)\\) => (/.*)")
        .matcher(info.out())
        .results()
        .forEach(found -> folders.put(found.group(1), Path.of(found.group(2))));
    return folders;
  }

  /** Returns the error if it fails. */
  public Optional<String> backUp(long repository, boolean full, boolean keepsAll) {
    List<String> arguments = new ArrayList<>(List.of("backup", in(repository), "--start-fast"));
    arguments.add(full ? "--type=full" : "--type=incr");
    arguments.addAll(retention().options(repository, keepsAll));
    return work(arguments);
  }

  /**
   * Restores the files without WAL, and never in place, whatever is configured. Returns the error
   * if it fails.
   */
  public Optional<String> restore(BackupSet backup, Path into, List<String> options) {
    Disk.attempt("create", into, () -> Files.createDirectory(into));
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "restore",
                in(backup.repository()),
                "--pg1-path=" + into,
                "--set=" + backup.label()));
    // With --type=none, pgBackRest 2.55 refuses a backup that does not lead to the latest timeline.
    arguments.addAll(List.of("--type=standby", "--target-timeline=current"));
    arguments.addAll(List.of("--no-delta", "--no-link-all", "--reset-link-map"));
    arguments.addAll(options);
    Optional<String> error = work(arguments);
    if (error.isEmpty()) {
      Path settings = into.resolve("postgresql.auto.conf");
      Disk.rewriteRaw(
          settings,
          Text.before(Disk.readRaw(settings), "# Recovery settings generated by pgBackRest"));
    }
    return error;
  }
}
