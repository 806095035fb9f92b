package dev.koi.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Failover;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailoverListTest {

  private static Failover lost(String group, String node, int second) {
    return new Failover(
        new GroupName(group),
        new Epoch(1),
        node,
        Instant.ofEpochSecond(second),
        "node-lost",
        false,
        "",
        null,
        null,
        null,
        List.of(),
        0,
        false);
  }

  private static String first(Failover... newestFirst) {
    List<Failover> ordered =
        FailoverList.databaseFirst(List.of(newestFirst), GroupName.DEFAULT::equals);
    assertThat(ordered).containsExactlyInAnyOrder(newestFirst);
    return ordered.getFirst().group().text();
  }

  @Test
  void theDatabaseComesFirstOnlyAmongTheGroupsOfTheLatestLoss() {
    assertThat(first(lost("pool", "a", 61), lost("default", "a", 60))).isEqualTo("default");
    assertThat(first(lost("pool", "b", 61), lost("default", "a", 60))).isEqualTo("pool");
    assertThat(first(lost("pool", "a", 61), lost("default", "a", 10))).isEqualTo("pool");
  }
}
