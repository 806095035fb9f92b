package dev.koi.drivers.postgresql.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Dialogue;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.plan.SettingsText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One connection through psql. So logins, TLS and their errors are those of libpq, which the WAL
 * receiver and the server's tools use too.
 */
public final class Psql {
  /** The checks do not depend on what is set for the role or the database. */
  private static final String OPTIONS =
      "-c search_path=pg_catalog -c client_min_messages=warning -c jit=off -c role=none"
          + " -c default_transaction_isolation=read\\ committed"
          + " -c idle_session_timeout=0 -c idle_in_transaction_session_timeout=0"
          + " -c standard_conforming_strings=on -c quote_all_identifiers=off";

  private static final Pattern INCLUDE = Pattern.compile("(?m)^\\\\ir (.+)\\.sql$");
  private static final Map<String, String> SCRIPTS = new ConcurrentHashMap<>();

  private final Instance pg;
  private final Command command;
  private final String conninfo;
  private String options;
  private String superuserOptions = "";

  /** A replication connection also runs SQL, and does not count against max_connections. */
  private String database = "dbname=postgres replication=database";

  public Psql(Instance pg, String conninfo) {
    this.pg = pg;
    this.conninfo = conninfo;
    command = pg.tool("psql", "-XqAtw", "-F", " ", "-v", "ON_ERROR_STOP=1");
    options = writableOptions(pg);
  }

  private static String options(Instance pg) {
    return OPTIONS + " " + withoutTimeLimits(pg.dataVersion());
  }

  static String withoutTimeLimits(long version) {
    return "-c statement_timeout=0 -c lock_timeout=0"
        + (version >= 17 ? " -c transaction_timeout=0" : "");
  }

  static String writableOptions(Instance pg) {
    return options(pg) + " -c default_transaction_read_only=off";
  }

  /** The text of NAME.sql, which is beside this class, with the files that it includes. */
  public static String script(String name) {
    return SCRIPTS.computeIfAbsent(name, Psql::load);
  }

  private static String load(String name) {
    try (InputStream in = Psql.class.getResourceAsStream(name + ".sql")) {
      String text = new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
      return INCLUDE
          .matcher(text)
          .replaceAll(line -> Matcher.quoteReplacement(load(line.group(1))));
    } catch (IOException e) {
      throw new Failure("Cannot read " + name + ".sql from the driver's jar: " + e.getMessage(), e);
    }
  }

  /** Logs in to this database as an application does. */
  public Psql asClientOf(String name) {
    database = "dbname=" + SettingsText.quote(name);
    return this;
  }

  public Psql asReplicaOf(String name) {
    database = "dbname=" + SettingsText.quote(name) + " replication=database";
    return this;
  }

  /** Leaves default_transaction_read_only as it is configured, so that it can be seen. */
  public Psql observing() {
    return withOptions(options(pg));
  }

  Psql withOptions(String replacement) {
    options = replacement;
    return this;
  }

  /** A login trigger that fails would keep koi from promoting the server that could drop it. */
  Psql asSuperuser() {
    superuserOptions = pg.dataVersion() >= 17 ? " -c event_triggers=off" : "";
    return this;
  }

  /** For a secret, which must be on no command line. */
  public Psql withEnvironment(String name, String value) {
    command.with(name, value);
    return this;
  }

  public Psql set(String variable, Object value) {
    command.add("-v", variable + "=" + value);
    return this;
  }

  public Psql within(int seconds) {
    command.within(seconds);
    return this;
  }

  public Psql eachSecond(Runnable observer) {
    command.observed(_ -> observer.run());
    return this;
  }

  Psql into(Path file) {
    command.add("-o", file);
    return this;
  }

  private Command connect() {
    command.with("PGOPTIONS", options + superuserOptions);
    return command.add("-d", conninfo + " " + database + " application_name='koi check'");
  }

  /** The answer has a line for each row, with spaces between its fields. */
  public Command.Result run(String sql) {
    Command.Result result = connect().input(sql).run();
    return new Command.Result(
        result.code(), result.out(), Messages.withoutWarnings(result.errors()));
  }

  public Command.Result runScript(String name) {
    return run(script(name));
  }

  /** Whether the server has answered with an error, and not refused or lost the connection. */
  public static boolean hasFailedInAStatement(Command.Result result) {
    return result.code() == 3;
  }

  /** The answer, or a failure with only the cause, for a check that names its own subject. */
  public static String answer(Command.Result result) {
    if (!result.ok()) {
      throw new Failure(cause(result));
    }
    return result.out();
  }

  public static String cause(Command.Result result) {
    return result.timedOut()
        ? "no answer"
        : Text.afterLast(Messages.connectionCause(result.errors()), ":  ");
  }

  /** False also if there is no answer. */
  public boolean confirms(String sql) {
    Command.Result result = run(sql);
    return result.ok() && result.out().equals("t");
  }

  /** Does not wait for the statements. */
  public void start(String... statements) {
    for (String statement : statements) {
      command.add("-c", statement);
    }
    connect().startInto(Path.of("/dev/null"));
  }

  Dialogue converse() {
    return connect().in(Path.of("/")).converse();
  }
}
