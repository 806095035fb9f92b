package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Scripts;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In maintenance people change files and begin daemons anew: what the run before left promoted is taken down
 * by a run that finds another configuration.
 */
class InheritanceTest {

  private static final Event.Found EMPTY = new Event.Found(GroupName.DEFAULT, List.of(), List.of(),
      List.of());

  /** What has its effect is what {@code start} has begun. */
  private static final Shape.Service DATABASE =
      new Shape.Service("s", null, false, Distance.ALL, Shape.Carrier.START);

  /** Nobody can demote a service whose folder is gone, so nobody else is master until it is back. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServiceWhoseFolderIsGoneIsNotForgotten(boolean store) {
    for (long seed : SeedRange.of(110, 113)) {
      Distance far = new Distance(seed, new Site(3, List.of(DATABASE), store, true), null);
      SimNode holder = far.master();
      far.ask(Request.maintenance(true), far.addresses());
      far.pass(Duration.ofSeconds(1));
      far.gives = InheritanceTest::withoutScripts;
      holder.killDaemon();
      holder.folder = EMPTY;
      holder.startDaemon();
      far.pass(Duration.ofSeconds(3));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(10)); // never two masters
      holder.folder = null;
      holder.tell(new Event.Found(GroupName.DEFAULT, holder.scripts().specs(), List.of(), List.of()));
      far.pass(Duration.ofSeconds(20));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
      far.end();
    }
  }

  /** A deployment has taken the execute bits: now it looks like a service with nothing to confirm. */
  @Test
  void aPromotedServiceWhoseScriptsCannotBeRunAnyMoreStillNeedsItsDemotion() {
    Distance far = new Distance(113, new Site(3, List.of(DATABASE), false, true), null);
    SimNode holder = far.master();
    far.ask(Request.maintenance(true), far.addresses());
    far.pass(Duration.ofSeconds(1));
    far.gives = InheritanceTest::withoutScripts;
    holder.killDaemon();
    ServiceSpec spec = holder.scripts().specs().getFirst();
    ServiceSpec bare = new ServiceSpec(spec.name(), null, false, spec.folder(), Map.of(), false);
    holder.folder = new Event.Found(GroupName.DEFAULT, List.of(bare), List.of(), List.of());
    holder.startDaemon();
    far.pass(Duration.ofSeconds(3));
    far.ask(Request.maintenance(false), far.addresses());
    far.pass(Duration.ofSeconds(10));
    assertThat(far.nodes).filteredOn(node -> node.scripts().isMaster()).containsExactly(holder);
    holder.folder = null;
    holder.tell(new Event.Found(GroupName.DEFAULT, holder.scripts().specs(), List.of(), List.of()));
    far.pass(Duration.ofSeconds(20));
    assertThat(far.nodes).anyMatch(node -> node.scripts().isMaster());
    far.end(); // never two masters
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAddressThatTheFileDoesNotNameAnyMoreIsRemovedAllTheSame(boolean store) {
    for (long seed : SeedRange.of(120, 123)) {
      Distance far = Distance.withAddress(seed, store);
      SimNode holder = far.master();
      far.ask(Request.maintenance(true), far.addresses());
      far.pass(Duration.ofSeconds(1));
      holder.killDaemon();
      far.configures = settings -> with(settings, true, List.of());
      holder.startDaemon();
      far.pass(Duration.ofSeconds(3));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(20));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
      far.end(); // never two masters
    }
  }

  /** koi removes it by itself, and does not need them for that. */
  @Test
  void itIsRemovedAlsoWhereThereAreNoGuardsAnyMore() {
    Distance far = Distance.withAddress(125, true);
    SimNode holder = far.master();
    far.ask(Request.maintenance(true), far.addresses());
    far.pass(Duration.ofSeconds(1));
    holder.killDaemon();
    far.configures = settings -> with(settings, true, List.of());
    far.gives = (_, ports) -> Exchanged.guards(ports, null);
    holder.startDaemon();
    far.pass(Duration.ofSeconds(3));
    far.ask(Request.maintenance(false), far.addresses());
    far.pass(Duration.ofSeconds(20));
    assertThat(far.nodes).anyMatch(node -> node.scripts().isMaster());
    far.end(); // never two masters
  }

  /** Its machine has booted, so its epoch is free; but somebody has promoted it by hand since. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatWasPromotedByHandAfterABootGoesFirst(boolean store) {
    for (long seed : SeedRange.of(130, 134)) {
      Distance far = new Distance(seed, store, true);
      SimNode holder = far.master();
      far.ask(Request.maintenance(true), far.addresses());
      far.pass(Duration.ofSeconds(1));
      holder.crash();
      holder.powerOn();
      holder.startDaemon();
      far.pass(Duration.ofSeconds(3));
      holder.scripts().byHand(true);
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(10));
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
      far.end(); // never two masters
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatWasPromotedByHandWhereKoiHadStoppedItGoesFirst(boolean store) {
    for (long seed : SeedRange.of(140, 144)) {
      Distance far = new Distance(seed, store);
      SimNode holder = far.master();
      SimNode other = far.nodes.get((holder.index() + 1) % far.nodes.size());
      far.ask(Request.about(Command.STOP, other.name()), far.addresses());
      far.ask(Request.maintenance(true), far.addresses());
      far.pass(Duration.ofSeconds(1));
      holder.scripts().byHand(false);
      other.scripts().byHand(true);
      far.pass(Duration.ofSeconds(1));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(10));
      assertThat(far.master()).as("seed " + seed).isSameAs(holder);
      far.end(); // never two masters
    }
  }

  /** It has left the group for good, says its file; but it holds the group yet. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMasterThatIsNoRunnerAnyMoreDemotesFirst(boolean store) {
    for (long seed : SeedRange.of(150, 153)) {
      Distance far = new Distance(seed, store, true);
      SimNode holder = far.master();
      far.ask(Request.maintenance(true), far.addresses());
      far.pass(Duration.ofSeconds(1));
      holder.killDaemon();
      far.configures = settings -> with(settings, false, List.of());
      holder.startDaemon();
      far.pass(Duration.ofSeconds(3));
      assertThat(holder.scripts().isMaster()).as("in maintenance nobody touches it").isTrue();
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(10));
      assertThat(holder.scripts().isMaster()).isFalse();
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
      far.end(); // never two masters
    }
  }

  /** It listens for a leader first, which would know of maintenance: that is no maintenance yet. */
  @Test
  void whoIsStoppedAsSoonAsItBeginsCleansUpAllTheSame() {
    Distance far = Distance.alone(160, Distance.ALL);
    SimNode node = far.master();
    node.killDaemon();
    node.startDaemon();
    far.pass(Duration.ofMillis(20));
    node.tell(new Event.Stop("SIGTERM"));
    far.pass(Duration.ofSeconds(10));
    assertThat(node.inspect()).as("it ended").isNull();
    assertThat(node.scripts().isMaster()).isFalse();
  }

  /** None that lay in the folder can begin while that is gone. */
  private static Ports withoutScripts(SimNode node, Ports ports) {
    Scripts scripts =
        new ForwardingScripts(ports.scripts()) {
          @Override
          public void launch(Launch launch) {
            if (node.folder == null) {
              super.launch(launch);
            } else {
              Ending none = new Ending.NotBegun("No such file or directory");
              node.tell(new Event.Ended(launch.id(), new Ending.Report(none, List.of())));
            }
          }
        };
    return Exchanged.scripts(ports, scripts);
  }

  private static Settings with(Settings s, boolean runner, List<Leftover> leftovers) {
    Configuration c = s.configuration();
    Configuration.Node n = c.node();
    Configuration.Guards g = n.guards();
    Configuration.Node node =
        new Configuration.Node(
            n.name(),
            n.elector(),
            runner,
            n.port(),
            n.maintenance(),
            n.reuseAddress(),
            n.incrementPort(),
            n.logLevel(),
            n.forceRestart(),
            n.priority(),
            n.stateDir(),
            n.runDir(),
            n.logfile(),
            new Configuration.Guards(g.on(), g.device(), g.reboot(), leftovers), null, false);
    Configuration with =
        new Configuration(node, c.cluster(), c.service(), c.time(), c.fence());
    return new Settings(
        with, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }
}
