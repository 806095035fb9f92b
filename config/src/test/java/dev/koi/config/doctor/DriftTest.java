package dev.koi.config.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.NodeFacts.Item;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DriftTest {
  @Test
  void theFenceDelayIsComparedOnlyBetweenTheNodesThatReportIt() {
    Item quorum = new Item("", "cluster.quorum", "not set");
    SortedMap<String, List<Item>> nodes = new TreeMap<>();
    nodes.put("a", List.of(quorum, new Item("", "fence.delay", "22s")));
    nodes.put("b", List.of(quorum, new Item("", "fence.delay", "5s")));
    nodes.put("c", List.of(quorum));
    assertThat(Drift.of(nodes))
        .containsExactly(new Drift.Difference("", "fence.delay", "22s on a; 5s on b"));
  }
}
