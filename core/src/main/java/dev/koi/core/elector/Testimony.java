package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Promise;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A person says that a node is down for good (SAFETY E6d). It names the run that holds a group, is never
 * believed before W, nor while anybody heard the node within W: whoever says it then means another node, or
 * has not looked.
 */
public final class Testimony {

  private Testimony() {}

  /** What comes of it. */
  public sealed interface Verdict {

    /** What the node holds is free. */
    record Believed(List<Change> changes) implements Verdict {

      public Believed {
        changes = List.copyOf(changes);
      }
    }

    /** It holds nothing: nobody waits for it. */
    record HoldsNothing() implements Verdict {}

    /** It was heard so long ago. */
    record WasHeard(Duration ago, Duration within) implements Verdict {}

    /** An elector hears it, though the leader does not. */
    record IsHeardBy(NodeId elector) implements Verdict {}

    /** W is not over yet. */
    record TooEarly(Duration remaining) implements Verdict {}
  }

  /** The same, for these groups only. */
  public static Verdict judge(
      Situation at, NodeId node, Iterable<GroupName> groups, Proof.ConfirmedDead word) {
    List<Change> changes = new ArrayList<>();
    for (GroupName name : groups) {
      GroupState group = at.agreed().group(name);
      Holder holder = group.holder();
      if (holder == null || !holder.node().equals(node)) {
        continue;
      }
      Verdict objection = objection(at, name, holder);
      if (objection != null) {
        return objection;
      }
      changes.add(
          new Change.Released(name, group.epoch(), holder.incarnation(), word, at.wallMillis()));
    }
    return changes.isEmpty() ? ofStandby(at, node) : new Verdict.Believed(changes);
  }

  /** Nothing would change, but the person must learn that the node is not down. */
  private static Verdict ofStandby(Situation at, NodeId node) {
    Duration wait = at.timing(GroupName.DEFAULT).electorWait();
    Peer peer = at.heard().peer(node);
    if (peer != null && peer.isFresh(at.now(), at.settings().patience())) {
      return new Verdict.WasHeard(at.now().waitedSince(peer.heardAt()), wait);
    }
    for (Peer elector : at.heard().freshElectors(at.now(), at.settings().patience())) {
      if (elector.heartbeat().hears().contains(node)) {
        return new Verdict.IsHeardBy(elector.id());
      }
    }
    return new Verdict.HoldsNothing();
  }

  private static @Nullable Verdict objection(Situation at, GroupName name, Holder holder) {
    Duration wait = holder.timing().electorWait();
    Peer peer = at.heard().peer(holder.node());
    // Then it is the holder's disk that came back, not the holder.
    boolean elsewhere =
        peer != null && (holder.isElsewhere(peer.card().machine()) || isLaterBoot(peer, holder));
    Duration ago = peer == null || elsewhere ? null : at.now().waitedSince(peer.heardAt());
    if (ago != null && ago.compareTo(wait) <= 0) {
      return new Verdict.WasHeard(ago, wait);
    }
    for (Peer elector : at.heard().freshElectors(at.now(), at.settings().patience())) {
      boolean hears = elector.heartbeat().hears().contains(holder.node());
      if ((hears && !elsewhere) || hasConfirmed(elector, name, holder, at.now())) {
        return new Verdict.IsHeardBy(elector.id());
      }
    }
    Desk desk = at.leadership().desk(name, at.agreed().group(name));
    // Who listens for less than W cannot know who was heard within it.
    Moment since = at.leadership().began();
    Moment sign = desk == null ? since : new Elector(at).lastSign(name, desk).max(since);
    Duration waited = at.now().waitedSince(sign);
    return waited.compareTo(wait) <= 0 ? new Verdict.TooEarly(wait.minus(waited)) : null;
  }

  /** Under class fence a boot frees nothing by itself, so a person must be able to. */
  private static boolean isLaterBoot(Peer peer, Holder holder) {
    return !peer.card().incarnation().boot().equals(holder.incarnation().boot())
        && peer.isSoleFor(holder.timing().electorWait());
  }

  /** Within W, and perhaps for another leader, whom the holder hears. */
  private static boolean hasConfirmed(Peer elector, GroupName name, Holder holder, Moment now) {
    Promise promise = elector.promise(name);
    return promise != null
        && promise.holder().equals(holder.incarnation())
        && promise.age().plus(now.waitedSince(elector.heardAt())).compareTo(holder.timing().electorWait())
            <= 0;
  }
}
