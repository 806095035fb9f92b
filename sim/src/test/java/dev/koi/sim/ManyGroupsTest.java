package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three electors, and runners that poll them and share more than 40 groups. */
@Tag("slow")
class ManyGroupsTest {

  private static final String RUNNERS = "defg";
  private static final int GROUPS = 42;

  @Test
  void aLostLeaderMovesNothingAndALostHolderIsReplaced() {
    GroupCluster cluster = cluster();
    List<List<String>> masters = masters(cluster);
    assertThat(masters).allSatisfy(each -> assertThat(each).hasSize(1));
    List<Long> epochs = epochs(cluster);

    cluster.world.pass(Duration.ofSeconds(1));
    String leader = requireNonNull(cluster.status().leader());

    cluster.node(leader).crash();
    cluster.settle();
    assertThat(masters(cluster)).isEqualTo(masters);
    cluster.node(leader).powerOn();
    cluster.node(leader).startDaemon();
    cluster.settle();
    assertThat(epochs(cluster)).isEqualTo(epochs);

    String lost = masters.getFirst().getFirst();
    cluster.node(lost).crash();
    cluster.settle();
    assertThat(masters(cluster))
        .allSatisfy(each -> assertThat(each).hasSize(1).doesNotContain(lost));
  }

  private static List<List<String>> masters(GroupCluster cluster) {
    return IntStream.range(0, GROUPS).mapToObj(i -> cluster.masters("group-" + i)).toList();
  }

  private static List<Long> epochs(GroupCluster cluster) {
    return cluster.status().groups().stream().map(group -> requireNonNull(group.epoch())).toList();
  }

  private GroupCluster cluster() {
    String sections =
        IntStream.range(0, GROUPS)
            .mapToObj(i ->
                "group group-%d {\nprofile normal\nrunners \"%c, %c\"\n}\n"
                    .formatted(i, runner(i), runner(i + 1)))
            .collect(Collectors.joining("", "cluster {\nelectors \"a, b, c\"\n}\n", ""));
    var services = List.of(Distance.service("s", null, Distance.ALL));
    Site site =
        new Site(
            3 + RUNNERS.length(), 3, services, true, true, true, false, 0, null, Profile.NORMAL);
    GroupCluster cluster =
        new GroupCluster(
            site,
            world -> world.configures = settings -> GroupCluster.withGroups(settings, sections));
    cluster.settle();
    return cluster;
  }

  private static char runner(int number) {
    return RUNNERS.charAt(number % RUNNERS.length());
  }
}
