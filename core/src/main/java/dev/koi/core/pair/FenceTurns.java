package dev.koi.core.pair;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Keeps two nodes that cannot hear each other from fencing at the same time (SAFETY P5). A power
 * switch carries out an order even if its sender is off by then. So both nodes divide the silence
 * into turns of {@code fence.delay}: the leader has the even ones, and the other node the odd ones.
 * An agent starts only at the beginning of a turn, which leaves the rest to the device.
 */
public final class FenceTurns {
  /** The kernel may report a lost link this late, which is longer than W in the fast profiles. */
  private static final Duration LINK_NOTICED = Duration.ofSeconds(1);

  private static final long NONE = -1;

  private long turn = NONE;

  /** To be called at every step. Returns whether a turn has just begun that this node may use. */
  boolean advance(PairFacts facts, PeerProbes probes) {
    // The peer's turns go on while this process pauses. Only the shortest turns begin anew then:
    // they are for devices that act at once.
    boolean shortest = facts.times().fenceDelay().compareTo(facts.times().silence()) <= 0;
    Duration silence = shortest ? probes.silence(facts.now()) : probes.sinceContact(facts.now());
    long before = turn;
    turn = turnAt(silence, facts.times());
    return turn != NONE && turn != before && probes.isSilent(facts) && mayUse(facts);
  }

  /** The silence after which the node that does not lead has its first turn. */
  public static Duration followersTurn(Duration wait, Duration delay) {
    Duration length = Collections.max(List.of(wait, delay));
    return firstTurn(wait, length).plus(length);
  }

  private static Duration firstTurn(Duration wait, Duration length) {
    return Collections.max(List.of(wait, Collections.min(List.of(LINK_NOTICED, length))));
  }

  private static long turnAt(Duration silence, PairFacts.Times times) {
    Duration elapsed = silence.minus(firstTurn(times.silence(), times.fenceDelay()));
    return elapsed.isPositive() ? (elapsed.toNanos() - 1) / times.fenceDelay().toNanos() : NONE;
  }

  private boolean mayUse(PairFacts facts) {
    if (facts.ability() == ServingAbility.NONE) {
      return false;
    }
    if (facts.view().actsAlone()) {
      return turn % 2 == 0 && (turn > 0 || facts.ability() == ServingAbility.FULL);
    }
    // A partition during a transfer of the lead leaves no leader. The candidate then goes last.
    boolean candidate = facts.self().equals(facts.raft().ballot().vote());
    return turn % 2 == 1 && (turn > 1 || !candidate);
  }
}
