package dev.koi.wire.raft;

import com.google.protobuf.ByteString;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.raft.PairConfig;
import dev.koi.core.raft.RaftMessage;
import dev.koi.wire.datagram.Fields;
import dev.koi.wire.proto.RaftProto;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;

/** The fields that only a pair writes, in both directions. */
final class PairFields {
  private PairFields() {}

  static RaftProto.Pair config(PairConfig pair) {
    RaftProto.Pair.Builder b = RaftProto.Pair.newBuilder().setTiebreak(tiebreak(pair.tiebreak()));
    pair.tokens()
        .forEach((name, token) ->
            b.addTokens(RaftProto.Token.newBuilder().setName(name.text()).setToken(token)));
    pair.ancestors().forEach(store -> b.addAncestors(Fields.uuid(store)));
    return b.build();
  }

  static PairConfig config(RaftProto.Pair p, SortedSet<MemberId> members) {
    List<NodeName> names = members.stream().map(MemberId::name).distinct().toList();
    Fields.require(members.size() == 2 && names.size() == 2, "a pair has two members");
    SortedMap<NodeName, Long> tokens = new TreeMap<>();
    p.getTokensList().forEach(token -> tokens.put(new NodeName(token.getName()), token.getToken()));
    Fields.require(names.containsAll(tokens.keySet()), "a token belongs to a member");
    PairConfig pair =
        new PairConfig(tiebreak(p.getTiebreak()), tokens, ancestors(p.getAncestorsList()));
    Fields.require(pair.isSet(), "a pair has a tiebreak");
    return pair;
  }

  static RaftProto.PairProbe probe(RaftMessage.PairProbe m) {
    RaftProto.PairProbe.Builder b =
        RaftProto.PairProbe.newBuilder()
            .setReply(m.reply())
            .setNonce(m.nonce())
            .setWanted(tiebreak(m.wanted()))
            .setDiscarded(m.discarded())
            .setPeerVotes(m.peerVotes())
            .setRejoined(m.rejoined());
    m.ancestors().forEach(store -> b.addAncestors(Fields.uuid(store)));
    return b.build();
  }

  static RaftMessage.PairProbe probe(RaftProto.PairProbe p) {
    return new RaftMessage.PairProbe(
        p.getReply(),
        p.getNonce(),
        tiebreak(p.getWanted()),
        p.getDiscarded(),
        p.getPeerVotes(),
        p.getRejoined(),
        ancestors(p.getAncestorsList()));
  }

  private static List<UUID> ancestors(List<ByteString> stores) {
    Fields.require(stores.size() <= PairConfig.MAX_ANCESTORS, "a store has few ancestors");
    return stores.stream().map(Fields::uuid).toList();
  }

  private static RaftProto.Tiebreak tiebreak(Tiebreak tiebreak) {
    return switch (tiebreak) {
      case NONE, GATEWAY -> RaftProto.Tiebreak.TIEBREAK_NONE;
      case MANUAL -> RaftProto.Tiebreak.TIEBREAK_MANUAL;
      case FENCE -> RaftProto.Tiebreak.TIEBREAK_FENCE;
    };
  }

  private static Tiebreak tiebreak(RaftProto.Tiebreak p) {
    return switch (p) {
      case TIEBREAK_NONE -> Tiebreak.NONE;
      case TIEBREAK_MANUAL -> Tiebreak.MANUAL;
      case TIEBREAK_FENCE -> Tiebreak.FENCE;
      case UNRECOGNIZED -> throw new UnknownContent();
    };
  }
}
