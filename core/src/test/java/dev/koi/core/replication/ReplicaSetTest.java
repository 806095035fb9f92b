package dev.koi.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaSetTest {

  @ParameterizedTest
  @CsvSource({
    "a b c, 1, b c, 1, MASTER QUORUM QUORUM",
    "a b c, 2, b c, 2, MASTER SYNC SYNC",
    "a b c, 1, b c, 2, MASTER QUORUM QUORUM",
    "a b c, 1, b, 1, MASTER QUORUM LEAVING",
    "a b, 1, b, 1, MASTER SYNC ASYNC",
    "a b, 0, b, 1, MASTER QUORUM ASYNC",
    "a b c, 0, b c, 0, MASTER ASYNC ASYNC",
  })
  void aStandbyIsSynchronousOnlyIfItHasEveryAcknowledgedWrite(
      String members, int required, String standbys, int count, String parts) {
    ReplicaSet set =
        new ReplicaSet(
            1,
            new Epoch(1),
            replicas("a").first(),
            Position.ZERO,
            true,
            replicas(members),
            required,
            new SyncAssignment(1, replicas(standbys), count),
            List.of());
    assertThat(Stream.of("a", "b", "c").map(name -> set.partOf(Cast.node(name)).name()))
        .containsExactly(parts.split(" ", -1));
  }

  private static SortedSet<Replica> replicas(String names) {
    return Stream.of(names.split(" ", -1))
        .map(name -> new Replica(Cast.node(name), new NodeName(name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
