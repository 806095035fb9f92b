package dev.koi.core.message;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change of master: from the end of an epoch to the next promotion. The history also keeps a
 * suspension in this form, which ends with the same master and epoch.
 *
 * @param ended the epoch of the old master
 * @param cause the word of a {@code Cause}; another version may know more
 * @param by who gave the order that caused it, and {@code reason} why
 * @param end null while the group has no master
 * @param evidence from how many events it was assembled
 * @param startUnobserved nobody saw the old master go, so it may have begun long before {@code
 *     began}
 * @param suspension tells the suspensions of one epoch apart; 0 for a change of master
 */
public record Failover(
    GroupName group,
    Epoch ended,
    String from,
    Instant began,
    String cause,
    boolean planned,
    String why,
    @Nullable String by,
    @Nullable String reason,
    @Nullable End end,
    List<Step> steps,
    int evidence,
    boolean startUnobserved,
    long suspension) {

  /** With the limits on texts, an entry fits into one message. */
  public static final int MOST_STEPS = 32;

  /** It is a step, so that earlier releases keep it and pass it on. */
  private static final String REMOVAL = "removal";

  public Failover {
    List<Step> kept = new ArrayList<>(steps);
    if (kept.size() > MOST_STEPS) {
      kept.subList(MOST_STEPS / 2, kept.size() - MOST_STEPS / 2).clear();
    }
    steps = List.copyOf(kept);
  }

  /** A change of master. */
  public Failover(
      GroupName group,
      Epoch ended,
      String from,
      Instant began,
      String cause,
      boolean planned,
      String why,
      @Nullable String by,
      @Nullable String reason,
      @Nullable End end,
      List<Step> steps,
      int evidence,
      boolean startUnobserved) {
    this(
        group,
        ended,
        from,
        began,
        cause,
        planned,
        why,
        by,
        reason,
        end,
        steps,
        evidence,
        startUnobserved,
        0);
  }

  public boolean isSuspension() {
    return suspension != 0;
  }

  /** The same, ended by the removal of its group. */
  public Failover removedAt(Instant date) {
    Duration after = Duration.ofMillis(Math.max(0, Duration.between(began, date).toMillis()));
    List<Step> all = new ArrayList<>(steps);
    all.add(new Step(REMOVAL, null, null, after, Duration.ZERO, false, null));
    return new Failover(
        group,
        ended,
        from,
        began,
        cause,
        planned,
        why,
        by,
        reason,
        null,
        all,
        evidence + 1,
        startUnobserved);
  }

  /** How long after its beginning the group was removed; null unless that has ended it. */
  public @Nullable Duration removedAfter() {
    return end == null && !steps.isEmpty() && steps.getLast().name().equals(REMOVAL)
        ? steps.getLast().start()
        : null;
  }

  private boolean endsWithin(Duration time) {
    return end != null && end.outage().compareTo(time) < 0;
  }

  /** The new master, and for how long there was none. */
  public record End(String to, Epoch epoch, Duration outage) {}

  /**
   * A phase, or a script if it names a service.
   *
   * @param start since the failover began
   */
  public record Step(
      String name,
      @Nullable String node,
      @Nullable String service,
      Duration start,
      Duration took,
      boolean failed,
      @Nullable String output) {}

  /** The same on every node. */
  public String id() {
    return group + "-" + ended + (isSuspension() ? "-" + Long.toUnsignedString(suspension) : "");
  }

  /**
   * Of two versions of one failover, whether this one is to be kept. A node that missed the next
   * promotion takes a later one for the end, so the earlier end is right.
   */
  public boolean isBetterThan(Failover other) {
    Duration removed = removedAfter();
    Duration otherRemoved = other.removedAfter();
    if (removed != null && otherRemoved == null) {
      return !other.endsWithin(removed);
    }
    if (removed == null && otherRemoved != null) {
      return endsWithin(otherRemoved);
    }
    End its = other.end;
    if (end == null || its == null) {
      return end != null || (its == null && evidence > other.evidence);
    }
    return end.epoch().equals(its.epoch())
        ? evidence > other.evidence
        : its.epoch().isAfter(end.epoch());
  }

  /** Equal for the versions of which neither is better. */
  public long digest() {
    long name = (group.text().hashCode() + (suspension << 32)) * 0x9E3779B97F4A7C15L;
    return ((name + ended.number()) * 1_000_003 + (end == null ? 0 : end.epoch().number())) * 1_009
        + evidence;
  }
}
