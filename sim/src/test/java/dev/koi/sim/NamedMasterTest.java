package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.cli.render.GroupsText;
import dev.koi.cli.render.Look;
import dev.koi.cli.render.StatusText;
import dev.koi.cli.render.TreeText;
import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.core.message.NodeState;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.ReplicationView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every view names as master only a node whose lease is valid. */
class NamedMasterTest {

  private static final Look LOOK = new Look(Instant.EPOCH, 100, false, false);

  @Test
  void withoutAQuorumNeitherTheDemotedNorTheDeadHolderIsMaster() {
    GroupCluster cluster = new GroupCluster(GroupCluster.section("web"));
    cluster.move("default", "a");
    cluster.move("web", "b");
    List.of("b", "c").forEach(node -> cluster.node(node).crash());
    cluster.settle();

    StatusView status = cluster.status();
    assertThat(status.groups()).extracting(StatusView.Group::master).containsOnlyNulls();
    assertThat(status.groups()).extracting(StatusView.Group::lastHolder).containsExactly("a", "b");
    assertThat(StatusText.render(status, LOOK))
        .containsPattern("default +- +Waiting \\(a was the last\\)")
        .containsPattern("web +- +Waiting \\(b was the last\\)");
    assertThat(TreeText.render(status, LOOK))
        .doesNotContain("Master", ": Promoted")
        .contains("was Promoted");
    GroupsView web = requireNonNull(ask(cluster, Command.GROUP_SHOW, "web").groups());
    assertThat(GroupsText.show(web, LOOK))
        .containsPattern("master +-\n")
        .contains("b was the last");
    assertThat(GroupsText.list(web, LOOK)).containsPattern("web +\\w+ +- +Waiting");
    assertThat(requireNonNull(ask(cluster, Command.LOCAL, "web").local()).lease().toString())
        .doesNotContain("its master is");
  }

  @Test
  void aDemotedReplicaIsNotPromoting() {
    GroupCluster cluster = GroupCluster.replicated(true);
    cluster.move("default", "a");
    List.of("b", "c").forEach(node -> cluster.node(node).crash());
    cluster.settle();
    assertThat(requireNonNull(cluster.group("default").replication()).replicas())
        .extracting(ReplicationView.Node::state)
        .doesNotContain("master", "promoting");
  }

  /** With slow heartbeats, a dead node still counts as heard when its lease has run out. */
  @Test
  void aHolderThatStoppedRenewingIsNoMasterWhileItStillCountsAsHeard() {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    GroupCluster cluster =
        new GroupCluster(
            new Site(4, 3, services, true, true, true, false, 0),
            world -> world.configures = NamedMasterTest::withSlowHeartbeats);
    cluster.world.pass(Duration.ofSeconds(15));
    cluster.order(Request.about(Command.MEMBER_TRANSFER, "a"));
    cluster.move("default", "d");
    cluster.settle();
    cluster.node("d").crash();
    cluster.world.pass(Duration.ofMillis(1_200));

    StatusView status = cluster.status();
    assertThat(status.groups().getFirst())
        .extracting(StatusView.Group::master, StatusView.Group::phase)
        .containsExactly(null, Phase.WAITING);
    assertThat(status.verdict()).isEqualTo(Verdict.NO_MASTER);
    assertThat(status.nodes().getLast().state()).isEqualTo(NodeState.LIVE);
    GroupsView shown = requireNonNull(ask(cluster, Command.GROUP_SHOW, "default").groups());
    assertThat(shown.groups().getFirst().nodes()).noneMatch(n -> n.state() == NodeState.MASTER);
    var why = requireNonNull(ask(cluster, Command.WHY, "default").why()).groups().getFirst();
    assertThat(why.master()).isNull();
  }

  @Test
  void aHolderThatPromotesOrHandsOverUnderItsLeaseIsStillNamed() {
    GroupCluster cluster = new GroupCluster("");
    ScriptFaults onB = ScriptFaults.on(cluster, "b");
    cluster.move("default", "b");
    onB.hanging = "/demote";
    cluster.send("a", Request.about(Command.PROMOTE, "a"));
    cluster.world.pass(Duration.ofSeconds(1));
    assertThat(cluster.group("default"))
        .extracting(StatusView.Group::master, StatusView.Group::phase)
        .containsExactly("b", Phase.DEMOTING);
  }

  private static Settings withSlowHeartbeats(Settings s) {
    String text =
        """
        cluster { password "simulated cluster" }
        time {
          profile normal
          heartbeat_interval 700ms
          election_timeout 3s
        }
        """;
    var loaded = Loader.parse("koi.conf", text);
    Configuration slow = requireNonNull(loaded.configuration(), loaded.problems()::toString);
    Configuration c = s.configuration();
    Configuration changed =
        new Configuration(c.node(), c.cluster(), c.service(), slow.time(), c.fence(), c.groups());
    return new Settings(
        changed, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  private static Response ask(GroupCluster cluster, Command command, String group) {
    return cluster.ask(Request.ofGroup(command, group, null));
  }
}
