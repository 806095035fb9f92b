package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Postmaster;
import dev.koi.drivers.postgresql.plan.SettingsText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds, asks and stops the local server. pg_ctl is not used, because it polls every 100 ms. */
public record Server(Instance pg) {
  private static final int REACTION_MILLIS = 2000;

  /** What postmaster.pid says, whether or not that process lives. */
  public Postmaster lockFile() {
    return lockFileIn(pg.data());
  }

  static Postmaster lockFileIn(Path directory) {
    return Postmaster.parse(directory.toString(), Disk.read(directory.resolve("postmaster.pid")));
  }

  public Optional<Postmaster> running() {
    return Optional.of(lockFile()).filter(postmaster -> isOwn(postmaster.pid()));
  }

  public boolean isRunning() {
    return running().isPresent();
  }

  public boolean isReady() {
    return running().filter(Postmaster::isReady).isPresent();
  }

  /**
   * Whether a connection to its port gets no reaction. A server that works closes one that ends
   * without a message, and logs nothing.
   */
  public boolean ignoresConnections() {
    Postmaster server = lockFile();
    if (server.address().isEmpty() || !Text.isNumber(server.port())) {
      return false;
    }
    String host = server.address().equals("*") ? "127.0.0.1" : server.address();
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, Integer.parseInt(server.port())), REACTION_MILLIS);
      socket.setSoTimeout(REACTION_MILLIS);
      socket.shutdownOutput();
      socket.getInputStream().readAllBytes();
      return false;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }

  /** Whether it runs, and accepts no connections. */
  public boolean isRecovering() {
    return running().filter(postmaster -> !postmaster.isReady()).isPresent();
  }

  private boolean isOwn(long pid) {
    return Processes.worksIn(pid, pg.data())
        && List.of("postgres", "postmaster").contains(Processes.read(pid, "comm"));
  }

  String configOption() {
    return "config_file=" + pg.parameters().state() + "/postgresql.conf";
  }

  /** Whether it was last started with koi's settings, and not by systemd or by hand. */
  public boolean isManaged() {
    return Disk.read(pg.data("postmaster.opts")).contains(configOption());
  }

  /**
   * {@code pg_ctl restart} keeps the settings, but the server is then beyond the reach of koi's
   * guards.
   */
  public boolean isStartedByKoi() {
    return isManaged() && pg.read(Marker.PID).equals(Long.toString(lockFile().pid()));
  }

  /** Whether a server that koi has not started has a session of Patroni's. */
  public boolean isManagedByPatroni() {
    return isReady() && !isManaged() && !sql().within(10).runScript("patroni").out().isEmpty();
  }

  /** All its processes, including backends that outlived their postmaster. */
  public List<Long> processes() {
    return Processes.all().stream().filter(this::isOwn).toList();
  }

  /** Its processes of these kinds, such as {@code startup}. */
  public List<Long> find(String... kinds) {
    long postmaster = lockFile().pid();
    List<String> children =
        Text.words(Processes.read(postmaster, "task/" + postmaster + "/children"));
    List<Long> found = new ArrayList<>();
    // Not every kernel lists children.
    for (long pid :
        children.isEmpty() ? Processes.all() : children.stream().map(Long::valueOf).toList()) {
      String title = Processes.read(pid, "cmdline");
      for (String kind : kinds) {
        if (Messages.isTitleOf(kind, title) && isOwn(pid)) {
          found.add(pid);
        }
      }
    }
    return found;
  }

  public Psql sql() {
    Postmaster postmaster = lockFile();
    String host = postmaster.socket().isEmpty() ? "localhost" : postmaster.socket();
    return new Psql(
            pg,
            "host=" + SettingsText.quote(host) + " port=" + SettingsText.quote(postmaster.port()))
        .asSuperuser();
  }

  /**
   * While such a login waits for a locked database, no {@code status} runs that would notice the
   * lock.
   */
  public Psql sqlForMonitoring() {
    return sql().eachSecond(this::endSlotCopyingIfLocked);
  }

  void endSlotCopyingIfLocked() {
    if (pg.parameters().keepsLogicalSlots()) {
      pg.inBackground(
          "Leaving a locked database", later -> new Server(later).leaveLockedDatabase());
    }
  }

  /**
   * If a statement has locked the database postgres, ends the standbys' sessions there and returns
   * true.
   */
  public boolean leaveLockedDatabase() {
    return sql().asReplicaOf("template1").within(2).confirms(Psql.script("database-locked"));
  }

  /** Returns whether a postmaster got the signal. */
  public boolean signal(String name) {
    return running()
        .filter(postmaster -> Processes.signal(pg.call(), postmaster.pid(), name))
        .isPresent();
  }

  /** The postmaster handles the signal before it accepts another connection. */
  public void reload() {
    if (!signal("HUP")) {
      throw new ServerLog(pg).failure("PostgreSQL has stopped.");
    }
  }

  /** After a failure it would pause for a minute. */
  public void wakeArchiver() {
    find("archiver").forEach(pid -> Processes.signal(pg.call(), pid, "USR1"));
  }

  /** On a quiet standby it sleeps for up to 30 s, also while a promotion waits for it. */
  public void wakeSummarizer() {
    find("walsummarizer").forEach(pid -> Processes.signal(pg.call(), pid, "USR1"));
  }

  /** Shuts down cleanly if that ends in time. No process is left on return. */
  public void stopFast(Duration limit) {
    stop("fast", limit);
  }

  /** Stops without a checkpoint. No process is left on return. */
  public void stopNow() {
    stop("immediate", Duration.ofSeconds(5));
  }

  /**
   * The guards must be able to stop a server without Java, so that is done in one place, by the
   * shell.
   */
  private void stop(String mode, Duration limit) {
    String script = ". ./lib.sh; . ./server.sh; stop_server " + mode + " " + limit.toMillis();
    if (!new Command(pg.call(), "/bin/sh", "-c", script).relay(pg.out()::line)) {
      throw new Failure("Cannot stop the server in " + pg.data() + ".");
    }
  }
}
