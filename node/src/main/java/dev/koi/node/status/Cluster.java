package dev.koi.node.status;

import dev.koi.core.heard.Heard;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ElectionSide;
import dev.koi.node.controller.Fences;
import dev.koi.node.guarding.Watchmen;
import dev.koi.node.links.Links;
import dev.koi.node.membership.Neighbourhood;
import dev.koi.node.quorum.raft.StoreSide;
import dev.koi.node.runner.Shelf;
import dev.koi.node.state.Memory;

/** The parts of a daemon that an answer to a person may speak of. */
public record Cluster(
    Self self,
    ElectionSide election,
    Fences fences,
    StoreSide store,
    Watchmen watchmen,
    Links links,
    Post post,
    Neighbourhood neighbourhood,
    Memory memory,
    Shelf shelf) {

  /** See {@link Heard#nameOf}. */
  public NodeName nameOf(NodeId id) {
    return election.heard().nameOf(id, election.agreed());
  }
}
