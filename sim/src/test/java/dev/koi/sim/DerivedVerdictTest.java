package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.port.Disk;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The verdict follows from predicted failovers, and status names each cause once. */
@Tag("long")
class DerivedVerdictTest {

  private record EmptyDisk(Disk real) implements Disk {
    @Override
    public byte @Nullable [] read(String name) {
      return null;
    }

    @Override
    public void save(String name, byte[] content, long ticket) {
      real.save(name, content, ticket);
    }
  }

  private static GroupCluster ledByA(GroupCluster cluster) {
    cluster.ask(Request.about(Command.MEMBER_TRANSFER, "a"));
    cluster.settle();
    cluster.move("default", "a");
    cluster.settle();
    return cluster;
  }

  @Test
  void theLastStandbyIsNotDrainedOrStoppedUnderOk() {
    GroupCluster cluster = ledByA(new GroupCluster(""));
    cluster.order(Request.about(Command.DRAIN, "b"));
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.OK);
    cluster.order(Request.about(Command.STOP, "c"));
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(cluster.problems().getFirst()).startsWith("No standby can take over default");
    assertThat(cluster.problems().getLast()).startsWith("b: Drained");
    cluster.order(Request.about(Command.UNDRAIN, "b"));
    assertThat(cluster.status().verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void aMasterThatReceivesNothingIsNotBlamedOnItsDisk() {
    GroupCluster cluster = ledByA(new GroupCluster(""));
    cluster.move("default", "c");
    cluster.world.network.cut(0, 2, 0, true);
    cluster.world.network.cut(1, 2, 0, true);
    cluster.settle();
    assertThat(cluster.problems())
        .filteredOn(text -> !text.contains("unguarded"))
        .containsExactly("c: it is heard, but receives nothing from a");
    assertThat(
            cluster
                .await(cluster.send("c", Request.of(Command.STATUS)))
                .status()
                .problems()
                .toString())
        .doesNotContain("disk");
  }

  @Test
  void aLostReplicaIsOneProblem() {
    GroupCluster cluster = ledByA(GroupCluster.replicated(false));
    cluster.node("c").killDaemon();
    cluster.settle();
    assertThat(cluster.status().problems())
        .filteredOn(each -> !each.notice() && !each.effect())
        .extracting(StatusView.Problem::node)
        .containsExactly("c");
    assertThat(cluster.status().problems())
        .anyMatch(each -> each.effect() && each.text().contains("would wait for c"));
  }

  @Test
  void aReplacedNodeStaysOutOfStatusWhenItsReplacementIsSilent() {
    GroupCluster cluster = ledByA(new GroupCluster(""));
    String replaced = cluster.status().nodes().getLast().id();
    cluster.node("c").killDaemon();
    cluster.node("c").loseJournal();
    cluster.ports = (_, given) -> Exchanged.disk(given, new EmptyDisk(given.disk()));
    cluster.node("c").startDaemon();
    cluster.settle();
    String replacement = cluster.status().nodes().getLast().id();
    assertThat(replacement).isNotEqualTo(replaced);
    cluster.node("c").killDaemon();
    cluster.settle();
    assertThat(cluster.status().nodes())
        .filteredOn(node -> node.name().equals("c"))
        .extracting(StatusView.Node::id)
        .containsExactly(replacement);
  }

  @Test
  void aRemovedNodeLeavesStatusAtOnce() {
    GroupCluster cluster = ledByA(new GroupCluster(""));
    cluster.node("c").killDaemon();
    cluster.settle();
    assertThat(cluster.status().nodes()).hasSize(3);
    cluster.order(Request.about(Command.MEMBER_REMOVE, "c"));
    assertThat(cluster.status().nodes())
        .extracting(StatusView.Node::name)
        .containsExactly("a", "b");
    assertThat(cluster.problems()).noneMatch(text -> text.startsWith("c: "));
  }
}
