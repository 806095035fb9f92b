package dev.koi.node.controller;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.Leadership;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Promise;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Gear;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What a leader makes of a release: its holder says so, its guards when it is gone, or its next run. */
public final class Witness {

  private final Clock clock;
  private final Diary diary;

  public Witness(Gear gear) {
    this.clock = gear.ports().clock();
    this.diary = gear.diary();
  }

  /** Whether a release counts: its holder says it, or a later run that can know. */
  public static boolean isBelieved(ElectionSide election, Released word, Moment now) {
    NodeId node = word.holder().node();
    Peer speaker = election.heard().peer(node);
    boolean itself = speaker != null && speaker.card().incarnation().equals(word.holder());
    return itself || knows(election, node, word.group(), now);
  }

  /**
   * Whether a run may speak of an epoch of its node: not of one that was held under another boot id. Either
   * nothing of that is left, or the speaker is a clone, and has the epoch from a copy of the state file.
   */
  public static boolean maySpeakOf(@Nullable Incarnation speaker, Message.OfEpoch word) {
    return speaker != null && speaker.boot().equals(word.holder().boot());
  }

  /**
   * Whether a daemon that says that an epoch may still be promoted can mean its holder: not if it was begun
   * from a copy of the holder's disk on another machine. What the holder sealed in advance is its own word.
   */
  public static boolean isAtHome(ElectionSide election, Message.OfEpoch word) {
    Holder holder = election.agreed().group(word.group()).holder();
    Peer speaker = election.heard().peer(word.holder().node());
    return holder == null
        || speaker == null
        || speaker.card().incarnation().equals(word.holder())
        || !holder.isElsewhere(speaker.card().machine());
  }

  /**
   * Whether a node can know what became of the group's holder, should that be an earlier run of it. It says
   * it of what it has cleaned up, and that was on its own machine. Begun from a copy of the holder's disk on
   * another one it knows nothing of the first, which may live (as with SAFETY E6b): then time ends the epoch,
   * or a person. A container may have been moved, and looks the same: so what it says counts only after W,
   * which the leader alone can tell; the others take its word. So does what a run of another boot says, which
   * may be a clone that equals its source; and that never replaces a fence.
   */
  public static boolean knows(ElectionSide election, NodeId node, GroupName group, Moment now) {
    Holder holder = election.agreed().group(group).holder();
    Peer speaker = election.heard().peer(node);
    if (speaker == null) {
      return true;
    }
    if (mayBeCloneOfPromised(election, speaker, group, now)) {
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
    boolean follows = election.leadership() == null && !contained; // its own promise has been looked at
    return speaker.isSoleFor(holder.timing().electorWait()) && (follows || isOutwaited(election, group, now));
  }

  /** Without a store what is agreed may be lost or behind, so the electors' promises say who may hold. */
  private static boolean mayBeCloneOfPromised(
      ElectionSide election, Peer speaker, GroupName group, Moment now) {
    for (Peer elector : election.heard().electors()) {
      Promise promise = elector.promise(group);
      if (promise == null
          || promise.released()
          || !promise.holder().node().equals(speaker.id())
          || promise.holder().boot().equals(speaker.card().incarnation().boot())) {
        continue;
      }
      Duration wait = promise.timing().electorWait();
      Duration age = promise.age().plus(now.waitedSince(elector.heardAt()));
      if (!speaker.isSoleFor(wait) || age.compareTo(wait) <= 0) {
        return true;
      }
    }
    return false;
  }

  private static boolean isOutwaited(ElectionSide election, GroupName group, Moment now) {
    Leadership term = election.leadership();
    return term != null
        && !now.isBefore(Elector.earliestLapse(election.situation(term, now), group));
  }

  public Change.Released release(ElectionSide election, Released word) {
    Proof proof = proof(election, word);
    long at = proof instanceof Proof.Demoted ? 0 : clock.wall().toEpochMilli();
    return new Change.Released(word.group(), word.epoch(), word.holder(), proof, at);
  }

  private static Proof proof(ElectionSide election, Released word) {
    Incarnation holder = word.holder();
    Peer speaker = election.heard().peer(holder.node());
    boolean later = speaker != null && !speaker.card().incarnation().equals(holder);
    return switch (word.by()) {
      case DAEMON -> later ? new Proof.Restarted() : new Proof.Demoted();
      case STOPPING_DAEMON -> new Proof.Stopped();
      case GUARDS -> new Proof.TakenDown();
    };
  }

  /** It is to be agreed. */
  public void note(Change.Released r) {
    diary.note(
        new ElectorReason.Released(r.group(), r.epoch(), r.incarnation().node(), r.proof()));
  }
}
