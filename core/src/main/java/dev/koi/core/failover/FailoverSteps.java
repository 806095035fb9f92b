package dev.koi.core.failover;

import static dev.koi.core.failover.FailoverAssembly.atLeastZero;
import static dev.koi.core.failover.RecentEvents.epochOf;
import static dev.koi.core.failover.RecentEvents.nodeOf;
import static dev.koi.core.failover.RecentEvents.textOf;

import dev.koi.core.event.Told;
import dev.koi.core.event.What;
import dev.koi.core.message.EventDetail.ScriptRun;
import dev.koi.core.message.Failover.Step;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the phases and scripts of one failover. */
final class FailoverSteps {

  static final String GRANT = "grant";

  /** A script begins in the same turn as its phase, and a little before that is noted. */
  private static final Duration SAME_TURN = Duration.ofMillis(50);

  private final Moment began;
  private final List<Step> steps = new ArrayList<>();

  FailoverSteps(Moment began) {
    this.began = began;
  }

  /** By their start; a phase stands before its scripts. */
  List<Step> sorted() {
    return steps.stream()
        .sorted(Comparator.comparingLong(step -> step.start().toMillis()))
        .toList();
  }

  /** From the first sign to the end of the old epoch. */
  void loss(
      String from, Cause cause, @Nullable Told noticed, @Nullable Told fault, RecentEvents ending) {
    Told recalled = ending.of(What.RECALLED).first();
    Told demoting = ending.of(What.DEMOTING).first();
    Told demoted = ending.of(What.DEMOTED).first();
    Told fencing = ending.coded(EventDetails.FENCING).first();
    Told lapsed = ending.of(What.LAPSED).first();
    Told released = ending.of(What.RELEASED).first();
    boolean lost = cause == Cause.NODE_LOST || cause == Cause.DAEMON_LOST;
    Moment known = lost && noticed != null ? noticed.at() : began;
    if (fault != null) {
      add("detection", from, began, fault, true);
    } else if (lost && noticed != null) {
      add("detection", noticed.by().name().text(), began, noticed, false);
    }
    if (recalled != null) {
      add("recall", from, recalled, demoting, false);
    }
    if (demoting != null) {
      add("demotion", from, demoting, demoted, false);
    }
    for (Told doubt : ending.of(What.UNCONFIRMED, What.CUT).all()) {
      if (!doubt.equals(fencing)) {
        String what = doubt.happening().what();
        add(what, from, doubt.at(), doubt, what.equals(What.UNCONFIRMED.word()));
      }
    }
    if (fencing != null) {
      add("lease wait", from, known, fencing, false);
      add("fencing", from, fencing.at(), released == null ? fencing : released, false);
    } else if (lapsed != null) {
      add("lease wait", from, known, lapsed, false);
    } else if (released != null) {
      add("release", from, demoted == null ? known : demoted.at(), released, false);
    }
  }

  /** The old master was suspended until it gave up. */
  void suspension(Told suspended, RecentEvents ending) {
    Told end = ending.of(What.DEMOTING, What.CUT, What.RELEASED, What.LAPSED).first();
    add("suspension", nodeOf(suspended), suspended, end, false);
  }

  /** The election of a leader, if one was needed meanwhile. */
  void election(RecentEvents cluster) {
    Told won = cluster.of(What.LEADER).last();
    if (won != null) {
      Told lost = cluster.of(What.LEADER_LOST, What.DAEMON_GONE).between(began, won.at()).first();
      add("election", nodeOf(won), lost == null ? won.at() : lost.at(), won, false);
    }
  }

  /** From the end of the old epoch through every grant. */
  void succession(@Nullable Told over, RecentEvents attempts, RecentEvents meanwhile) {
    Told free = over;
    for (Told granted : attempts.of(What.GRANTED).all()) {
      if (free != null && granted.happening().detail().code().equals(EventDetails.REPLICA)) {
        steps.add(step("positions", null, free.at(), granted.at(), false, null));
      }
      RecentEvents own = attempts.in(epochOf(granted));
      attempt(own);
      free = own.of(What.RELEASED, What.LAPSED, What.WITHDRAWN).first();
    }
    for (Told promoting : attempts.of(What.PROMOTING).all()) {
      RecentEvents own = attempts.in(epochOf(promoting));
      if (own.of(What.GRANTED).first() == null) {
        attempt(own);
      }
    }
    for (Told blocked : meanwhile.of(What.NO_MASTER).all()) {
      RecentEvents later = meanwhile.of(What.NO_MASTER, What.GRANTED).between(blocked.at(), null);
      add("blocked", null, blocked, later.where(told -> !told.equals(blocked)).first(), false);
    }
    for (Told note : meanwhile.of(What.MOVE_UNDONE, What.DATA_LOSS_ACCEPTED).all()) {
      add(note.happening().what(), nodeOf(note), note.at(), note, true);
    }
  }

  /** The grant and the promotion of one epoch. */
  void attempt(RecentEvents own) {
    Told granted = own.of(What.GRANTED).first();
    Told promoting = own.of(What.PROMOTING).first();
    Told promoted = own.of(What.PROMOTED).first();
    Told failed = own.of(What.DEMOTING, What.RELEASED, What.LAPSED, What.WITHDRAWN).first();
    if (granted != null) {
      add(GRANT, nodeOf(granted), granted, promoting == null ? promoted : promoting, false);
    }
    Told start = promoting == null ? granted : promoting;
    if (promoted != null) {
      Duration took = promoted.happening().took();
      Moment since = took == null ? promoted.at() : promoted.at().minus(took);
      steps.add(step("promotion", nodeOf(promoted), since, promoted.at(), false, null));
    } else if (start != null && failed != null) {
      add("promotion", nodeOf(start), start.at(), failed, true);
    }
  }

  /** The scripts of these events that began with the failover or later. */
  void scripts(RecentEvents events) {
    for (Told told : events.all()) {
      String node = told.by().name().text();
      for (ScriptRun run : told.happening().detail().scripts()) {
        Moment start = told.at().minus(run.beganAgo());
        if (!start.plus(SAME_TURN).isBefore(began)) {
          Duration offset = atLeastZero(start.since(began));
          for (Step phase : steps) {
            Duration early = phase.start().minus(offset);
            boolean itsPhase = phase.name().equals("demotion") || phase.name().equals("promotion");
            if (itsPhase
                && node.equals(phase.node())
                && early.isPositive()
                && early.compareTo(SAME_TURN) < 0) {
              offset = phase.start();
            }
          }
          steps.add(
              new Step(
                  run.action(),
                  node,
                  run.service(),
                  offset,
                  run.took(),
                  run.failed(),
                  run.output()));
        }
      }
    }
  }

  /** A phase that is described by the event that ends it. */
  private void add(String name, @Nullable String node, Moment start, Told end, boolean failed) {
    steps.add(step(name, node, start, end.at(), failed, textOf(end)));
  }

  /** A phase that is described by the event that begins it. */
  private void add(
      String name, @Nullable String node, Told start, @Nullable Told end, boolean failed) {
    steps.add(
        step(name, node, start.at(), (end == null ? start : end).at(), failed, textOf(start)));
  }

  private Step step(
      String name,
      @Nullable String node,
      Moment start,
      Moment end,
      boolean failed,
      @Nullable String text) {
    return new Step(
        name,
        node,
        null,
        atLeastZero(start.since(began)),
        atLeastZero(end.since(start)),
        failed,
        text);
  }
}
