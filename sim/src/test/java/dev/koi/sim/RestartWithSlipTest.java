package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.StatusView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class RestartWithSlipTest {

  @Test
  void aStandbyThatRestartsWithAnotherFileLeavesTheGroupAlone() {
    String good = GroupCluster.section("db", "prefer a");
    Map<String, String> files = new HashMap<>();
    GroupCluster cluster =
        new GroupCluster(3, true, node -> files.getOrDefault(node, good), UnaryOperator.identity());
    cluster.settle();
    assertThat(cluster.masters("db")).containsExactly("a");
    long epoch = cluster.group("db").epoch();

    String old = GroupCluster.section("db", "runners c");
    for (String text : List.of(good.replace("group", "grup"), "", old, good.replace("db", "dv"))) {
      files.put("c", text);
      cluster.restart("c");
      cluster.settle();
      assertThat(cluster.masters("db")).as(text).containsExactly("a");
      assertThat(cluster.group("db").epoch()).as(text).isEqualTo(epoch);
      assertThat(cluster.status().groups()).extracting(StatusView.Group::name).doesNotContain("dv");
    }
    assertThat(cluster.masters("dv")).isEmpty();
    assertThat(cluster.problems().toString()).contains("c: group dv", "did you mean db?");
  }
}
