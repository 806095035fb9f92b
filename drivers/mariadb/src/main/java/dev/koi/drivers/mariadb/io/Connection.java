package dev.koi.drivers.mariadb.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.mariadb.facts.Row;
import dev.koi.drivers.mariadb.facts.Session;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.TlsRules;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A session with a server. An answer that is late closes it. */
public final class Connection implements AutoCloseable {
  /** For a statement that only the script's time-out may end. */
  public static final int PATIENT = 86_400;

  public static final int TOO_MANY_CONNECTIONS = 1040;

  /** The own server's time for an answer, which outlasts a stalled disk or a suspension. */
  static final int LOCAL_SECONDS = 60;

  private static final int UNSUPPORTED_LOGIN = 1251;

  /** How a server with require_secure_transport refuses plain text; older ones deny the login. */
  private static final List<Integer> NEEDS_TLS = List.of(3159, 1045);

  private static final int REMOTE_SECONDS = 20;
  private static final int PROTOCOL_41_WITH_PLUGINS = 0x88201;
  private static final int WITH_TLS = 0x800;
  private static final byte UTF8MB4 = 45;
  private static final byte ERROR = (byte) 0xff;
  private static final byte END_OR_SWITCH = (byte) 0xfe;
  private static final int QUIT = 1;
  private static final int QUERY = 3;
  private static final int BINLOG_DUMP = 18;
  private static final String UNLOGGED = "sql_log_bin = 0, sql_log_off = 1, slow_query_log = 0, ";
  private static final String PLUGIN = "mysql_native_password";
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().factory());

  static {
    TIMER.setRemoveOnCancelPolicy(true);
  }

  /** The server's error, as the cause of a {@link Failure}. */
  private static final class Refusal extends IOException {
    private static final long serialVersionUID = 1;
    private final int code;

    Refusal(int code, String message) {
      super(message);
      this.code = code;
    }
  }

  @FunctionalInterface
  private interface Exchange<T> {
    T run() throws IOException;
  }

  private final Packets packets;
  private final String peer;
  private final String localAddress;
  private final boolean checksName;
  private volatile boolean late;
  private long id;
  private boolean offersTls;
  private boolean isEncrypted;

  private Connection(Packets packets, String peer, String localAddress, boolean checksName) {
    this.checksName = checksName;
    this.packets = packets;
    this.peer = peer;
    this.localAddress = localAddress;
  }

  /** Logs in as the service's user. The session stays out of the binary, general and slow logs. */
  public static Connection local(Path socket, int seconds) {
    try {
      SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
      Packets packets =
          new Packets(channel, Channels.newInputStream(channel), Channels.newOutputStream(channel));
      return new Connection(packets, "MariaDB", "", false)
          .begin(Processes.user(), "", Optional.empty(), false, UNLOGGED, seconds);
    } catch (IOException e) {
      throw new Failure("Cannot connect to " + socket + ": " + e.getMessage(), e);
    }
  }

  public static Connection remote(Instance db, String host, String account, int seconds) {
    return open(db, host, account, seconds, true);
  }

  /** For an address that any node may have, and that its certificate therefore need not name. */
  public static Connection shared(Instance db, String host, int seconds) {
    return open(db, host, Identities.SHARED_ACCOUNT, seconds, false);
  }

  /** Logs in as an application's user, at an address of this machine. */
  static Connection asClient(
      Instance db, String host, int port, String user, String password, int seconds) {
    return open(
        db, () -> dial(host, port, seconds, false), user, password, Optional.empty(), seconds);
  }

  private static Connection open(
      Instance db, String host, String account, int seconds, boolean checksName) {
    Supplier<Connection> dialer = () -> dial(host, db.port(), seconds, checksName);
    return open(db, dialer, account, db.password(), db.authority(), seconds);
  }

  /** During a roll-out, a server may require TLS although this node's own settings do not. */
  private static Connection open(
      Instance db,
      Supplier<Connection> dialer,
      String account,
      String password,
      Optional<Path> authority,
      int seconds) {
    Connection first = dialer.get();
    try {
      return first.begin(account, password, authority, TlsRules.isRequired(db.call()), "", seconds);
    } catch (Failure e) {
      if (first.isEncrypted || !first.offersTls || !NEEDS_TLS.contains(codeOf(e))) {
        throw e;
      }
      return dialer.get().begin(account, password, authority, true, "", seconds);
    }
  }

  private static Connection dial(String host, int port, int seconds, boolean checksName) {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.connect(new InetSocketAddress(host, port), seconds * 1000);
      Packets packets = new Packets(socket, socket.getInputStream(), socket.getOutputStream());
      return new Connection(packets, host, socket.getLocalAddress().getHostAddress(), checksName);
    } catch (IOException e) {
      throw new Failure(
          "Cannot connect to port " + port + " of " + host + ": " + e.getMessage(), e);
    }
  }

  private Connection begin(
      String user,
      String password,
      Optional<Path> authority,
      boolean prefersTls,
      String more,
      int seconds) {
    try {
      id = within(seconds, () -> logIn(user, password, authority, prefersTls));
      query(
          "SET SESSION "
              + more
              + "sql_mode = '', autocommit = 1, max_statement_time = 0, wait_timeout = 604800,"
              + " lock_wait_timeout = 10, tx_read_only = 0, sql_select_limit = 1000000,"
              + " sql_quote_show_create = 1, sql_safe_updates = 0, sql_big_selects = 1",
          seconds);
      return this;
    } catch (Failure e) {
      packets.close();
      throw e;
    }
  }

  private long logIn(String user, String password, Optional<Path> authority, boolean prefersTls)
      throws IOException {
    ByteBuffer greeting = read();
    if (greeting.get() != 10) {
      throw new IOException("it does not speak MariaDB's protocol");
    }
    Packets.terminatedText(greeting);
    long session = Integer.toUnsignedLong(greeting.getInt());
    ByteBuffer salt = Packets.buffer(20).put(Packets.take(greeting, 8));
    offersTls = (greeting.getShort(greeting.position() + 1) & WITH_TLS) != 0;
    salt.put(Packets.take(greeting.position(greeting.position() + 19), 12));

    isEncrypted = authority.isPresent() || (prefersTls && offersTls);
    ByteBuffer hello = Packets.buffer(512);
    hello.putInt(PROTOCOL_41_WITH_PLUGINS | (isEncrypted ? WITH_TLS : 0));
    hello.putInt(1 << 24).put(UTF8MB4).position(32);
    if (isEncrypted) {
      if (!offersTls) {
        throw new IOException("it offers no TLS");
      }
      packets.write(hello.duplicate());
      packets.secure(peer, authority, checksName);
    }
    byte[] proof = proof(password, Packets.take(salt.flip(), 20));
    hello.put((user + "\0").getBytes(UTF_8)).put((byte) proof.length).put(proof);
    packets.write(hello.put((PLUGIN + "\0").getBytes(UTF_8)));
    for (ByteBuffer answer = read(); answer.get(0) != 0; answer = read()) {
      if (answer.get() != END_OR_SWITCH || !Packets.terminatedText(answer).equals(PLUGIN)) {
        throw new Refusal(
            UNSUPPORTED_LOGIN, "the account " + user + " needs an unknown kind of login");
      }
      packets.write(Packets.buffer(20).put(proof(password, Packets.take(answer, 20))));
    }
    return session;
  }

  private static byte[] proof(String password, byte[] salt) throws IOException {
    if (password.isEmpty()) {
      return new byte[0];
    }
    try {
      MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
      byte[] once = sha1.digest(password.getBytes(UTF_8));
      byte[] twice = sha1.digest(once);
      sha1.update(salt);
      byte[] proof = sha1.digest(twice);
      for (int i = 0; i < proof.length; i++) {
        proof[i] ^= once[i];
      }
      return proof;
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java runtime has no SHA-1", e);
    }
  }

  /** The server's error number; 0 if the failure is not the server's answer. */
  public static int codeOf(Failure failure) {
    return failure.getCause() instanceof Refusal refusal ? refusal.code : 0;
  }

  /** For a failure that everyone may read: the server's own words go only to the log. */
  public static Failure withoutQuote(Failure failure, Output out) {
    if (codeOf(failure) == 0) {
      return failure;
    }
    out.quote(failure.text());
    return new Failure(
        "MariaDB answers with the error " + codeOf(failure) + "; koinode's log has its text",
        failure);
  }

  public boolean isEncrypted() {
    return isEncrypted;
  }

  public long id() {
    return id;
  }

  /** The address from which this machine reaches the server. */
  public String localAddress() {
    return localAddress;
  }

  public void run(String... statements) {
    for (String statement : statements) {
      query(statement, usualSeconds());
    }
  }

  public List<Row> query(String statement) {
    return query(statement, usualSeconds());
  }

  public Row row(String statement) {
    return query(statement).getFirst();
  }

  public List<Row> query(String statement, int seconds) {
    return within(
        seconds,
        () -> {
          packets.command(QUERY, statement.getBytes(UTF_8));
          return rows();
        });
  }

  /** Begins a statement whose answer is never read. */
  public void send(String statement) {
    within(
        usualSeconds(),
        () -> {
          packets.command(QUERY, statement.getBytes(UTF_8));
          return true;
        });
  }

  /**
   * Asks for the binary log from this place, and waits for its first packet. It ends the session.
   */
  void beginDump(String file, long offset, int seconds) {
    byte[] name = file.getBytes(UTF_8);
    short withoutWaiting = 1;
    ByteBuffer request = Packets.buffer(10 + name.length);
    request.putInt((int) offset).putShort(withoutWaiting).putInt(0).put(name);
    within(
        seconds,
        () -> {
          packets.command(BINLOG_DUMP, Packets.take(request.flip(), request.limit()));
          return read();
        });
    packets.close();
  }

  public List<Session> sessions() {
    return query("SHOW PROCESSLIST").stream().map(Session::of).toList();
  }

  /** Closes the session's connection before it interrupts its statement. */
  public void end(Session session) {
    int unknownSession = 1094;
    try {
      run("KILL CONNECTION " + session.id());
    } catch (Failure e) {
      if (codeOf(e) != unknownSession) {
        throw e;
      }
    }
  }

  private List<Row> rows() throws IOException {
    int count = Packets.length(read());
    if (count == 0) {
      return List.of();
    }
    List<String> columns = new ArrayList<>();
    for (ByteBuffer column = read(); !isEnd(column); column = read()) {
      for (int skipped = 0; skipped < 4; skipped++) {
        Packets.text(column); // catalog, schema, and two names of the table
      }
      columns.add(Packets.text(column));
    }
    List<Row> rows = new ArrayList<>();
    for (ByteBuffer row = read(); !isEnd(row); row = read()) {
      Map<String, String> values = new LinkedHashMap<>();
      for (String column : columns) {
        values.put(column, Packets.text(row));
      }
      rows.add(new Row(values));
    }
    return List.copyOf(rows);
  }

  private static boolean isEnd(ByteBuffer packet) {
    return packet.get(0) == END_OR_SWITCH && packet.limit() < 9;
  }

  private ByteBuffer read() throws IOException {
    ByteBuffer packet = packets.read();
    if (packet.get(0) == ERROR) {
      String message = UTF_8.decode(packet.slice(3, packet.limit() - 3)).toString();
      throw new Refusal(packet.getShort(1) & 0xffff, message.replaceFirst("^#.{5}", ""));
    }
    return packet;
  }

  private int usualSeconds() {
    return localAddress.isEmpty() ? LOCAL_SECONDS : REMOTE_SECONDS;
  }

  private <T> T within(int seconds, Exchange<T> exchange) {
    Runnable giveUp =
        () -> {
          late = true;
          packets.close();
        };
    Future<?> deadline = TIMER.schedule(giveUp, seconds, TimeUnit.SECONDS);
    try {
      return exchange.run();
    } catch (Refusal e) {
      throw new Failure(peer + " says: " + e.getMessage(), e);
    } catch (IOException e) {
      packets.close();
      throw new Failure(
          late
              ? peer + " did not answer in " + seconds + " s"
              : "No answer from " + peer + ": " + Objects.requireNonNullElse(e.getMessage(), e),
          e);
    } finally {
      deadline.cancel(false);
    }
  }

  public boolean wasLate() {
    return late;
  }

  @Override
  public void close() {
    try (packets) {
      packets.command(QUIT, new byte[0]);
    } catch (IOException _) {
      // It is closed already.
    }
  }
}
