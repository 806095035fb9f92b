package dev.koi.core.upgrade;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.elector.Backing;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Card;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the level rises without an operator: in a new cluster, and in one that had the
 * higher level before it lost what was agreed. A cluster that has worked at level 1 stays there, so
 * that its nodes can still be downgraded.
 */
public final class LevelPolicy {

  private LevelPolicy() {}

  /**
   * The level that an elector without a journal records before it founds a store. The first leader
   * commits what the founders recorded, so a crash in between loses nothing.
   *
   * @param listed the founders
   * @param heard every node that is heard, this one included
   */
  public static int ofFounders(List<NodeName> listed, List<Peer> heard) {
    List<Peer> founders =
        heard.stream()
            .filter(peer -> peer.card().elector() && listed.contains(peer.card().name()))
            .toList();
    boolean all = founders.stream().map(peer -> peer.card().name()).toList().containsAll(listed);
    boolean unfounded =
        founders.stream().allMatch(peer -> peer.heartbeat().seat() != null && peer.home() == null);
    if (founders.isEmpty() || !all || !unfounded) {
      return FeatureLevel.INITIAL;
    }
    int supported = supportedByAll(founders);
    int recorded =
        heard.stream().mapToInt(peer -> peer.card().highWater().level()).max().orElseThrow();
    return heard.stream().anyMatch(LevelPolicy::knowsEpochs)
        ? Math.min(recorded, supported)
        : supported;
  }

  /** What a leader commits before it decides anything else; null if the level is right. */
  public static Change.@Nullable LevelRaised automatic(Situation at) {
    if (at.agreed().level() >= FeatureLevel.SUPPORTED) {
      return null;
    }
    List<Peer> heard = List.copyOf(at.heard().peers().values());
    Peer self = at.heard().peer(at.settings().self());
    if (self == null) {
      return null;
    }
    int level =
        switch (at.settings().backing()) {
          case Backing.Store store ->
              withStore(
                  heard.stream().filter(peer -> store.cluster().equals(peer.home())).toList());
          case Backing.Promises promises ->
              followers(at) < Math.max(1, promises.quorum())
                  ? FeatureLevel.INITIAL
                  : withPromises(at.agreed(), heard);
        };
    level = Math.min(level, self.card().supportedLevel());
    return level > at.agreed().level() ? new Change.LevelRaised(level) : null;
  }

  /**
   * An older member would stop at the entry. One member's record is not enough: it may be from
   * elsewhere.
   */
  private static int withStore(List<Peer> members) {
    long recording = members.stream().filter(LevelPolicy::recordsGroups).count();
    return recording > members.size() - recording
        ? Math.min(FeatureLevel.GROUPS, supportedByAll(members))
        : FeatureLevel.INITIAL;
  }

  /** Without a log the level is lost when all electors restart, or while an older one leads. */
  private static int withPromises(Agreed agreed, List<Peer> heard) {
    List<Peer> all = heard.stream().filter(peer -> peer.card().elector()).toList();
    boolean isNew =
        HighWater.of(agreed).epoch().equals(Epoch.NONE)
            && heard.stream().noneMatch(LevelPolicy::knowsEpochs);
    if (isNew) {
      return supportedByAll(all);
    }
    // A node that has started alone records level 2 too. It must not raise the cluster that it then
    // joins.
    long recording = all.stream().filter(LevelPolicy::recordsGroups).count();
    long others = all.stream().filter(peer -> knowsEpochs(peer) && !recordsGroups(peer)).count();
    return recording > others ? FeatureLevel.GROUPS : FeatureLevel.INITIAL;
  }

  private static long followers(Situation at) {
    return at.heard().freshElectors(at.now(), Heard.patience(at.settings().heartbeat())).stream()
        .filter(peer -> at.settings().self().equals(peer.heartbeat().claim().leader(peer.id())))
        .count();
  }

  private static int supportedByAll(List<Peer> peers) {
    return peers.stream()
        .map(Peer::card)
        .mapToInt(Card::supportedLevel)
        .reduce(FeatureLevel.SUPPORTED, Math::min);
  }

  private static boolean recordsGroups(Peer peer) {
    return peer.card().highWater().level() >= FeatureLevel.GROUPS;
  }

  private static boolean knowsEpochs(Peer peer) {
    return !peer.card().highWater().epoch().equals(Epoch.NONE);
  }
}
