package dev.koi.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.wire.api.StatusView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplicaNoticesTest {
  private static List<String> notices(ReplicaFacts master, ReplicaFacts standby) {
    NodeName a = new NodeName("a");
    return ReplicaNotices.of(
            new GroupName("db"), a, new TreeMap<>(Map.of(a, master, new NodeName("b"), standby)))
        .stream()
        .map(StatusView.Problem::text)
        .toList();
  }

  private static ReplicaFacts settings(String pending, Map<String, Integer> digests) {
    return new ReplicaFacts(
        pending, false, new TreeMap<>(digests), null, null, List.of(), List.of(), false);
  }

  private static ReplicaFacts copies(String... sole) {
    return new ReplicaFacts(
        null, false, null, null, null, List.of("/x", "/y"), List.of(sole), false);
  }

  @Test
  void formerDataIsOneNoticeThatNamesWritesAtStake() {
    assertThat(notices(copies(), copies()))
        .containsExactly("Former data of db is set aside on a, b");
    assertThat(notices(copies(), copies("/y")))
        .singleElement()
        .asString()
        .endsWith("a, b; that on b may hold acknowledged writes that the master lacks");
  }

  @Test
  void aSettingWhoseRestartIsPendingIsNoDifference() {
    var master = settings("x, y; its program was replaced", Map.of("x", 1, "y", 1, "z", 1));
    assertThat(notices(master, settings(null, Map.of("x", 2))))
        .singleElement()
        .asString()
        .endsWith("the master a: z");
  }

  @Test
  void aFileDiffersOnlyIfBothNameIt() {
    var master = settings(null, Map.of("/pg_hba.conf", 1));
    assertThat(notices(master, settings(null, Map.of("/pg_hba.conf", 2))))
        .containsExactly("The node's own pg_hba.conf for db differs from that of the master a");
    assertThat(notices(master, settings(null, Map.of()))).isEmpty();
  }
}
