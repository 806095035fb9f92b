package dev.koi.core.heard;

import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.Promise;
import dev.koi.core.message.Seat;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The last that was heard of a node; of this node itself too, so that no rule needs a special case.
 *
 * @param heardAt when its latest heartbeat arrived
 * @param report its latest report, null before the first of this start
 * @param reportedAt when that arrived; null before the first
 * @param tempo how fast its clock runs
 * @param firstHeardAt when the first heartbeat of this run arrived
 * @param otherRunAt when another run of the node was last known to live beside this one; null if none was
 * @param lateSince since when all its reports have said that its guards are late; null if the last has not
 */
public record Peer(
    Heartbeat heartbeat,
    Moment heardAt,
    @Nullable Report report,
    @Nullable Moment reportedAt,
    Tempo tempo,
    Moment firstHeardAt,
    @Nullable Moment otherRunAt,
    @Nullable Moment lateSince) {

  /** A run that is heard for the first time. */
  public Peer(
      Heartbeat heartbeat,
      Moment heardAt,
      @Nullable Report report,
      @Nullable Moment reportedAt,
      Tempo tempo) {
    this(heartbeat, heardAt, report, reportedAt, tempo, heardAt, null, null);
  }

  /** A node that is heard for the first time. */
  static Peer begin(Heartbeat heartbeat, Moment now) {
    return new Peer(heartbeat, now, null, null, Tempo.begin(now, heartbeat.card().uptime()));
  }

  Peer heard(Heartbeat next, Moment now) {
    Tempo compared = tempo.heard(now, next.card().uptime());
    return new Peer(next, now, report, reportedAt, compared, firstHeardAt, otherRunAt, lateSince);
  }

  Peer reported(Report next, Moment now) {
    return new Peer(
        heartbeat, heardAt, next, now, tempo, firstHeardAt, otherRunAt, lateSince(this, next, now));
  }

  static @Nullable Moment lateSince(@Nullable Peer before, @Nullable Report next, Moment now) {
    if (next == null || !next.guards().late()) {
      return null;
    }
    return before == null || before.lateSince == null ? now : before.lateSince;
  }

  Peer heardLast(Moment then) {
    return new Peer(heartbeat, then, report, reportedAt, tempo, firstHeardAt, otherRunAt, lateSince);
  }

  Peer unmuted() {
    return new Peer(
        heartbeat.unmuted(), heardAt, report, reportedAt, tempo, firstHeardAt, otherRunAt, lateSince);
  }

  Peer otherRunHeard(Moment at) {
    return new Peer(heartbeat, heardAt, report, reportedAt, tempo, firstHeardAt, at, lateSince);
  }

  /** Whether another run of its node was heard beside this one within that time. */
  public boolean isDuplicated(Moment now, Duration within) {
    return otherRunAt != null && now.since(otherRunAt).compareTo(within) <= 0;
  }

  /**
   * Whether this run has been heard for longer than {@code wait}, and no other run of its node in that time.
   * Until then it may be a clone whose source lives (SAFETY E6b).
   */
  public boolean isSoleFor(Duration wait) {
    Moment since = otherRunAt == null ? firstHeardAt : firstHeardAt.max(otherRunAt);
    return heardAt.waitedSince(since).compareTo(wait) > 0;
  }

  public Card card() {
    return heartbeat.card();
  }

  public NodeId id() {
    return card().id();
  }

  /** The store that it belongs to, null if to none. */
  public @Nullable UUID home() {
    Seat seat = heartbeat.seat();
    return seat == null ? null : seat.home();
  }

  /** Whether its store has a leader, as far as it knows. That follows nobody, and says that it leads. */
  public boolean isLedInStore() {
    Seat seat = heartbeat.seat();
    return seat != null && (seat.follows() != 0 || heartbeat.claim() instanceof Claim.Leading);
  }

  /** Whether it was heard within {@code patience}, and the silence that it announced. */
  public boolean isFresh(Moment now, Duration patience) {
    return now.since(heardAt).minus(heartbeat.silence()).compareTo(patience) <= 0;
  }

  /** The last moment at which {@link #isFresh} holds. */
  public Moment freshUntil(Duration patience) {
    return heardAt.plus(heartbeat.silence()).plus(patience);
  }

  /** What it said about a group, null if nothing. */
  public @Nullable GroupReport group(GroupName name) {
    return report == null ? null : report.group(name);
  }

  /** Whether it runs services, and has not said since its start how they are. */
  public boolean isStarting() {
    return card().runner() && (report == null || report.groups().isEmpty());
  }

  /** How its guards are, as far as it has said. */
  public Safeguards guards() {
    return report == null ? Safeguards.NONE : report.guards();
  }

  /** Its own problems, as far as it has said. */
  public NodeHealth health() {
    return report == null ? NodeHealth.NONE : report.health();
  }

  /** Its promise for a group, null if it made none since it started. */
  public @Nullable Promise promise(GroupName name) {
    for (Promise promise : heartbeat.promises()) {
      if (promise.group().equals(name)) {
        return promise;
      }
    }
    return null;
  }

  /**
   * Whether this elector would confirm a new holder of the group, as far as can be known from what
   * it said. Only spares useless rounds: the elector decides by its own book.
   */
  public boolean isFreeFor(GroupName group, Moment now) {
    if (isMute(now)) {
      return false;
    }
    Promise promise = promise(group);
    return promise == null
        || promise.released()
        || (!promise.pinned()
            && promise.age().plus(now.waitedSince(heardAt)).compareTo(promise.timing().electorWait()) > 0);
  }

  /** Whether this elector started too short a time ago to confirm anybody (SAFETY B1). */
  public boolean isMute(Moment now) {
    return heartbeat.mute().compareTo(now.waitedSince(heardAt)) > 0;
  }

  /** How long its daemon has been up by now. */
  public Duration uptime(Moment now) {
    return card().uptime().plus(now.since(heardAt));
  }

  /** Time since a service of the group failed there, null if none did. */
  public @Nullable Duration sinceFailure(GroupName name, Moment now) {
    GroupReport group = group(name);
    if (group == null || group.sinceFailure() == null || reportedAt == null) {
      return null;
    }
    return group.sinceFailure().plus(now.since(reportedAt));
  }
}
