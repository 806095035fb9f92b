package dev.koi.core.gateway;

import static dev.koi.core.heard.NodeBuilder.HEARTBEAT;
import static dev.koi.core.heard.NodeBuilder.NOW;
import static dev.koi.core.name.Cast.DB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Specs;
import dev.koi.core.gateway.AddressWatch.Role;
import dev.koi.core.heard.NodeBuilder;
import dev.koi.core.message.Held.Phase;
import dev.koi.core.message.ReportBuilder;
import dev.koi.core.name.Cast;
import dev.koi.core.name.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** SAFETY P9 and P10, as a sees it. Unchanged, a and b hear each other and are ready standbys. */
class PeerFactsTest {

  private static final NodeId A = Cast.node("a");

  private final NodeBuilder a = new NodeBuilder("a");
  private final NodeBuilder b = NodeBuilder.node("b", node -> node.hears = List.of(A));
  private final ReportBuilder own = a.group(DB);
  private final ReportBuilder theirs = b.group(DB);

  private PeerFacts facts() {
    return PeerFacts.of(NodeBuilder.heard(a, b), A, HEARTBEAT, NOW);
  }

  private Role role(boolean addressUp, Change... changes) {
    return facts().role(own.build(), addressUp, Specs.agreed(changes), A);
  }

  @Test
  void aMasterIsAloneAfterTwoMissingHeartbeatsOrWhenItsPeerDoesNotHearIt() {
    own.holds(Phase.PROMOTED);
    b.silence = HEARTBEAT.multipliedBy(2);
    assertThat(role(true)).isEqualTo(Role.MASTER);
    b.silence = HEARTBEAT.multipliedBy(3);
    assertThat(role(true)).isEqualTo(Role.MASTER_ALONE);
    assertThat(facts().peerHeard()).isTrue();
    b.silence = HEARTBEAT;
    b.hears = List.of();
    assertThat(role(true)).isEqualTo(Role.MASTER_ALONE);
    b.fallSilent();
    assertThat(facts().peerHeard()).isFalse();
  }

  @Test
  void aNodeThatWouldNotTakeTheGroupSendsNoProbes() {
    assertThat(role(false)).isEqualTo(Role.CANDIDATE);
    assertThat(role(false, new Change.Maintained(true))).isEqualTo(Role.IDLE);
    assertThat(role(false, new Change.Drained(A, true))).isEqualTo(Role.IDLE);
    assertThat(role(false, new Change.Steered(DB, true, null))).isEqualTo(Role.IDLE);
    own.ready = false;
    assertThat(role(false)).isEqualTo(Role.IDLE);
  }

  @Test
  void aThirdElectorEndsTheTiebreak() {
    PeerFacts three =
        PeerFacts.of(NodeBuilder.heard(a, b, new NodeBuilder("c")), A, HEARTBEAT, NOW);
    assertThat(three.role(own.build(), false, Specs.agreed(), A)).isEqualTo(Role.IDLE);
  }

  @Test
  void aNodeIsAStandbyOnlyWhileItsPeerIsPromoted() {
    theirs.holds(Phase.PROMOTING);
    assertThat(role(false)).isEqualTo(Role.IDLE);
    theirs.holds(Phase.PROMOTED);
    assertThat(role(false)).isEqualTo(Role.STANDBY);
    theirs.holds(Phase.DEMOTING);
    assertThat(role(false)).isEqualTo(Role.CANDIDATE);
  }

  @Test
  void aPeerThatCouldTakeAGroupIsTakingOverUntilItIsPromoted() {
    Change drained = new Change.Drained(Cast.node("b"), true);
    assertThat(facts().isPeerTakingOver(Specs.agreed(drained))).isFalse();
    assertThat(facts().isPeerTakingOver(Specs.agreed())).isTrue();
    theirs.holds(Phase.PROMOTING);
    assertThat(facts().isPeerTakingOver(Specs.agreed())).isTrue();
    theirs.holds(Phase.PROMOTED);
    assertThat(facts().isPeerTakingOver(Specs.agreed())).isFalse();
    b.fallSilent();
    assertThat(facts().isPeerTakingOver(Specs.agreed())).isFalse();
  }

  @Test
  void onlyAPeerWithTheSameAddressProbesForIt() {
    String address = "address 192.0.2.10";
    own.resources = List.of(address);
    assertThat(facts().peerLacks(DB, address)).isTrue();
    assertThat(facts().peerProbes(own.build())).isFalse();
    theirs.resources = own.resources;
    assertThat(facts().peerLacks(DB, address)).isFalse();
    assertThat(facts().peerProbes(own.build())).isTrue();
  }
}
