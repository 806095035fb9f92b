package dev.koi.core.elector;

import static java.time.Duration.ZERO;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.Promise;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.util.List;

/** Builds what nodes say about group db. Each is an elector and a runner that follows a. */
final class Peers {

  private Peers() {}

  static Heartbeat heartbeat(Incarnation run, Machine machine, Promise... promises) {
    NodeName name = new NodeName(Cast.letter(run.node()));
    Card card =
        new Card(
            run, name, true, true, 0, "1", ZERO, machine, HighWater.NONE, FeatureLevel.INITIAL);
    Claim claim = new Claim.Following(Cast.node("a"));
    return new Heartbeat(card, claim, null, List.of(promises), ZERO, List.of(), 0, 0, null);
  }

  static GroupReport report(Held held, List<ServiceReport> services) {
    NodeState state = held == null ? NodeState.SLAVE : NodeState.MASTER;
    return new GroupReport(
        Cast.DB,
        state,
        Epoch.NONE,
        Epoch.NONE,
        held,
        true,
        false,
        false,
        false,
        null,
        services,
        List.of());
  }

  static Heard reporting(Heard heard, String node, GroupReport report, Moment now) {
    return heard
        .heartbeat(heartbeat(Cast.run(node), Subject.machine(node)), now)
        .report(Cast.node(node), new Report(0, List.of(report), Safeguards.NONE), now);
  }

  static ElectorSettings settings(String leader, Backing backing) {
    return new ElectorSettings(
        Cast.node(leader), backing, Chamber.BEAT, Subject.FAST, ZERO, ZERO, ZERO, ZERO);
  }
}
