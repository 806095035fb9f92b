package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Dialogue;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.facts.ServerPosition;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Asks the questions of each second through one session that stays.
 *
 * <p>That session only confirms that all is as before. Whatever is unusual is asked again on a new
 * connection, which sees the current settings, proves that logins work, and needs no free client
 * connection.
 */
public final class Monitor {
  private static final String END = "koi: end of the answer";
  private static final int SECONDS = 5;
  private static final int SPARE_CONNECTIONS = 5;

  /** DROP DATABASE waits 5 s for the session, and only {@code status} would notice that. */
  private static final long UNWATCHED_MILLIS = 3000;

  private volatile @Nullable Dialogue session;
  private volatile long lastStatus;

  /** The postmaster whose last answer was a usual one; 0 if there is none. */
  private long trusted;

  /** The postmaster whose last answer said that it writes only locally; 0 if there is none. */
  private volatile long writingLocally;

  private String loaded = "";
  private @Nullable ServerPosition lastPosition;

  /** The answer to status.sql. */
  public synchronized Command.Result status(Instance pg) {
    lastStatus = Time.millis();
    boolean responsive = isResponsive(trusted);
    Command.Result kept = askKept(pg, "status");
    if (kept.timedOut()) {
      return kept;
    }
    if (kept.ok()) {
      ServerFacts facts = ServerFacts.parse(kept.out());
      if (facts.awaited()) {
        reset(); // a new login would wait for that statement
        new Server(pg).endSlotCopyingIfLocked();
        return kept;
      }
      if (responsive && isUsual(facts) && facts.loaded().equals(loaded)) {
        return kept;
      }
    }
    reset();
    Server server = new Server(pg);
    long postmaster = server.lockFile().pid();
    Command.Result fresh =
        server.sqlForMonitoring().observing().within(SECONDS).runScript("status");
    if (fresh.ok()) {
      ServerFacts facts = ServerFacts.parse(fresh.out());
      loaded = facts.loaded();
      writingLocally = facts.writesLocally() ? postmaster : 0;
      if (isUsual(facts)) {
        Dialogue opened = server.sql().observing().asClientOf("postgres").converse();
        trusted = postmaster;
        session = opened;
        lastStatus = Time.millis();
        Thread.ofPlatform().daemon().start(() -> endWhenUnwatched(opened));
      }
    }
    return fresh;
  }

  /**
   * The answer holds while the server is silent, as when its disk stalls, because archive_mode
   * changes only with a restart.
   */
  public boolean writesLocally(long postmaster) {
    return postmaster == writingLocally;
  }

  private static boolean isUsual(ServerFacts facts) {
    return facts.connectionsLeft() > SPARE_CONNECTIONS
        && facts.asyncCommits().isEmpty()
        && !facts.readOnly().equals("server");
  }

  /** Empty if the server does not answer. */
  public Optional<ServerPosition> position(Instance pg) {
    Optional<ServerPosition> answer = keptPosition(pg).or(new Positions(pg)::ask);
    synchronized (this) {
      lastPosition = answer.orElse(null);
    }
    return answer;
  }

  /**
   * Only a replication connection can ask for the timeline. Without a newer history file it has not
   * changed.
   */
  private synchronized Optional<ServerPosition> keptPosition(Instance pg) {
    ServerPosition last = lastPosition;
    if (last == null || last.isDetached() || !isResponsive(trusted)) {
      return Optional.empty();
    }
    List<String> words = Text.words(askKept(pg, "monitor").out());
    long timeline = last.position().timeline();
    if (words.size() != 2
        || !words.getFirst().equals(last.role())
        || new DataDirectory(pg).newestTimeline() != timeline) {
      return Optional.empty();
    }
    return Optional.of(
        new ServerPosition(last.role(), new Position(timeline, Lsn.parse(words.get(1))), 0));
  }

  private Command.Result askKept(Instance pg, String script) {
    Server server = new Server(pg);
    Dialogue kept = session;
    if (kept == null || trusted != server.lockFile().pid()) {
      return new Command.Result(1, "", "");
    }
    Command.Result result = kept.ask(Psql.script(script) + "\\echo '" + END + "'\n", END, SECONDS);
    if (!result.ok()) {
      reset();
    }
    return result;
  }

  private void endWhenUnwatched(Dialogue opened) {
    while (opened.equals(session)) {
      long left = lastStatus + UNWATCHED_MILLIS - Time.millis();
      if (left > 0) {
        Time.sleep(left);
      } else {
        reset();
      }
    }
  }

  /**
   * A session outlasts a postmaster that hangs, and does not know of a reload that it has yet to
   * pass on.
   */
  private static boolean isResponsive(long postmaster) {
    for (int look = 0; look < 5; look++) {
      if (Processes.isWaiting(postmaster)) {
        return true;
      }
      Time.sleep(1);
    }
    return false;
  }

  /** Ends the session, so that the next question takes a new connection. */
  public synchronized void reset() {
    if (session != null) {
      session.close();
    }
    session = null;
    trusted = 0;
    lastPosition = null;
  }
}
