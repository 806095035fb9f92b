package dev.koi.drivers.postgresql.io;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.plan.SettingsRules;
import dev.koi.drivers.postgresql.plan.SettingsText;
import dev.koi.drivers.postgresql.plan.TlsMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tests the settings, the access rules and the certificate on an empty server that takes little
 * memory.
 */
public final class Trial implements AutoCloseable {
  private static final Pattern MESSAGE =
      Pattern.compile("(?:^postgres: |(?:LOG|WARNING|FATAL|HINT|DETAIL):  )(.*)");
  private static final Pattern RULE =
      Pattern.compile("CONTEXT:  line (\\d+) of configuration file");

  private static final List<String> SESSION_LIBRARIES =
      List.of("session_preload_libraries", "local_preload_libraries");

  private final Instance pg;
  private final List<String> rules;
  private final Path folder;
  private final Path directory;
  private final Path settingsFile;

  public Trial(Instance pg) {
    this.pg = pg;
    rules = new Configuration(pg).accessRules().first();
    folder = Disk.makeUniqueFolder(Path.of(pg.call().get("TMPDIR", "/tmp")), "koi-");
    directory = folder.resolve("data");
    settingsFile = folder.resolve("settings");
  }

  public void run() {
    SettingsText text = new Configuration(pg).text();
    Disk.write(settingsFile, text.includeOwn() + "\n" + Text.ofLines(text.shared()));
    Disk.writeRaw(folder.resolve("pg_hba.conf"), Text.ofLines(rules) + "local all all peer\n");
    DataDirectory data = new DataDirectory(pg);
    // min_wal_size must suit the size of a segment.
    Segments segments = data.isUsable() ? data.control().segments() : Segments.DEFAULT;
    boolean testsInitdb =
        !data.isUsable() || pg.call().changes("LOCALE", "ENCODING", "CHECKSUMS", "POSTGRES");
    boolean testsSession =
        SESSION_LIBRARIES.stream().anyMatch(name -> SettingsRules.mayChange(pg.call(), name));
    if (testsInitdb || testsSession || !startsWithoutCatalogs(segments)) {
      initdb(segments);
      requireUsableValues(_ -> true);
      if (testsSession || !data.isUsable()) {
        requireSession();
      }
      start(folder.resolve("log"), relativeTlsFiles());
    }
  }

  /**
   * The lack of catalogs or of the data directory's TLS files may be why it does not, so only a
   * whole database can refuse a change.
   */
  private boolean startsWithoutCatalogs(Segments segments) {
    try {
      BareDirectory.create(pg, directory, segments);
      requireUsableValues(name -> SettingsRules.mayChange(pg.call(), name));
      start(folder.resolve("bare.log"), List.of("autovacuum=off", "restart_after_crash=off"));
      return true;
    } catch (Failure _) {
      Disk.deleteTree(directory);
      return false;
    }
  }

  private void requireUsableValues(Predicate<String> inQuestion) {
    if (inQuestion.test("shared_buffers")) { // the empty server starts with less
      long bytes =
          Text.number("shared_buffers", ask("shared_buffers"))
              * Text.number("block_size", ask("block_size"));
      Optional<String> objection = Processes.memory().objection("shared_buffers", bytes);
      if (objection.isPresent()) {
        throw new Failure(objection.get());
      }
    }
    if (inQuestion.test("wal_level") && ask("wal_level").equals("minimal")) {
      throw new Failure("settings: replication needs wal_level replica or logical.");
    }
    for (String name : List.of("max_wal_senders", "max_replication_slots")) {
      if (inQuestion.test(name) && Text.number(name, ask(name)) < 3) {
        throw new Failure("settings: replication and koi's checks need " + name + " of 3 or more.");
      }
    }
  }

  /** A server starts without these libraries, and then ends every new session. */
  private void requireSession() {
    if (SESSION_LIBRARIES.stream().allMatch(name -> ask(name).isEmpty())) {
      return;
    }
    Command single = new Command(pg.call(), pg.postgres(), "--single", "-D", directory);
    List<String> settings = new ArrayList<>(settings());
    settings.addAll(
        List.of(
            "data_directory=" + directory,
            "huge_pages=off",
            "lc_messages=C",
            "log_destination=stderr",
            "log_checkpoints=off"));
    settings.forEach(each -> single.add("-c", each));
    Command.Result result = single.add("postgres").without("PGOPTIONS").input("").run();
    if (!result.ok()) {
      throw refusal(result.errors());
    }
  }

  private void start(Path log, List<String> overrides) {
    List<String> settings = new ArrayList<>(settings());
    settings.addAll(overrides);
    try (SideServer server = new SideServer(pg, directory, log, settings)) {
      // A library that was loaded only warns of a misspelt setting of its own.
      if (!server.awaitReady(5, () -> {})
          || Disk.read(log).contains("invalid configuration parameter name")
          || (Disk.read(log).contains("hostssl record cannot match")
              && !TlsMode.getsCertificate(pg.call()))) {
        throw refusal(Disk.read(log));
      }
    }
  }

  private void initdb(Segments segments) {
    Command.Result initdb =
        Staging.initdb(pg, directory)
            .add("--no-sync", "--wal-segsize=" + (segments.size() >> 20))
            .run();
    if (!initdb.ok()) {
      throw new Failure(initdb.errors().replaceFirst("^initdb: error: ", ""));
    }
  }

  private List<String> settings() {
    return List.of(
        "config_file=" + settingsFile,
        "hba_file=" + folder.resolve("pg_hba.conf"),
        "ident_file=" + directory.resolve("pg_ident.conf"),
        "external_pid_file=" + folder.resolve("pid"),
        "unix_socket_directories=" + folder,
        "shared_buffers=16MB",
        "archive_mode=off",
        "fsync=off");
  }

  private List<String> relativeTlsFiles() {
    List<String> settings = new ArrayList<>();
    for (String kind : List.of("cert", "key", "ca", "crl", "dh_params")) {
      String name = "ssl_" + kind + "_file";
      String file = ask(name);
      if (!file.isEmpty() && !file.startsWith("/")) {
        settings.add(name + "=" + pg.data(file));
      }
    }
    return settings;
  }

  /** The value that the server would start with. */
  private String ask(String name) {
    Command.Result result =
        new Command(pg.call(), pg.postgres(), "-D", directory, "-c", "config_file=" + settingsFile)
            .add("-c", "lc_messages=C", "-C", name)
            .run();
    if (!result.ok()) {
      throw refusal(result.errors());
    }
    return result.out();
  }

  /** Says what the server has logged, without the places in the files of this test. */
  private Failure refusal(String log) {
    Matcher rule = RULE.matcher(log);
    String faultyRule = "";
    if (rule.find() && Integer.parseInt(rule.group(1)) <= rules.size()) {
      String raw = rules.get(Integer.parseInt(rule.group(1)) - 1);
      faultyRule = "pg_hba.conf: " + new String(raw.getBytes(ISO_8859_1), UTF_8) + "\n";
    }
    String place = " in file \"" + Pattern.quote(settingsFile.toString()) + "\" line \\d+";
    String causes =
        Text.lines(log).stream()
            .filter(line ->
                !Text.containsAny(
                    line,
                    "starting PostgreSQL",
                    "listening on",
                    "database system",
                    "contains errors",
                    "could not load"))
            .map(line -> MESSAGE.matcher(line.replaceFirst(place, "")))
            .filter(Matcher::find)
            .map(found -> found.group(1))
            .collect(Collectors.joining("\n"));
    return new Failure(
        faultyRule
            + "PostgreSQL rejects this: "
            + (causes.isEmpty() ? Messages.lastError(Text.lines(log)) : causes));
  }

  @Override
  public void close() {
    Disk.deleteTree(folder);
  }
}
