package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A leader knows of no runner for a group, but another elector might. It hears one that this leader is cut
 * off from: who renews is heard through others, who is to be chosen the leader must hear itself. Or its file
 * names the stronger class without which no runner takes a lease. Or its clock is the odd one.
 *
 * @param since when it was first without a candidate, null while it is not
 * @param left when it last had another one lead for this, null: never
 * @param betterSince since when another elector has seemed able to, without a break; null while none does
 */
public record Impasse(@Nullable Moment since, @Nullable Moment left, @Nullable Moment betterSince) {

  /** Nodes that have just begun, or been cut off, are mostly heard by then. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** The other one may know of none either, and hand over for the same reason. */
  private static final Duration REST = Duration.ofMinutes(1);

  /**
   * Among more nodes, one is often heard by another elector a moment sooner, as when a fleet starts. There
   * the other elector must stay ahead for {@link #PATIENCE}.
   */
  private static final int MANY_NODES = 24;

  public static final Impasse NONE = new Impasse(null, null, null);

  /**
   * What is known after a decision.
   *
   * @param leader who is to lead now; null: the same as before
   */
  public record Step(Impasse next, @Nullable Peer leader) {}

  /**
   * After a decision.
   *
   * @param mayLead whether an elector could lead in this one's place
   * @param group one that lacks a candidate; null if none does
   */
  public Step step(Situation at, @Nullable GroupName group, Predicate<Peer> mayLead) {
    if (group == null) {
      return new Step(new Impasse(null, left, null), null);
    }
    Moment begun = since == null ? at.now() : since;
    boolean rested = left == null || at.now().since(left).compareTo(REST) > 0;
    boolean due = rested && at.now().since(begun).compareTo(PATIENCE) > 0;
    Peer better = due ? whoCan(at, group, mayLead) : null;
    if (better == null) {
      return new Step(new Impasse(begun, left, null), null);
    }
    Moment ahead = betterSince == null ? at.now() : betterSince;
    return at.heard().peers().size() > MANY_NODES && at.now().since(ahead).compareTo(PATIENCE) < 0
        ? new Step(new Impasse(begun, left, ahead), null)
        : new Step(new Impasse(null, at.now(), null), better);
  }

  private static @Nullable Peer whoCan(Situation at, GroupName group, Predicate<Peer> mayLead) {
    boolean byFile = at.agreed().spec().group(group) == null; // else every leader grants the same class
    boolean isWeak = byFile && refuses(at, group, Fitness.ClassTooWeak.class);
    boolean isOdd = isOdd(at) && refuses(at, group, Fitness.ClockApart.class);
    for (Peer elector : at.heard().freshElectors(at.now(), at.settings().patience())) {
      boolean follows =
          elector.heartbeat().claim() instanceof Claim.Following f && f.leader().equals(at.settings().self());
      boolean better = isOdd || (isWeak && asksMore(at, elector)) || hearsMore(at, elector);
      if (follows && better && mayLead.test(elector)) {
        return elector;
      }
    }
    return null;
  }

  /** Whether there is a runner that is ready, but for this. */
  private static boolean refuses(Situation at, GroupName group, Class<? extends Fitness> why) {
    Candidates candidates = new Candidates(at);
    return at.heard().peers().values().stream().anyMatch(p -> why.isInstance(candidates.fitness(p, group)));
  }

  /** Most others' clocks run at another rate than this leader's. */
  private static boolean isOdd(Situation at) {
    int apart = 0;
    List<Peer> electors = at.heard().freshElectors(at.now(), at.settings().patience());
    for (Peer elector : electors) {
      apart += elector.tempo().isApart() ? 1 : 0;
    }
    return 2 * apart > electors.size();
  }

  private static boolean asksMore(Situation at, Peer elector) {
    return !at.settings().timing().kind().isAtLeast(elector.guards().asked());
  }

  private static boolean hearsMore(Situation at, Peer elector) {
    for (NodeId node : elector.heartbeat().hears()) {
      Peer known = at.heard().peer(node);
      if (known == null || (known.card().runner() && !known.isFresh(at.now(), at.settings().patience()))) {
        return true;
      }
    }
    return false;
  }
}
