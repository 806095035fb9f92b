package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.base.Settings;
import dev.koi.node.links.AddressText;
import dev.koi.node.port.Datagrams;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView.Problem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A clone of a running node boots: same name, machine id, state file and journal, and another boot
 * id (SAFETY E6b). {@link Distance#pass} fails by itself when two nodes are promoted.
 */
class ClonedNodeTest {

  private static final int SEEDS = 2;
  private static final List<Shape.Service> SERVICES =
      List.of(Distance.service("s", null, Distance.ALL));

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  @Tag("long")
  void aCloneOfTheMasterIsReportedAndDisturbsNothing(boolean store, boolean sameAddress)
      throws Exception {
    for (long seed : SeedRange.of(0, SEEDS)) {
      Lab lab = new Lab(seed, store, null);
      SimNode master = lab.far.master();
      Epoch epoch = epoch(master);
      SimNode clone = lab.bootCloneOf(master, sameAddress);
      lab.far.pass(Duration.ofSeconds(5));

      assertThat(lab.far.master()).as("seed " + seed).isSameAs(master);
      assertThat(epoch(master)).as("seed " + seed).isEqualTo(epoch);
      assertThat(lab.duplicates(master))
          .isNotEmpty()
          .allSatisfy(problem -> {
            assertThat(problem.text())
                .contains(lab.address(master), lab.address(sameAddress ? master : clone));
            assertThat(problem.next()).contains("Stop koinode on the copy");
          });

      clone.crash();
      lab.far.pass(Duration.ofSeconds(5));
      assertThat(lab.duplicates(master)).isEmpty();
      assertThat(epoch(master)).isEqualTo(epoch);
    }
  }

  /** The master is no elector, so it polls and hears no other runner. */
  @ParameterizedTest
  @Tag("slow")
  @ValueSource(booleans = {false, true})
  void aCloneOfAPollingMasterIsReportedAndDoesNotShortenItsLease(boolean sameAddress)
      throws Exception {
    Lab lab = new Lab(0, new Site(7, 5, SERVICES, true, false, true, false, 0), null);
    lab.far.ask(Request.ofGroup(Command.MOVE, "default", "g"), List.of(lab.far.address(0)));
    SimNode master = lab.far.master();
    assertThat(master.name()).isEqualTo("g");
    Epoch epoch = epoch(master);
    lab.bootCloneOf(master, sameAddress);
    lab.far.pass(Duration.ofSeconds(10));

    assertThat(lab.far.master()).isSameAs(master);
    assertThat(epoch(master)).isEqualTo(epoch);
    assertThat(lab.duplicates(lab.far.nodes.get(5))).isNotEmpty();

    lab.far.cut(master, true);
    lab.far.pass(Duration.ofSeconds(5));
    lab.far.end();
    assertThat(lab.far.master()).isNotSameAs(master);
  }

  @Test
  @Tag("long")
  void aCloneOfAVoterLeavesTheStoreAndTheMasterAlone() throws Exception {
    for (int voter = 0; voter < 5; voter += 2) {
      Lab lab = new Lab(0, true, null);
      SimNode master = lab.far.master();
      Epoch epoch = epoch(master);
      SimNode source = lab.far.nodes.get(voter);
      lab.bootCloneOf(source, false);
      lab.far.pass(Duration.ofSeconds(3));
      assertThat(lab.duplicates(source)).hasSize(1);
      lab.far.ask(Request.maintenance(true), List.of(lab.far.address(master.index())));
      lab.far.pass(Duration.ofSeconds(1));
      assertThat(requireNonNull(source.inspect()).agreed().maintenance()).isTrue();
      assertThat(epoch(master)).isEqualTo(epoch);
    }
  }

  /** To the others this looks exactly like a reboot. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCloneThatTakesOverTheMastersAddressDoesNotShortenItsLease(boolean store) {
    for (long seed : SeedRange.of(0, SEEDS)) {
      Lab lab = new Lab(seed, store, null);
      SimNode master = lab.far.master();
      lab.bootCloneOf(master, true);
      lab.far.cut(master, true);
      lab.far.pass(Duration.ofSeconds(5));
      lab.far.end();
      assertThat(lab.far.master()).isNotSameAs(master);
    }
  }

  @Test
  void aNewBootIdDoesNotReplaceTheFence() {
    Agent agent = new Agent();
    agent.works = false;
    Lab lab = new Lab(0, true, agent);
    SimNode master = lab.far.master();
    Epoch epoch = epoch(master);
    SimNode clone = lab.bootCloneOf(master, true);
    lab.far.cut(master, true);
    lab.far.pass(Duration.ofSeconds(8));
    assertThat(agent.asked).contains(master.name());
    assertThat(lab.far.nodes)
        .filteredOn(node -> node != clone)
        .allSatisfy(node -> assertThat(epoch(node)).isEqualTo(epoch));
  }

  @Test
  void withoutAQuorumAnIgnoredCloneDoesNotPromoteItself() {
    Lab lab = new Lab(0, false, null);
    SimNode master = lab.far.master();
    lab.settings.computeIfPresent(master.name(), (_, settings) -> withoutQuorum(settings));
    SimNode clone = lab.bootCloneOf(master, false);
    lab.far.pass(Duration.ofSeconds(8));
    lab.far.end();
    assertThat(clone.scripts().isMaster()).isFalse();
  }

  private static Settings withoutQuorum(Settings s) {
    Configuration c = s.configuration();
    Configuration.Cluster old = c.cluster();
    Configuration.Cluster cluster =
        new Configuration.Cluster(
            old.id(),
            0,
            old.password(),
            null,
            old.transport(),
            old.electors(),
            old.snapshotPeriod(),
            null,
            Tiebreak.NONE,
            null);
    Configuration changed = new Configuration(c.node(), cluster, c.service(), c.time(), null);
    return new Settings(
        changed, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  private static Epoch epoch(SimNode node) {
    return requireNonNull(node.inspect()).agreed().group(GroupName.DEFAULT).epoch();
  }

  /** Five electors, whose disks are recorded so that one machine can boot as a clone of another. */
  private static final class Lab {

    private static final long LATENCY_NANOS = 200_000;

    final Distance far;
    final Map<String, Settings> settings = new HashMap<>();
    private final Map<SimNode, byte[]> states = new HashMap<>();
    private final Map<SimNode, Ledger.Found> journals = new HashMap<>();
    private @Nullable SimNode clone;
    private @Nullable InetSocketAddress shared;

    Lab(long seed, boolean store, @Nullable Agent agent) {
      this(seed, new Site(5, SERVICES, store, false), agent);
    }

    Lab(long seed, Site site, @Nullable Agent agent) {
      far = new Distance(seed, site, agent);
      far.configures =
          given -> {
            settings.put(given.name().text(), given);
            return given;
          };
      far.gives = this::recording;
      far.nodes.forEach(SimNode::killDaemon);
      far.nodes.forEach(SimNode::startDaemon);
      far.pass(Duration.ofSeconds(5));
    }

    SimNode bootCloneOf(SimNode source, boolean sameAddress) {
      SimNode machine =
          far.nodes.stream()
              .filter(node -> node != source && node != far.master())
              .findFirst()
              .orElseThrow();
      machine.crash();
      far.pass(Duration.ofSeconds(2));
      Settings s = requireNonNull(settings.get(source.name()));
      far.configures =
          own ->
              new Settings(
                  s.configuration(),
                  s.name(),
                  s.keys(),
                  s.transport(),
                  own.boot(),
                  s.machine(),
                  s.version());
      far.gives = (_, ports) -> copied(source, ports);
      clone = machine;
      shared = sameAddress ? far.address(source.index()) : null;
      machine.powerOn();
      machine.startDaemon();
      return machine;
    }

    List<Problem> duplicates(SimNode asked) throws MalformedResponse {
      var outcome = far.ask(Request.of(Command.STATUS), List.of(far.address(asked.index())));
      return requireNonNull(ApiJson.response(Distance.line(outcome)).status()).problems().stream()
          .filter(problem -> problem.text().startsWith("Two running nodes"))
          .toList();
    }

    String address(SimNode node) {
      return AddressText.of(far.address(node.index()));
    }

    private Ports recording(SimNode node, Ports p) {
      Ledger ledger = p.ledger();
      if (ledger != null) {
        journals.put(node, requireNonNull(ledger.found()));
      }
      Disk disk =
          new ForwardingDisk(p.disk()) {
            @Override
            public void save(String name, byte[] content, long ticket) {
              states.put(node, content.clone());
              super.save(name, content, ticket);
            }
          };
      Datagrams datagrams =
          (to, datagram) -> {
            p.datagrams().send(to, datagram);
            if (clone != null && to.equals(shared)) {
              deliver(far.address(node.index()), clone, datagram);
            }
          };
      return with(p, datagrams, disk, ledger);
    }

    private Ports copied(SimNode source, Ports p) {
      Disk disk =
          new ForwardingDisk(p.disk()) {
            @Override
            public byte @Nullable [] read(String name) throws IOException {
              return requireNonNull(states.get(source)).clone();
            }
          };
      Ledger own = p.ledger();
      Ledger ledger =
          own == null || !journals.containsKey(source)
              ? null
              : new CopiedLedger(own, requireNonNull(journals.get(source)));
      InetSocketAddress from = shared;
      Datagrams datagrams =
          from == null
              ? p.datagrams()
              : (to, datagram) -> {
                int index = far.addresses().indexOf(to);
                if (index >= 0 && far.nodes.get(index) != source) {
                  deliver(from, far.nodes.get(index), datagram);
                }
              };
      return with(p, datagrams, disk, ledger);
    }

    private void deliver(InetSocketAddress from, SimNode to, byte[] datagram) {
      far.timeline.after(LATENCY_NANOS, () -> to.arrive(new Event.Arrived(from, datagram)));
    }

    private static Ports with(Ports p, Datagrams datagrams, Disk disk, @Nullable Ledger ledger) {
      return new Ports(
          p.clock(),
          p.entropy(),
          datagrams,
          p.names(),
          disk,
          ledger,
          p.scripts(),
          p.folders(),
          p.guards(),
          p.replies(),
          p.files(),
          p.journal(),
          Measurements.NONE,
          Handovers.NONE);
    }
  }

  /** Opens with another voter's journal. */
  private static final class CopiedLedger extends ForwardingLedger {

    private final Found copy;

    CopiedLedger(Ledger real, Found copy) {
      super(real);
      this.copy = copy;
    }

    @Override
    public Found found() {
      return copy;
    }
  }
}
