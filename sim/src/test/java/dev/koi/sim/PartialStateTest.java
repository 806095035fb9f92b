package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Changed;
import dev.koi.config.Configuration;
import dev.koi.config.OnReload;
import dev.koi.config.PeersFile;
import dev.koi.config.Stated;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.name.GroupName;
import dev.koi.node.base.Settings;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.state.StateCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a runner knows in a cluster with many groups. The electors are a, b and c. */
@Tag("slow")
class PartialStateTest {

  private static final GroupName OWN = new GroupName("own");
  private static final GroupName OTHER = new GroupName("g0");

  @Test
  void aRunnerFollowsOnlyItsOwnGroupAndStillTakesItOver() throws Exception {
    String sections = section("own", "runners \"d, e\"") + sections(41, "runners \"b, c\"");
    GroupCluster cluster = new GroupCluster(5, true, _ -> sections, UnaryOperator.identity());
    cluster.settle();
    List<Disk> disks = new ArrayList<>();
    cluster.ports =
        (_, given) -> {
          disks.add(given.disk());
          return given;
        };
    cluster.restart("d");
    cluster.move("own", "e");
    for (String node : new String[] {"b", "c", "b", "c", "b", "c"}) {
      cluster.move("g0", node);
    }
    cluster.settle();

    Agreed whole = cluster.node("a").inspect().agreed();
    Agreed copy = cluster.node("d").inspect().agreed();
    assertThat(copy.revision()).isEqualTo(whole.revision());
    assertThat(copy.spec()).isEqualTo(whole.spec());
    assertThat(copy.groups()).containsOnlyKeys(GroupName.DEFAULT, OWN);
    assertThat(copy.group(OWN)).isEqualTo(whole.group(OWN));
    assertThat(whole.group(OTHER).epoch()).isGreaterThan(HighWater.of(copy).epoch());
    assertThat(
            StateCodec.decode(requireNonNull(disks.getFirst().read("state"))).highWater().epoch())
        .as("the state file has the highest epoch of any group (SAFETY E11)")
        .isEqualTo(whole.group(OTHER).epoch());

    cluster.node("e").crash();
    cluster.settle();
    assertThat(cluster.masters("own")).containsExactly("d");

    cluster.world.cut(cluster.node("d"), true);
    cluster.world.pass(Duration.ofSeconds(1));
    StatusView alone =
        requireNonNull(cluster.await(cluster.send("d", Request.of(Command.STATUS))).status());
    assertThat(alone.groups())
        .as("it does not call a group vacant of which it knows nothing")
        .filteredOn(group -> group.name().equals("g0"))
        .singleElement()
        .matches(group -> group.phase() == Phase.WAITING);
  }

  @Test
  void aRunnerThatGetsADiskFenceRegistersOnlyWithTheStateOfAllGroups() {
    String sections = section("own", "runners \"d\"") + sections(41, "runners \"b, c\"");
    GroupCluster cluster = new GroupCluster(4, true, _ -> sections, UnaryOperator.identity());
    SimScsiDisk disk = new SimScsiDisk("d");
    SimNode runner = cluster.node("d");
    Settings fenced = disk.configured(runner.settings(null));
    Configuration next = GroupCluster.withGroups(fenced, sections).configuration();
    cluster.ports =
        (node, given) -> Exchanged.files(disk.connected(node, given), reading(runner, next));
    List<Boolean> completeAtCall = new ArrayList<>();
    disk.later =
        effect -> {
          completeAtCall.add(runner.inspect().agreed().groups().containsKey(OTHER));
          cluster.world.timeline.after(Stage.MILLI, effect);
        };
    cluster.restart("d");
    cluster.move("g0", "b");
    cluster.move("g0", "c");
    cluster.settle();
    assertThat(runner.inspect().agreed().groups()).doesNotContainKey(OTHER);

    runner.tell(new Event.Reload("the test"));
    cluster.settle();
    assertThat(disk.calls).contains("d register");
    assertThat(completeAtCall).containsOnly(true);
  }

  /** Files in which the section {@code fence} is new. */
  private static ConfigFiles reading(SimNode node, Configuration next) {
    return new ConfigFiles() {
      @Override
      public void read(long ticket) {
        Settings own = node.settings(null);
        var fresh = new Reread.Fresh(next, Stated.NOTHING, own.name(), own.keys(), List.of());
        node.tell(new Event.Reread(ticket, fresh));
      }

      @Override
      public List<Changed> changes(Reread.Fresh fresh) {
        return List.of(new Changed("fence", OnReload.IN_PLACE));
      }

      @Override
      public void taken(Reread.Fresh fresh) {}

      @Override
      public void savePeers(PeersFile peers, Job<Optional<String>> job) {
        node.tell(job.ended(Optional.empty()));
      }
    };
  }

  private static String sections(int count, String line) {
    return IntStream.range(0, count)
        .mapToObj(i -> section("g" + i, line))
        .collect(Collectors.joining());
  }
}
