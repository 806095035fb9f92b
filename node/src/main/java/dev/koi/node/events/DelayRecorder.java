package dev.koi.node.events;

import dev.koi.core.delay.Delay;
import dev.koi.core.delay.Delay.Kind;
import dev.koi.core.delay.DelayHistory;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Clock;
import dev.koi.node.port.HistoryFile;
import dev.koi.wire.api.DelaysView;
import dev.koi.wire.state.DelayCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's {@link DelayHistory}. A measurement costs one comparison unless it is the
 * longest of its day. Only such a one is saved, by another thread and at most once a minute.
 */
public final class DelayRecorder {

  private static final Duration STEP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);

  /** A node that is silent for longer was really gone, and no profile should have waited for it. */
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

  /** After a longer pause of this daemon, what it was waiting for is late by its own fault. */
  private static final Duration NOTABLE_PAUSE = Duration.ofMillis(50);

  /** What was held up by such a pause arrives within this time after it. */
  private static final Duration CATCHING_UP = Duration.ofMillis(250);

  private final HistoryFile file;
  private final Clock clock;
  private final Consumer<String> warnings;
  private final Map<Kind, Duration> longestToday = new EnumMap<>(Kind.class);
  private final Map<GroupName, Delay> oldestLeaseToday = new HashMap<>();

  /** By series; not in the history yet. */
  private final Map<String, Delay> recent = new HashMap<>();

  private DelayHistory history;
  private boolean unsaved;
  private long today;
  private @Nullable String failure;

  /** When the loop should run next; null until the daemon has begun. */
  private @Nullable Moment due;

  private Moment woke;
  private Moment pauseBegan;
  private Moment resumed;
  private Moment stepped;
  private Moment saved;
  private @Nullable NodeId leader;
  private Moment leaderSince;
  private boolean ending;

  /** A wait that began before this may be the work of a drill. */
  private @Nullable Moment rehearsalEnds;

  /** Reads the file. One that cannot be read is no reason not to start. */
  public DelayRecorder(HistoryFile file, Clock clock, Consumer<String> warnings) {
    this.file = file;
    this.clock = clock;
    this.warnings = warnings;
    Moment now = clock.now();
    woke = now;
    pauseBegan = now;
    resumed = now;
    stepped = now;
    saved = now;
    leaderSince = now;
    today = DelayHistory.day(wallMillis());
    history = new DelayHistory(wallMillis(), List.of());
    try {
      byte[] content = file.read();
      history = content == null ? history : DelayCodec.decode(content);
    } catch (IOException e) {
      warnings.accept(
          "Cannot read the file delays in the state folder: "
              + e.getMessage()
              + ". It is replaced, and `koi doctor` knows no delay from before now.");
    }
  }

  /** The loop takes an event. */
  public void woke(Moment now) {
    if (due != null) {
      paused(now.heldSince(due.isBefore(woke) ? woke : due), now);
    }
    woke = now;
  }

  /** The loop has handled its events, and sleeps until {@code wake} at most. */
  public void sleeps(Moment wake, Moment now) {
    if (due != null) {
      paused(now.heldSince(woke), now);
      due = wake.isBefore(now) ? now : wake;
    }
  }

  private void paused(Duration took, Moment now) {
    record(Kind.PAUSE, "", took);
    if (took.compareTo(NOTABLE_PAUSE) > 0) {
      Moment began = now.minus(took);
      if (began.since(resumed).compareTo(NOTABLE_PAUSE) > 0) { // else the last one goes on
        pauseBegan = began;
      }
      resumed = now;
    }
  }

  /**
   * A heartbeat has come.
   *
   * @param interval between two that are broadcast
   */
  public void heard(@Nullable Peer before, @Nullable Peer after, Duration interval, Moment now) {
    if (before == null || after == null || !before.firstHeardAt().equals(after.firstHeardAt())) {
      return; // another run of its daemon
    }
    Duration announced = before.heartbeat().interval();
    Duration gap = after.heardAt().since(before.heardAt());
    if (gap.compareTo(LONGEST_SILENCE) <= 0 && !isRehearsed(before.heardAt())) {
      Duration expected = announced.compareTo(interval) > 0 ? announced : interval;
      Duration silence = awake(gap, now).minus(expected).minus(before.heartbeat().pause());
      record(Kind.SILENCE, after.card().name().text(), silence);
    }
  }

  /** A probe was answered. One that waited for the start of a daemon does not count. */
  public void roundTrip(@Nullable Peer peer, Duration took, Moment now) {
    if (peer != null && now.since(peer.firstHeardAt()).compareTo(took) >= 0) {
      record(Kind.ROUND_TRIP, peer.card().name().text(), awake(took, now));
    }
  }

  /**
   * A renewal of this lease was answered. A suspended master gets one after its lease has lapsed.
   */
  public void renewed(GroupName group, RunnerLease before, Moment now) {
    Moment answered = before.answered();
    if (answered != null && !before.ended() && !before.isDisarmed()) {
      Duration age = now.heldSince(answered);
      aged(group, before.timing(), age, answered, now);
    }
  }

  /** This lease has lapsed, or was revoked because its machine did not notice that. */
  public void lost(GroupName group, RunnerLease lease, Moment now) {
    Moment answered = lease.answered();
    if (answered != null) {
      Duration age = now.heldSince(answered);
      Duration soft = lease.timing().soft();
      aged(group, lease.timing(), age.compareTo(soft) < 0 ? soft : age, answered, now);
    }
  }

  private void aged(GroupName group, Timing lease, Duration age, Moment answered, Moment now) {
    if (isRehearsed(answered)) {
      return;
    }
    Delay oldest = oldestLeaseToday.get(group);
    if (oldest == null
        || age.compareTo(oldest.took()) > 0
        || !oldest.limit().equals(lease.soft())) {
      Delay delay = new Delay(Kind.LEASE, group.text(), age, lease.soft(), wallMillis());
      oldestLeaseToday.put(group, delay);
      keep(delay);
    }
    // An election takes as long as the profile says, so it tells nothing about another profile.
    if (leader != null && !answered.isBefore(leaderSince)) {
      record(Kind.RENEWAL, group.text(), awake(age, now).minus(lease.renew()));
    }
  }

  /** The leader that confirms leases now; null if none does. */
  public void follows(@Nullable NodeId current, Moment now) {
    if (!Objects.equals(current, leader)) {
      leader = current;
      leaderSince = now;
    }
  }

  /** Leaves out the silences and late renewals that begin before {@code end}. */
  public void rehearsesUntil(Moment end) {
    rehearsalEnds = end;
  }

  private boolean isRehearsed(Moment began) {
    return rehearsalEnds != null && began.isBefore(rehearsalEnds);
  }

  /** What another thread or process has measured. */
  public void measured(Kind kind, Duration took) {
    record(kind, "", took);
  }

  /**
   * A wait that has just ended, without this daemon's own pause if that is what it ended with. An
   * earlier pause explains nothing: the wait went on after it.
   */
  private Duration awake(Duration time, Moment now) {
    return time.minus(recentPause(now));
  }

  /** The pause of this daemon that has just ended; zero if there was none. */
  public Duration recentPause(Moment now) {
    boolean catchingUp = now.since(resumed).compareTo(CATCHING_UP) <= 0;
    return catchingUp ? resumed.since(pauseBegan) : Duration.ZERO;
  }

  private void record(Kind kind, String about, Duration took) {
    if (took.compareTo(longestToday.getOrDefault(kind, Duration.ZERO)) > 0) {
      longestToday.put(kind, took);
      keep(new Delay(kind, about, took, Duration.ZERO, wallMillis()));
    }
  }

  private void keep(Delay delay) {
    recent.merge(delay.series(), delay, (a, b) -> a.took().compareTo(b.took()) > 0 ? a : b);
  }

  /** Whether {@link #step} has anything to do. */
  public boolean isDue(boolean ends, Moment now) {
    return due == null || ends != ending || now.since(stepped).compareTo(STEP_INTERVAL) >= 0;
  }

  /**
   * Begins a new day, and saves when that is due.
   *
   * @param ends the daemon has begun to stop or to hand over, so it saves at once
   */
  public void step(boolean ends, Moment now) {
    due = due == null ? now : due;
    stepped = now;
    long day = DelayHistory.day(wallMillis());
    if (day != today) {
      today = day;
      history();
      longestToday.clear();
      oldestLeaseToday.clear();
    }
    String latest = file.failure();
    if (latest != null && failure == null) {
      warnings.accept(
          "The longest delays are not saved: " + latest + ". koi tries again each minute.");
    }
    failure = latest;
    boolean saves = ends ? !ending : now.since(saved).compareTo(SAVE_INTERVAL) >= 0;
    ending = ends;
    if (saves && (unsaved || failure != null || !recent.isEmpty())) {
      DelayHistory current = history();
      if (unsaved || failure != null) {
        file.replace(() -> DelayCodec.encode(current));
        unsaved = false;
        saved = now;
      }
    }
  }

  /** For {@code koi doctor}. */
  public DelaysView view() {
    return DelaysView.of(history(), wallMillis());
  }

  private DelayHistory history() {
    DelayHistory next = history.with(recent.values(), wallMillis());
    recent.clear();
    unsaved |= !next.equals(history);
    history = next;
    return history;
  }

  private long wallMillis() {
    return clock.wall().toEpochMilli();
  }
}
