package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Promise;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import java.time.Duration;

/**
 * Whose word about the end of an epoch counts: its holder's, its guards', or a later run's (SAFETY
 * E6).
 */
public final class ReleaseEvidence {

  private ReleaseEvidence() {}

  /** Whether a release counts: its holder says it, or a later run that can know. */
  public static boolean isBelieved(LeaseView view, Released word) {
    NodeId node = word.holder().node();
    Peer speaker = view.heard().peer(node);
    boolean itself = speaker != null && speaker.card().incarnation().equals(word.holder());
    return itself || knows(view, node, word.group());
  }

  /**
   * Whether a daemon that says that an epoch may still be promoted can mean its holder: not if it
   * was begun from a copy of the holder's disk on another machine. What the holder sealed in
   * advance is its own word.
   */
  public static boolean isAtHome(Agreed agreed, Heard heard, Message.OfEpoch word) {
    Holder holder = agreed.group(word.group()).holder();
    Peer speaker = heard.peer(word.holder().node());
    return holder == null
        || speaker == null
        || speaker.card().incarnation().equals(word.holder())
        || !holder.isElsewhere(speaker.card().machine());
  }

  /**
   * Whether a node can know what became of the group's holder, should that be an earlier run of it.
   * It says it of what it has cleaned up, and that was on its own machine. Begun from a copy of the
   * holder's disk on another one it knows nothing of the first, which may live (as with SAFETY
   * E6b): then time ends the epoch, or a person. A container may have been moved, and looks the
   * same: so what it says counts only after W, which the leader alone can tell; the others take its
   * word. So does what a run of another boot says, which may be a clone that equals its source; and
   * that never replaces a fence.
   */
  public static boolean knows(LeaseView view, NodeId node, GroupName group) {
    Holder holder = view.agreed().group(group).holder();
    Peer speaker = view.heard().peer(node);
    if (speaker == null) {
      return true;
    }
    if (mayBeCloneOfPromised(view, speaker, group)) {
      return false;
    }
    if (holder == null
        || !holder.node().equals(node)
        || speaker.card().incarnation().equals(holder.incarnation())) {
      return true;
    }
    Machine machine = speaker.card().machine();
    boolean contained = machine != null && machine.contained();
    boolean booted = !speaker.card().incarnation().boot().equals(holder.incarnation().boot());
    if (holder.isElsewhere(machine) || (booted && holder.timing().kind() == GroupClass.FENCE)) {
      return false;
    }
    if (!booted && !contained) {
      return true;
    }
    boolean follows = view.situation() == null && !contained; // its own promise has been looked at
    return speaker.isSoleFor(holder.timing().electorWait())
        && (follows || isOutwaited(view, group));
  }

  /**
   * Without a store what is agreed may be lost or behind, so the electors' promises say who may
   * hold.
   */
  private static boolean mayBeCloneOfPromised(LeaseView view, Peer speaker, GroupName group) {
    for (Peer elector : view.heard().electors()) {
      Promise promise = elector.promise(group);
      if (promise == null
          || promise.released()
          || !promise.holder().node().equals(speaker.id())
          || promise.holder().boot().equals(speaker.card().incarnation().boot())) {
        continue;
      }
      Duration wait = promise.timing().electorWait();
      Duration age = promise.age().plus(view.now().waitedSince(elector.heardAt()));
      if (!speaker.isSoleFor(wait) || age.compareTo(wait) <= 0) {
        return true;
      }
    }
    return false;
  }

  private static boolean isOutwaited(LeaseView view, GroupName group) {
    Situation situation = view.situation();
    return situation != null && !view.now().isBefore(Elector.earliestLapse(situation, group));
  }

  static Change.Released release(Situation situation, Released word) {
    Proof proof = proof(situation.heard(), word);
    long at = proof instanceof Proof.Demoted ? 0 : situation.wallMillis();
    return new Change.Released(word.group(), word.epoch(), word.holder(), proof, at);
  }

  private static Proof proof(Heard heard, Released word) {
    Incarnation holder = word.holder();
    Peer speaker = heard.peer(holder.node());
    boolean later = speaker != null && !speaker.card().incarnation().equals(holder);
    return switch (word.by()) {
      case DAEMON -> later ? new Proof.Restarted() : new Proof.Demoted();
      case STOPPING_DAEMON -> new Proof.Stopped();
      case GUARDS -> new Proof.TakenDown();
    };
  }
}
