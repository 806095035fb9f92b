package dev.koi.node.quorum.raft;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Seat;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * At which node a member of the store is: by its heartbeats, or where its letters came from. A node whose
 * state file was lost comes back under another id, with its store. The one that it was is remembered for half
 * an hour, and is not where the member is.
 */
final class Places {

  private final Map<UUID, Place> places = new HashMap<>();

  private record Place(NodeId node, Moment heardAt) {}

  void learn(Heard heard) {
    for (Peer peer : heard.members()) {
      Seat seat = peer.heartbeat().seat();
      if (seat != null) {
        learn(seat.member(), new Place(peer.id(), peer.heardAt()));
      }
    }
  }

  /** A letter of its came from there. */
  void learn(MemberId member, NodeId node, Moment now) {
    learn(member.drawn(), new Place(node, now));
  }

  private void learn(UUID member, Place place) {
    places.merge(member, place, (old, fresh) -> fresh.heardAt().isBefore(old.heardAt()) ? old : fresh);
  }

  /** Null while nothing came from it. */
  @Nullable NodeId of(MemberId member) {
    Place place = places.get(member.drawn());
    return place == null ? null : place.node();
  }
}
