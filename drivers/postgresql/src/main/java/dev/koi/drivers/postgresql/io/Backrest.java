package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.BackupSet;
import dev.koi.drivers.postgresql.facts.Json;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.plan.BackrestConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Calls pgBackRest. Backups and restores use its first repository, whatever becomes of the others.
 */
public record Backrest(Instance pg) {
  private static final int REPOSITORY = 1;
  private static final String IN_REPOSITORY = "--repo=" + REPOSITORY;

  public Path configFile() {
    return pg.serviceFile("pgbackrest.conf");
  }

  public BackrestConfig config() {
    return Files.isRegularFile(configFile())
        ? BackrestConfig.parse(
            pg.call(),
            Files.isReadable(configFile()) ? Disk.read(configFile()) : "",
            name -> Files.exists(pg.serviceFile(name)))
        : new BackrestConfig(pg.parameters().stanza(), "", Map.of());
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
    options.forEach(
        (name, value) ->
            command.with("PGBACKREST_" + name.replace('-', '_').toUpperCase(Locale.ROOT), value));
    if (!config.file().isEmpty()) {
      command.add("--config=" + config.file());
    }
    return command.add(arguments);
  }

  /** For a question that must not hang. */
  private Command.Result ask(Object... arguments) {
    return command("--io-timeout=8", "--log-level-console=off", "--log-level-stderr=error")
        .add(arguments)
        .within(25)
        .run();
  }

  private static String cause(Command.Result result) {
    String cause = Text.before(Text.afterLast(result.out() + result.errors(), "ERROR: "), "\n");
    return cause.isEmpty() ? "it does not answer" : cause;
  }

  /** Reports its progress, and returns its first error if it fails. */
  Optional<String> work(List<String> arguments) {
    List<String> errors = new ArrayList<>();
    StallWatch progress = pg.stallWatch();
    boolean ok =
        command("--log-level-console=detail", "--log-level-stderr=off")
            .addAll(arguments)
            .relay(
                line -> {
                  if (line.contains("ERROR: ")) {
                    errors.add(Text.after(line, "ERROR: "));
                  } else if (line.contains("WARN: ")) {
                    pg.out().line("pgBackRest: " + Text.after(line, "WARN: "));
                  } else if (line.contains(" file ") && line.contains("%)")) {
                    progress.advances(
                        "copied " + Text.afterLast(Text.before(line, "%)"), " ") + " %");
                  }
                });
    return ok
        ? Optional.empty()
        : Optional.of(errors.isEmpty() ? "pgbackrest failed" : errors.getFirst());
  }

  public RepositoryFacts read() {
    try {
      Command.Result info = ask("info", "--output=json", IN_REPOSITORY);
      return info.ok()
          ? RepositoryFacts.parse(info.out(), REPOSITORY)
          : new RepositoryFacts.Failing(cause(info));
    } catch (Failure e) {
      return new RepositoryFacts.Failing(e.text());
    }
  }

  /**
   * What the other repositories hold, by their numbers. Each must have the stanza, or no WAL is
   * archived.
   */
  public Map<Long, RepositoryFacts> readOthers() {
    Command.Result info = ask("info", "--output=json");
    if (!info.ok()) {
      throw new Failure("A repository of pgBackRest cannot be read: " + cause(info));
    }
    Map<Long, RepositoryFacts> others = new TreeMap<>();
    RepositoryFacts.keys(info.out()).stream()
        .filter(key -> key != REPOSITORY)
        .forEach(key -> others.put(key, RepositoryFacts.parse(info.out(), key)));
    return others;
  }

  /**
   * What its configuration says for the first repository, or the default; empty if there is
   * neither.
   */
  String option(String name) {
    Matcher value =
        Pattern.compile("(?m)^(?:current|default|  repo1): (.*)")
            .matcher(ask("help", "info", name).out());
    return value.find() ? value.group(1) : "";
  }

  private String archivePath(RepositoryFacts.Stanza stanza, String name) {
    return "archive/" + pg.parameters().stanza() + "/" + stanza.archiveId() + name;
  }

  /** The sorted entries of a folder in the archive. */
  Map<String, Json> list(RepositoryFacts.Stanza stanza, String folder, String pattern) {
    Command.Result result =
        ask(
            "repo-ls",
            IN_REPOSITORY,
            "--output=json",
            "--filter=" + pattern,
            archivePath(stanza, folder));
    if (!result.ok()) {
      throw new Failure("The archive cannot be listed: " + cause(result));
    }
    return Json.parse(result.out()).members();
  }

  public Optional<TimelineHistory> history(RepositoryFacts.Stanza stanza, long timeline) {
    if (timeline == 1) {
      return Optional.of(new TimelineHistory(1, ""));
    }
    Command.Result file =
        ask("repo-get", IN_REPOSITORY, archivePath(stanza, "/" + Segments.historyName(timeline)));
    return file.ok()
        ? Optional.of(new TimelineHistory(timeline, Disk.raw(file.out())))
        : Optional.empty();
  }

  /** The folders of a backup's tablespaces, by their OIDs. */
  public Map<String, Path> tablespaces(BackupSet backup) {
    Command.Result info = ask("info", IN_REPOSITORY, "--set=" + backup.label());
    if (!info.ok()) {
      throw new Failure("The backup " + backup.label() + " cannot be read: " + cause(info));
    }
    Map<String, Path> folders = new TreeMap<>();
    Pattern.compile(".* \\((\\d+)\\) => (/.*)")
        .matcher(info.out())
        .results()
        .forEach(found -> folders.put(found.group(1), Path.of(found.group(2))));
    return folders;
  }

  /** Returns the error if it fails. */
  public Optional<String> backUp(boolean full) {
    return work(
        List.of("backup", IN_REPOSITORY, full ? "--type=full" : "--type=incr", "--start-fast"));
  }

  /**
   * Restores the files without WAL, and never in place, whatever is configured. Returns the error
   * if it fails.
   */
  public Optional<String> restore(BackupSet backup, Path into, List<String> options) {
    Disk.attempt("create", into, () -> Files.createDirectory(into));
    List<String> arguments =
        new ArrayList<>(
            List.of("restore", IN_REPOSITORY, "--pg1-path=" + into, "--set=" + backup.label()));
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
