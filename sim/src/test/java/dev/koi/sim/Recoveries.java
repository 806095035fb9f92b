package dev.koi.sim;

import static java.util.Objects.requireNonNull;

import dev.koi.core.agreed.HighWater;
import dev.koi.core.name.MemberId;
import dev.koi.core.raft.Members;
import dev.koi.core.recovery.Recovery;
import dev.koi.node.consensus.RecoveredState;
import dev.koi.node.port.Ledger;
import java.util.List;
import java.util.UUID;

/** The recovery commands on a simulated node. */
final class Recoveries {

  private Recoveries() {}

  static void forceNewCluster(SimNode node) {
    node.killDaemon();
    Ledger.Found old = requireNonNull(node.ledger().found());
    RecoveredState state = RecoveredState.replay(old.stored().snapshot(), old.stored().log());
    UUID store = new UUID(old.cluster().getMostSignificantBits() + 1, node.index());
    Recovery.readmit(
        state.image().store(), state.firstIndex(), state.members().electors(), _ -> true, store);
    MemberId member = new MemberId(old.member().name(), store);
    node.ledger()
        .install(
            new Ledger.Found(store, member, state.journalFor(Members.of(List.of(member)))),
            new Ledger.Origin(Recovery.origin(state.image().agreed()), null));
    node.startDaemon();
  }

  static void rejoin(SimNode node) {
    node.killDaemon();
    UUID left = requireNonNull(node.ledger().found()).cluster();
    node.ledger().install(null, new Ledger.Origin(HighWater.NONE, left));
    node.startDaemon();
  }
}
