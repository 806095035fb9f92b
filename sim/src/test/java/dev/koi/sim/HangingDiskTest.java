package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Claim;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.StatusView.Problem;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that hangs reports no failure: what is to be saved never is, and nobody says so. */
class HangingDiskTest {

  private static final Duration SOON = Duration.ofSeconds(2);

  private final Set<SimNode> hanging = new HashSet<>();
  private final Set<SimNode> full = new HashSet<>();

  /** The one with the hanging disk is up the longest, so it would be chosen; leader or not. */
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHealthyStandbyIsMasterThoughTheDiskOfABetterOneHangs(boolean store) {
    int leading = 0;
    for (long seed = 0; seed < 8; seed++) {
      Distance far = new Distance(seed, store);
      far.restart(this::onDiskThatMayHang);
      SimNode master = far.master();
      List<SimNode> others = far.nodes.stream().filter(node -> node != master).toList(); // the older first
      hanging.add(others.getFirst());
      leading += leads(others.getFirst()) ? 1 : 0;
      far.ask(Request.about(Command.STOP, master.name()), List.of(far.address(master.index())));
      far.pass(SOON);
      assertThat(others.getLast().scripts().isMaster()).as("seed " + seed).isTrue();
    }
    assertThat(leading).as("leaders whose disk hung").isPositive();
  }

  /** It can write down no release: so it renews its lease no more, and time frees the group. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMasterWhoseDiskHangsHandsOverAllTheSameAndCanBeStopped(boolean store) {
    Distance far = new Distance(1, store);
    far.restart(this::onDiskThatMayHang);
    SimNode master = far.master();
    SimNode other = far.nodes.stream().filter(node -> node != master).findFirst().orElseThrow();
    hanging.add(master);
    far.ask(Request.about(Command.PROMOTE, other.name()), List.of(far.address(other.index())));
    far.pass(Duration.ofSeconds(5));
    assertThat(far.nodes).anyMatch(node -> node != master && node.scripts().isMaster());
    master.tell(new Event.Stop("its machine is shut down"));
    far.pass(Duration.ofSeconds(30));
    assertThat(master.inspect()).as("it ended").isNull();
  }

  /** It was promoted, and its disk fills up or hangs just when it begins anew. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatARunLeftGoesDownThoughTheNextOneCannotWrite(boolean hangs) {
    Distance far = new Distance(1);
    far.restart(this::onDiskThatMayHang);
    SimNode master = far.master();
    master.killDaemon(); // without guards here: its services live on
    (hangs ? hanging : full).add(master);
    master.startDaemon();
    far.pass(Duration.ofSeconds(5));
    assertThat(master.scripts().isMaster()).isFalse();
    assertThat(far.nodes).anyMatch(node -> node.scripts().isMaster());
  }

  /** What koi says of a disk that reports its failures, and that nobody need restart anything. */
  @Test
  void whatCannotBeSavedIsTriedAgainByItself() throws MalformedResponse {
    Distance far = new Distance(1);
    far.nodes.forEach(node -> node.badDisks(true));
    Optional<Problem> told = Optional.empty();
    for (int i = 0; told.isEmpty() && i < 200; i++) {
      far.ask(Request.about(Command.PROMOTE, i % 2 == 0 ? "a" : "b"), far.addresses());
      told = unsaved(far);
    }
    assertThat(told).get().extracting(Problem::next).asString().contains("koi keeps trying");
    far.nodes.forEach(node -> node.badDisks(false));
    far.pass(SOON);
    assertThat(unsaved(far)).isEmpty();
  }

  private static Optional<Problem> unsaved(Distance far) throws MalformedResponse {
    String line = Distance.line(far.ask(Request.of(Command.STATUS), far.addresses()));
    StatusView view = ApiJson.response(line).status();
    List<Problem> problems = view == null ? List.of() : view.problems();
    return problems.stream().filter(p -> p.text().contains("cannot be saved")).findFirst();
  }

  private static boolean leads(SimNode node) {
    Inspection inspection = node.inspect();
    return inspection != null && inspection.claim() instanceof Claim.Leading;
  }

  private Ports onDiskThatMayHang(SimNode node, Ports p) {
    Disk disk =
        new ForwardingDisk(p.disk()) {
          @Override
          public void save(String name, byte[] content, long ticket) {
            if (full.contains(node)) {
              node.tell(new Event.SaveFailed(ticket, "no space left on device"));
            } else if (!hanging.contains(node)) {
              super.save(name, content, ticket);
            }
          }
        };
    return Exchanged.disk(p, disk);
  }
}
