package dev.koi.node.daemon;

import dev.koi.core.heard.Heard;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.node.links.Links;

/** The parts of a daemon that an answer to a person may speak of. */
record Cluster(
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
  NodeName nameOf(NodeId id) {
    return election.heard().nameOf(id, election.agreed());
  }
}
