package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration.Endpoint;
import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PeerSightingsTest {
  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final Endpoint OLD = new Endpoint("10.0.0.2", 1);
  private static final Endpoint NEW = new Endpoint("10.0.0.22", 1);

  private static final Endpoint VIP = new Endpoint("10.0.0.10", 1);

  private Set<Endpoint> ofMasters = Set.of();
  private PeersFile file = new PeersFile(List.of(A, B), List.of(OLD));

  /** Node a has started with its file, and hears b at these addresses. */
  private List<Endpoint> after(Set<Endpoint> live, Set<Endpoint> silent) {
    Set<NodeName> heard = Set.of(VIP).containsAll(live) ? Set.of(A) : Set.of(A, B);
    PeerSightings seen =
        new PeerSightings(
            heard, live, Set.copyOf(file.addresses()), live, silent, Set.of(VIP.host()), ofMasters);
    file = PeersFile.parse(seen.next(file, List.of(A, B), new TreeMap<>(Map.of(B, OLD))).text());
    return file.addresses();
  }

  @Test
  void theAddressOfAServiceIsNotLearned() {
    assertThat(after(Set.of(VIP), Set.of(OLD))).containsExactly(OLD);
    assertThat(after(Set.of(VIP, NEW), Set.of(OLD))).containsExactly(NEW);
  }

  @Test
  void oneThatWasRecordedIsDroppedOnceItsMasterIsHeardThere() {
    file = new PeersFile(List.of(A, B), List.of(VIP), List.of(OLD));
    assertThat(after(Set.of(VIP, NEW), Set.of())).containsExactly(VIP, NEW);
    ofMasters = Set.of(VIP);

    assertThat(after(Set.of(VIP), Set.of())).containsExactly(NEW);
  }

  @Test
  void theFileFollowsANodeToItsNewAddressAndBack() {
    assertThat(after(Set.of(), Set.of(OLD))).containsExactly(OLD);
    assertThat(after(Set.of(NEW), Set.of())).containsExactly(OLD, NEW);
    assertThat(after(Set.of(NEW), Set.of(OLD))).containsExactly(NEW);
    assertThat(after(Set.of(), Set.of(NEW))).containsExactly(NEW);
    assertThat(after(Set.of(OLD), Set.of(NEW))).containsExactly(OLD);
  }
}
