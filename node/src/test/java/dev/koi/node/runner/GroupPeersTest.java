package dev.koi.node.runner;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message.Heartbeat;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.links.Path;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupPeersTest {

  private static final GroupName GROUP = new GroupName("db");
  private static final Moment START = Moment.ofMillis(0);

  private final List<Path> paths = new ArrayList<>();
  private Heard heard = Heard.NOBODY;
  private Agreed agreed = Agreed.EMPTY;

  private void hear(String name, boolean runner, String... hosts) {
    NodeId id = new NodeId(new UUID(0, name.charAt(0)));
    Incarnation run = new Incarnation(id, new UUID(0, 1), 1);
    Card card =
        new Card(
            run,
            new NodeName(name),
            true,
            runner,
            0,
            "1",
            Duration.ZERO,
            null,
            HighWater.NONE,
            FeatureLevel.INITIAL);
    card = card.withDistant(name.equals("d"));
    Claim claim = new Claim.Listening();
    heard =
        heard.heartbeat(
            new Heartbeat(card, claim, agreed, List.of(), Duration.ZERO, List.of(), 1, 0, null),
            START);
    for (String host : hosts) {
      InetAddress address = InetAddress.ofLiteral(host);
      Path.Origin origin =
          address.isMulticastAddress() ? Path.Origin.MULTICAST : Path.Origin.LEARNED;
      paths.add(new Path(id, new InetSocketAddress(address, 1), origin, START, null, null));
    }
  }

  private static List<NodeName> names(String... names) {
    return Stream.of(names).map(NodeName::new).toList();
  }

  private String peers(int seconds, String... members) {
    return new GroupPeers(new NodeName("a"), agreed, names(members), heard, paths)
        .describe(GROUP, Moment.ofMillis(seconds * 1000L));
  }

  @Test
  void aLinkListsThisNodeAndSilentMembersButNoWitness() {
    hear("b", true, "10.0.2.1");
    hear("w", false, "10.0.3.1");
    GroupPeers peers =
        new GroupPeers(new NodeName("a"), agreed, names("a", "b", "c", "w"), heard, paths);
    assertThat(peers.linked(List.of(GROUP), true, START)).isEqualTo("db/a= db/b=10.0.2.1 db/c=");
    assertThat(peers.linked(List.of(GROUP), false, START)).endsWith("db/c= ...");
  }

  @Test
  void aDemotionWaitsForADistantNodeOnlyIfTheMoveNamesIt() {
    hear("b", true, "10.0.2.1", "10.0.9.1");
    hear("d", true, "10.0.4.1", "10.0.9.1");
    assertThat(distantAddresses()).isEqualTo("10.0.4.1");
    agreed = agreed.replay(new Change.Steered(GROUP, false, new NodeId(new UUID(0, 'd'))));
    assertThat(distantAddresses()).isEmpty();
  }

  private String distantAddresses() {
    return new GroupPeers(new NodeName("a"), agreed, names(), heard, paths).distantAddresses(GROUP);
  }

  @Test
  void otherRunnersAreListedWithAllTheirAddresses() {
    hear("a", true, "10.0.1.1");
    hear("b", true, "10.0.2.1", "fd00::2", "239.0.0.1");
    hear("w", false, "10.0.9.1");

    assertThat(peers(1, "a", "w")).isEqualTo("b=10.0.2.1,fd00::2");
  }

  @Test
  void aSilentNodeStaysListedOnlyWhileItIsAMember() {
    hear("b", true, "10.0.2.1");

    assertThat(peers(31, "a", "b", "c")).isEqualTo("b= c=");
    assertThat(peers(31, "a", "c")).isEqualTo("c=");
  }

  @Test
  void nodesThatMayNotRunTheGroupAreLeftOut() {
    hear("b", true, "10.0.2.1");
    hear("c", true, "10.0.3.1");
    GroupSpec group =
        new GroupSpec(
            GroupSpec.Type.SCRIPT,
            GroupSpec.Origin.FILE,
            Timing.of(ofSeconds(1), ofSeconds(3), ofSeconds(4), ofSeconds(1)),
            names("a", "c"),
            List.of(),
            null,
            new TreeSet<>(),
            false);
    ClusterSpec spec =
        new ClusterSpec(
            2,
            new TreeMap<>(Map.of(GROUP, group)),
            new TreeMap<>(),
            new TreeSet<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            ClusterSpec.NO_END);
    agreed = new Agreed(1, false, new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), spec);

    assertThat(peers(1, "a", "b", "c", "d")).isEqualTo("c=10.0.3.1");
  }
}
