package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A machine is begun from a copy of a master's disk, as a clone or from a backup, while that one lives. */
@Tag("slow")
class CopiedDiskTest {

  private final Map<SimNode, byte[]> disks = new HashMap<>();

  @Test
  void whatTheCopyCleansUpSaysNothingOfTheMaster() {
    for (long seed = 0; seed < 20; seed++) {
      Distance far = new Distance(seed, true);
      far.restart((node, ports) -> recorded(ports, node, null));
      SimNode master = master(far);
      SimNode other = far.nodes.stream().filter(node -> node != master).findFirst().orElseThrow();
      other.killDaemon();
      far.gives = (node, ports) -> recorded(ports, node, disks.get(master));
      other.startDaemon();
      far.pass(Duration.ofSeconds(10)); // fails by itself when two are promoted
    }
  }

  /** M3: nothing but the holder, or proof of its end, ends what maintenance has pinned. */
  @Test
  void noCopyFreesAMasterThatIsCutOffSinceMaintenance() {
    for (long seed = 0; seed < 5; seed++) {
      Distance far = new Distance(seed, false);
      far.restart((node, ports) -> recorded(ports, node, null));
      SimNode master = master(far);
      List<SimNode> others = far.nodes.stream().filter(node -> node != master).toList();
      far.ask(Request.maintenance(true), far.addresses());
      far.pass(Duration.ofSeconds(2));
      far.cut(master, true);
      far.pass(Duration.ofSeconds(2));
      far.ask(Request.maintenance(false), others.stream().map(n -> far.address(n.index())).toList());
      SimNode copy = others.get((int) seed % 2);
      copy.killDaemon();
      far.gives = (node, ports) -> recorded(ports, node, disks.get(master));
      copy.startDaemon();
      far.pass(Duration.ofSeconds(15)); // fails by itself when two are promoted
      assertThat(master(far)).isSameAs(master);
    }
  }

  /** E6b: it may have been moved while the first one lives, and looks the same. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatAContainerSaysOfTheRunBeforeCountsOnlyAfterTheLease(boolean store) {
    for (long seed = 0; seed < 5; seed++) {
      Distance far = new Distance(seed, store);
      far.contains = true;
      SimNode master = master(far);
      SimNode other = far.nodes.stream().filter(node -> node != master).findFirst().orElseThrow();
      Epoch before = epoch(other);
      master.killDaemon();
      long killed = far.timeline.now();
      master.startDaemon();
      while (epoch(other).equals(before)) {
        far.pass(Duration.ofMillis(5));
      }
      Duration took = Duration.ofNanos(far.timeline.now() - killed);
      Timing lease = Profile.FAST.lease();
      assertThat(took).as("seed " + seed).isGreaterThan(lease.end().minus(lease.renew()));
      assertThat(took).isLessThan(Duration.ofSeconds(3));
    }
  }

  /** Time ends nothing that maintenance has pinned, so this word must count some day. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aContainerThatBeginsAnewFreesWhatItHeldInMaintenance(boolean store) {
    for (long seed = 0; seed < 5; seed++) {
      Distance far = new Distance(seed, store);
      far.contains = true;
      far.restart(far.gives);
      far.ask(Request.maintenance(true), far.addresses());
      far.pass(Duration.ofSeconds(2));
      List<SimNode> begun = seed % 2 == 0 ? far.nodes : List.of(master(far));
      begun.forEach(SimNode::killDaemon);
      begun.forEach(SimNode::startDaemon);
      far.pass(Duration.ofSeconds(5));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(10));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
    }
  }

  private static Epoch epoch(SimNode node) {
    return requireNonNull(node.inspect()).agreed().group(GroupName.DEFAULT).epoch();
  }

  private static SimNode master(Distance far) {
    var masters = far.nodes.stream().filter(node -> node.scripts().isMaster()).toList();
    assertThat(masters).hasSize(1);
    return masters.getFirst();
  }

  private Ports recorded(Ports p, SimNode node, byte @Nullable [] found) {
    Disk disk =
        new ForwardingDisk(p.disk()) {
          @Override
          public byte @Nullable [] read(String name) throws IOException {
            return found == null ? super.read(name) : found.clone();
          }

          @Override
          public void save(String name, byte[] content, long ticket) {
            disks.put(node, content.clone());
            super.save(name, content, ticket);
          }
        };
    return Exchanged.disk(p, disk);
  }
}
