package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.core.runner.Ending;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In maintenance a person moves what koi has promoted, and forgets to move it back (SAFETY M4). */
@Tag("long")
class MovedByHandTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itIsDemotedWhereItHasNoLeaseBeforeTheHolderPromotesAgain(boolean store) {
    for (long seed : SeedRange.of(40, 42)) {
      Distance far = new Distance(seed, store);
      SimNode holder = far.master();
      SimNode other = movedInMaintenance(far, holder);
      far.pass(Duration.ofSeconds(5));
      assertThat(far.master()).as("nobody touches it").isSameAs(other);
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(5)); // never two masters
      assertThat(far.master()).as("seed " + seed).isSameAs(holder);
    }
  }

  /** To whom a person moves the master, once all are at rest. */
  private static SimNode movedInMaintenance(Distance far, SimNode holder) {
    SimNode other = far.nodes.get((holder.index() + 1) % far.nodes.size());
    far.ask(Request.maintenance(true), far.addresses());
    far.pass(Duration.ofSeconds(1));
    holder.scripts().byHand(false);
    other.scripts().byHand(true);
    return other;
  }

  /** The holder has nothing more to say: whoever is granted the group next waits as well. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nobodyIsGrantedTheGroupBeforeItIsDemoted(boolean store) {
    for (long seed : SeedRange.of(60, 62)) {
      Distance far = new Distance(seed, store);
      SimNode holder = far.master();
      SimNode other = far.nodes.get((holder.index() + 1) % far.nodes.size());
      far.ask(Request.maintenance(true), far.addresses());
      holder.killDaemon();
      holder.scripts().byHand(false);
      other.scripts().byHand(true);
      far.pass(Duration.ofSeconds(1));
      holder.startDaemon();
      far.pass(Duration.ofSeconds(4));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(10)); // never two masters
      assertThat(far.nodes).as("seed " + seed).anyMatch(node -> node.scripts().isMaster());
    }
  }

  /** What somebody promoted by hand he may have given the address, too, which no script takes away. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itsAddressGoesBeforeTheHolderPromotesAgain(boolean store) {
    for (long seed : SeedRange.of(80, 82)) {
      Distance far = Distance.withAddress(seed, store);
      SimNode holder = far.master();
      movedInMaintenance(far, holder);
      far.pass(Duration.ofSeconds(5));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(15));
      assertThat(far.master()).as("seed " + seed).isSameAs(holder);
      far.end(); // never two masters
    }
  }

  /** Nobody hears of it any more once the daemon there has ended. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noDaemonEndsBeforeItsAddressIsGone(boolean store) {
    for (long seed : SeedRange.of(100, 102)) {
      Distance far = Distance.withAddress(seed, store);
      Set<SimNode> busy = new HashSet<>();
      far.restart((node, p) -> Exchanged.scripts(p, busy(far, node, busy, p.scripts())));
      SimNode holder = far.master();
      SimNode other = movedInMaintenance(far, holder);
      busy.add(other);
      far.pass(Duration.ofSeconds(2));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofMillis(50));
      other.tell(new Event.Stop("SIGTERM"));
      far.pass(Duration.ofSeconds(5));
      busy.clear();
      far.pass(Duration.ofSeconds(10));
      assertThat(far.master()).as("seed " + seed).isSameAs(holder);
      far.end(); // never two masters
    }
  }

  private static Scripts busy(Distance far, SimNode node, Set<SimNode> busy, Scripts real) {
    return new ForwardingScripts(real) {
      @Override
      public void launch(Launch launch) {
        if (busy.contains(node) && launch.label().startsWith("removal")) {
          Ending.Report failed = new Ending.Report(new Ending.Exited(1), List.of("in use"));
          far.timeline.after(1_000_000, () -> node.tell(new Event.Ended(launch.id(), failed)));
        } else {
          super.launch(launch);
        }
      }
    };
  }

  /** It cannot say whether it is master, so it goes down as if it were; and its stop fails as well. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whoseStatusFailsIsDemotedToo(boolean store) {
    for (long seed : SeedRange.of(90, 92)) {
      Distance far = new Distance(seed, store);
      Set<SimNode> dumb = new HashSet<>();
      far.restart((node, p) -> Exchanged.scripts(p, dumb(far, node, dumb, p.scripts())));
      SimNode holder = far.master();
      SimNode other = movedInMaintenance(far, holder);
      dumb.add(other);
      far.pass(Duration.ofSeconds(2));
      far.ask(Request.maintenance(false), far.addresses());
      far.pass(Duration.ofSeconds(10));
      dumb.clear();
      far.pass(Duration.ofSeconds(30));
      assertThat(far.master()).as("seed " + seed).isSameAs(holder);
      far.end(); // never two masters
    }
  }

  private static Scripts dumb(Distance far, SimNode node, Set<SimNode> dumb, Scripts real) {
    return new ForwardingScripts(real) {
      @Override
      public void launch(Launch launch) {
        boolean fails =
            launch.label().endsWith(Action.STATUS.word()) || launch.label().endsWith(Action.STOP.word());
        if (dumb.contains(node) && fails) {
          Ending.Report failed = new Ending.Report(new Ending.Exited(1), List.of());
          far.timeline.after(50_000_000, () -> node.tell(new Event.Ended(launch.id(), failed)));
        } else {
          super.launch(launch);
        }
      }
    };
  }
}
