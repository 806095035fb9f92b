package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Dialogue;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.PoolerFacts;
import dev.koi.drivers.postgresql.facts.PoolerFacts.Row;
import dev.koi.drivers.postgresql.plan.Pooler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One session on the console of a PgBouncer. Its methods fail if the pooler does not answer. */
public final class PoolerConsole implements AutoCloseable {
  /** A busy machine gets this long. The kernel gives a lost one up sooner, by tcp_user_timeout. */
  private static final int SECONDS = 10;

  /** A kernel accepts a connection within one round trip, also for a frozen server. */
  private static final int CONNECT_MILLIS = 200;

  private static final String PAUSING = "koi pause";
  private static final String END = "koi: end of the answer";

  /** The template lists each server as such a database, and has a file of that name for it. */
  private static final String SERVER = "koi_server_";

  /** The database that the template has for probes. */
  private static final String PROBE = "koi_pooler_probe";

  /** The error is empty if the command has succeeded. */
  private record Answer(List<String> lines, String error) {}

  private final Instance pg;
  private final Pooler pooler;
  private final boolean pausing;
  private final Dialogue dialogue;
  private boolean silent;

  /**
   * Only a session that is opened with {@code pausing} may pause: see {@link #hasPausingSession}.
   */
  public PoolerConsole(Instance pg, Pooler pooler, boolean pausing) {
    this.pg = pg;
    this.pooler = pooler;
    this.pausing = pausing;
    dialogue = psql().converse();
  }

  public static String password(Instance pg, Pooler pooler) {
    String password =
        Disk.firstLine(pg.serviceFile(pooler.passwordFile())).replace("\uFEFF", "").strip();
    if (password.isEmpty()) {
      throw new Failure(
          "The password of the user %s on the console of %s is missing. Add `secret %s { }` to the service."
              .formatted(pooler.user(), pooler.subject(), pooler.passwordFile()));
    }
    return password;
  }

  private Command psql() {
    return pg.tool("psql", "-XAqw", "-F", PoolerFacts.SEPARATOR, "-P", "footer=off")
        .add("-h", String.join(",", pooler.hosts()), "-p", pooler.port(), "-U", pooler.user())
        .add("-d", "dbname=pgbouncer gssencmode=disable tcp_user_timeout=1500")
        .without("PGOPTIONS")
        .with("PGAPPNAME", pausing ? PAUSING : "koi check")
        .with("PGPASSWORD", password(pg, pooler));
  }

  public PoolerFacts look() {
    List<Row> config = show("CONFIG");
    if (!setting(config, "auth_type").equals("any")
        && !Text.words(setting(config, "admin_users").replace(',', ' ')).contains(pooler.user())) {
      throw new Failure(pooler.user() + " is not among its admin_users");
    }
    List<Row> pools = show("POOLS");
    List<Row> servers = show("SERVERS");
    List<PoolerFacts.Database> databases = new ArrayList<>();
    for (Row entry : show("DATABASES")) {
      String name = entry.get("name");
      if (name.equals("pgbouncer") || name.equals(PROBE) || name.startsWith(SERVER)) {
        continue;
      }
      List<String> modes = of(name, pools).stream().map(pool -> pool.get("pool_mode")).toList();
      String mode =
          entry.is("pool_mode", "") ? setting(config, "pool_mode") : entry.get("pool_mode");
      List<Row> busy = of(name, servers).stream().filter(s -> s.is("state", "active")).toList();
      databases.add(
          new PoolerFacts.Database(
              name,
              pooler.managed() || leadsHere(entry),
              (modes.isEmpty() ? mode.equals("session") : modes.contains("session"))
                  || busy.stream().anyMatch(s -> s.get("replication").matches("logical|physical")),
              entry.get("min_pool_size").matches("[1-9]\\d*"),
              entry.is("paused", "1"),
              busy.stream().map(s -> s.get("remote_pid")).filter(Text::isNumber).toList()));
    }
    return new PoolerFacts(
        isPaused(config), setting(config, "so_reuseport").equals("1"), databases);
  }

  /** The servers among which a pooler of the template looks for the master; none for another. */
  public List<PoolerFacts.Server> servers() {
    return show("DATABASES").stream()
        .filter(entry -> pooler.managed() && entry.get("name").startsWith(SERVER))
        .map(entry -> new PoolerFacts.Server(entry.get("host"), leadsHere(entry)))
        .toList();
  }

  private boolean isPaused(List<Row> config) {
    // SHOW STATE came with this setting, in 1.19.
    if (config.stream().anyMatch(row -> row.is("key", "auth_dbname"))) {
      return setting(show("STATE"), "active").equals("no");
    }
    // This command always fails, and the pooler logs that, so the periodic check leaves it out.
    return pausing && ask("PAUSE pgbouncer", SECONDS).error().contains("already");
  }

  private boolean leadsHere(Row entry) {
    String host = entry.get("host");
    boolean local = host.matches("|[/@].*|localhost|127\\..*|::1");
    return entry.is("port", pg.parameters().port())
        && Interfaces.isOwn(local ? pooler.hosts().getFirst() : host);
  }

  /** Returns when the open transactions have ended. After a failure the pause may be in force. */
  public void pause(String database, int seconds) {
    // PgBouncer takes a server login that a pause interrupts for a failed one, and would then turn
    // clients away after the resume. The wait has a limit, because a login may hang.
    long end = Time.millis() + seconds * 1000L;
    while (Time.millis() < end
        && PoolerFacts.rows(require("SHOW POOLS", seconds)).stream()
            .anyMatch(pool -> logsIn(pool, database))) {
      Time.sleep(10);
    }
    require("PAUSE" + argument(database), seconds);
  }

  private static boolean logsIn(Row pool, String database) {
    return !pool.is("sv_login", "0") && (database.isEmpty() || pool.is("database", database));
  }

  /** It is no failure if the pause has ended already, as it does when the pooler restarts. */
  public void resume(String database) {
    String error = ask("RESUME" + argument(database), SECONDS).error();
    if (!error.isEmpty() && !Text.containsAny(error, "is not paused", "no such database")) {
      throw new Failure(error);
    }
  }

  /**
   * Whether a PAUSE of an earlier script, or of a former master, could still arrive. With {@code
   * application_name_add_host}, the pooler appends an address to each name.
   */
  public boolean hasPausingSession() {
    return of("pgbouncer", show("CLIENTS")).stream()
        .anyMatch(client -> client.get("application_name").startsWith(PAUSING));
  }

  /** Makes a pooler of the template connect to this server. Returns whether that is a change. */
  public boolean directHere() {
    List<Row> entries = show("DATABASES");
    Row server =
        entries.stream()
            .filter(entry -> entry.get("name").startsWith(SERVER) && leadsHere(entry))
            .findFirst()
            .orElse(null);
    if (server == null) {
      return false; // The pooler looks for the master itself, and reports if it finds none.
    }
    if (entries.stream()
        .anyMatch(entry -> entry.is("name", "postgres") && entry.is("host", server.get("host")))) {
      return false; // In 1.18, a needless RELOAD would close all server connections.
    }
    Path file =
        Path.of(setting(show("CONFIG"), "conffile")).resolveSibling(server.get("name") + ".ini");
    require("SET conffile = '" + file.toString().replace("'", "''") + "'", SECONDS);
    require("RELOAD", SECONDS);
    return true;
  }

  /**
   * Ends the transactions that {@link #directHere} has left on the former master. No time-out would
   * do so while that is frozen, because its kernel still acknowledges.
   */
  public void leaveFormerMaster() {
    List<Row> stale =
        show("SERVERS").stream()
            .filter(server -> server.is("state", "active") && server.is("close_needed", "1"))
            .filter(server -> !Interfaces.isAssigned(server.get("addr")))
            .toList();
    List<String> links = stale.stream().map(server -> server.get("link")).toList();
    List<Row> clients = show("CLIENTS").stream().filter(c -> links.contains(c.get("ptr"))).toList();
    // Refusals are ignored: a client may have left, or an administrator has paused the pooler.
    if (clients.stream().noneMatch(client -> client.is("id", ""))) {
      clients.forEach(client -> ask("KILL_CLIENT " + client.get("id"), SECONDS));
      return;
    }
    // Before 1.24 there is only KILL, which ends all clients of a database and pauses it. Links to
    // a lost machine end by tcp_user_timeout, and the pooler's own lookup ends any that do not.
    if (stale.stream()
        .map(server ->
            new InetSocketAddress(server.get("addr"), Integer.parseInt(server.get("port"))))
        .distinct()
        .noneMatch(PoolerConsole::acceptsConnections)) {
      return;
    }
    for (Row entry : show("DATABASES")) {
      if (!of(entry.get("name"), clients).isEmpty()) {
        String name = argument(entry.get("name"));
        ask("KILL" + name + (entry.is("paused", "1") ? "" : "; RESUME" + name), SECONDS);
      }
    }
  }

  private static boolean acceptsConnections(InetSocketAddress server) {
    try (Socket socket = new Socket()) {
      socket.connect(server, CONNECT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Whether the last failure may be a short one of the network, since nothing was refused. */
  public boolean wasSilent() {
    return silent;
  }

  /** Whether its failures have lasted that long, since the last {@link #noteReached}. */
  public static boolean isUnreachedFor(Instance pg, Pooler pooler, Duration time) {
    return pg.conditions().hasLasted(condition(pooler), time);
  }

  public static void noteReached(Instance pg, Pooler pooler) {
    pg.conditions().clear(condition(pooler));
  }

  private static String condition(Pooler pooler) {
    return "pooler-" + URLEncoder.encode(pooler.address(), StandardCharsets.UTF_8);
  }

  private static String argument(String database) {
    return database.isEmpty() ? "" : " \"" + database.replace("\"", "\"\"") + "\"";
  }

  private static List<Row> of(String database, List<Row> rows) {
    return rows.stream().filter(row -> row.is("database", database)).toList();
  }

  private static String setting(List<Row> rows, String key) {
    return rows.stream()
        .filter(row -> row.is("key", key))
        .map(row -> row.get("value"))
        .findFirst()
        .orElseThrow(() -> new Failure("it does not show the value " + key));
  }

  private List<Row> show(String table) {
    return PoolerFacts.rows(require("SHOW " + table, SECONDS));
  }

  private List<String> require(String command, int seconds) {
    Answer answer = ask(command, seconds);
    if (!answer.error().isEmpty()) {
      throw new Failure(answer.error());
    }
    return answer.lines();
  }

  private Answer ask(String command, int seconds) {
    Command.Result result =
        dialogue.ask(
            command + ";\n\\echo :ERROR :LAST_ERROR_MESSAGE\n\\echo " + END + "\n", END, seconds);
    if (!result.ok()) {
      // A dialogue keeps no error output, so another login finds the cause.
      Command.Result login = result.timedOut() ? result : psql().within(SECONDS).run();
      silent = login.ok() || Messages.isSilence(login.errors());
      throw new Failure(login.ok() ? "it has closed the connection" : Psql.cause(login));
    }
    List<String> lines = Text.lines(result.out());
    String last = lines.getLast();
    return new Answer(
        lines.subList(0, lines.size() - 1), last.startsWith("false") ? "" : Text.after(last, " "));
  }

  @Override
  public void close() {
    if (pausing) {
      dialogue.close(); // The next master waits for the end of this session.
    } else {
      dialogue.logOut();
    }
  }
}
