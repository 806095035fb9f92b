package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.gateway.GatewayVote;
import dev.koi.core.gateway.PeerFacts;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Held;
import dev.koi.core.message.Promise;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.time.Moment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Electors promise, and say in their heartbeats what they did (SAFETY, Bully). */
record PromisedGround(Situation at, int quorum, @Nullable GatewayVote gateway) implements Ground {

  /** What is agreed is one leader's word, and may have been lost with it. */
  @Override
  public boolean adopts() {
    return true;
  }

  /**
   * What is agreed is in memory: when all electors began anew at once, the promises on their disks are all
   * that is left of it. One of them stands for ever; so whoever it waits for must be known, and be seen.
   */
  @Override
  public Change.@Nullable Adopted remembered(GroupName name, GroupState group) {
    Promise latest = null;
    for (Peer peer : electors()) {
      Promise promise = peer.promise(name);
      boolean stands =
          promise != null
              && promise.pinned()
              && !promise.released()
              && promise.epoch().isAfter(latest == null ? group.epoch() : latest.epoch());
      latest = stands ? promise : latest;
    }
    return latest == null
        ? null
        : new Change.Adopted(name, latest.epoch(), new Holder(latest.holder(), latest.timing()));
  }

  /** Whether an elector has promised that time will not end this epoch. */
  @Override
  public boolean isPinned(GroupName name, GroupState group, Desk desk) {
    for (Peer peer : electors()) {
      Promise promise = peer.promise(name);
      if (promise != null
          && promise.pinned()
          && !promise.released()
          && promise.epoch().equals(desk.epoch())) {
        return true;
      }
    }
    return false;
  }

  /**
   * E5b: a new leader need not wait W from its election if enough electors say when they last
   * confirmed this epoch: any lease that was answered had a quorum, and two quorums meet.
   */
  @Override
  public Moment inheritedSign(GroupName name, Desk desk) {
    int said = 0;
    Moment latest = null;
    for (Peer peer : electors()) {
      Promise promise = peer.promise(name);
      if (promise == null || !promise.epoch().equals(desk.epoch())) {
        continue; // it may have forgotten: it says nothing about this epoch
      }
      said++;
      Moment confirmed = peer.heardAt().minus(promise.age());
      latest = latest == null ? confirmed : latest.max(confirmed);
    }
    if (latest == null) {
      return desk.applied();
    }
    boolean enough = quorum > 0 && said >= needed();
    return enough ? latest : latest.max(desk.applied());
  }

  @Override
  public @Nullable Obstacle tooFew() {
    int followers = at.followers();
    // The others ignore a clone, so with a quorum of one it would make itself master beside its source.
    Peer self = at.heard().peer(at.settings().self());
    boolean duplicated = self != null && self.isDuplicated(at.now(), at.longestWait());
    int needed = duplicated ? Math.max(2, needed()) : needed();
    if (followers < needed && gateway != null && gateway.displaced()) {
      return new Obstacle.AddressInUse();
    }
    return followers < needed ? new Obstacle.NoQuorum(followers, needed) : null;
  }

  @Override
  public @Nullable Obstacle bound(GroupName name, GroupState group) {
    int free = 0;
    for (Peer peer : electors()) {
      boolean isFree = peer.isFreeFor(name, at.now()) || at.leadership().frees(peer.promise(name));
      free += isFree && !peer.isMute(at.now()) ? 1 : 0; // a release does not end the wait after a start
    }
    if (gateway != null && !gateway.free().contains(name)) {
      return at.lacksPeer() ? new Obstacle.AddressNotFree() : promisesStand(free, 2);
    }
    return promisesStand(free, gateway == null || at.lacksPeer() ? needed() : 2);
  }

  private static @Nullable Obstacle promisesStand(int free, int needed) {
    return free < needed ? new Obstacle.PromisesStand(free, needed) : null;
  }

  /** To end such an epoch would revoke a master that works, as soon as the nodes hear each other again. */
  @Override
  public boolean mayRenewAlone(GroupName name, Desk desk) {
    if (gateway == null || gateway.free().contains(name) || desk.holder().equals(at.settings().self())) {
      return false;
    }
    if (at.lacksPeer()) {
      return true;
    }
    Peer holder = at.heard().peer(desk.holder());
    if (holder == null || !holder.isFresh(at.now(), at.settings().patience())) {
      return false;
    }
    Held held = PeerFacts.kept(holder.group(name));
    return holder.report() == null || (held != null && held.epoch().equals(desk.epoch()));
  }

  /** B2: above every epoch that anyone has on disk, promised, or agreed to. */
  @Override
  public Epoch next(GroupState group, Epoch highest) {
    return highest.next();
  }

  private int needed() {
    return Math.max(1, quorum);
  }

  private List<Peer> electors() {
    return at.heard().freshElectors(at.now(), at.settings().patience());
  }
}
