package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Changed;
import dev.koi.config.OnReload;
import dev.koi.config.PeersFile;
import dev.koi.core.founding.Draft;
import dev.koi.core.name.NodeId;
import dev.koi.core.raft.RaftOutput.Persist;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Ledger.Word;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.MembersView.Role;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Disks of electors that are full or fail at a bad moment (SAFETY E1, E1a). */
class StoreDiskTest {

  private static final Duration LONG = Duration.ofSeconds(10);
  private static final String WHY = "simulated: the flush failed";

  private boolean fails;

  /** Else the services would end in good order, and neither the next inside nor one as before could begin. */
  @Test
  void nothingRestartsTheInsideOnceTheStoreHasFailed() {
    Distance far = new Distance(1, true);
    SimNode node = far.nodes.stream().filter(each -> !Members.leads(each)).findFirst().orElseThrow();
    node.killDaemon();
    far.gives =
        (here, ports) ->
            Exchanged.files(Exchanged.ledger(ports, failing(here, ports)), changed(ports));
    node.startDaemon();
    far.pass(LONG);
    fails = true;
    Members.answer(far, Request.ofStore(Command.KV_SET, KvRequest.set("a", "1")));
    Request reload = Request.of(Command.RECONFIGURE);
    Response refused = Members.answer(far, reload, List.of(far.address(node.index())));
    assertThat(refused.refusal()).as(refused.message()).isEqualTo(Refusal.FAILED);
    assertThat(refused.message()).contains(WHY, "next: remove the folder store in");
    far.pass(LONG);
    assertThat(node.inspect()).as("it goes on").isNotNull();
  }

  private Ledger failing(SimNode node, Ports ports) {
    return new ForwardingLedger(requireNonNull(ports.ledger())) {
      @Override
      public void persist(Persist persist) {
        if (fails) {
          node.tell(new Event.Kept(new Word.Failed(persist.ticket(), WHY)));
        } else {
          super.persist(persist);
        }
      }
    };
  }

  private static ConfigFiles changed(Ports ports) {
    return new ConfigFiles() {
      @Override
      public void savePeers(PeersFile peers, Job<Optional<String>> job) {
        throw new AssertionError("no node joins here");
      }

      @Override
      public void read(long ticket) {
        ports.files().read(ticket);
      }

      @Override
      public List<Changed> changes(Reread.Fresh fresh) {
        return List.of(new Changed("node.port", OnReload.RESTART));
      }

      @Override
      public void taken(Reread.Fresh fresh) {
        throw new IllegalStateException("nothing is taken in place");
      }
    };
  }

  @Test
  void whoseFirstFilesFindNoRoomJoinsOnceThereIsRoom() {
    for (long seed : SeedRange.of(0, 3)) {
      Distance far = new Distance(seed, true);
      SimNode node = far.nodes.get((int) seed);
      Set<String> before = Members.named(far, node).keySet();
      loses(far, node, (here, ledger) -> new Cramped(far, here, ledger));
      far.pass(LONG.multipliedBy(6));
      assertThat(far.said).anyMatch(line -> line.contains("the disk of the store is full"));
      assertReplaced(far, node, before);
    }
  }

  /** It is a member under another id, and the earlier one is none any more. */
  private static void assertReplaced(Distance far, SimNode node, Set<String> before) {
    assertThat(Members.named(far, node))
        .hasSize(1)
        .doesNotContainValue(Role.LEARNER)
        .doesNotContainKeys(before.toArray(String[]::new));
  }

  /** Each file finds no room at first, nor when it is tried again, but the time after that. */
  private static final class Cramped extends ForwardingLedger {

    private final Distance far;
    private final SimNode node;
    private @Nullable Runnable first;
    private int looks;

    private Cramped(Distance far, SimNode node, Ledger real) {
      super(real);
      this.far = far;
      this.node = node;
    }

    @Override
    public void draft(Draft next) {
      full(() -> super.draft(next));
    }

    @Override
    public void begin(Found blank) {
      full(() -> super.begin(blank));
    }

    @Override
    public void reopen() {
      Runnable work = requireNonNull(first);
      if (++looks % 2 == 0) {
        work.run();
      } else {
        full(work);
      }
    }

    private void full(Runnable work) {
      first = work;
      far.timeline.after(1_000_000, () -> node.tell(new Event.Kept(new Word.Full(0, "simulated: no room"))));
    }
  }

  /** It is refused its vote for ever; whoever comes back after it needs the leader's attention too. */
  @Test
  void aReplacementThatIsBrokenKeepsNoOtherFromItsVote() {
    for (long seed : SeedRange.of(0, 3)) {
      Distance far = Distance.withStore(seed, 5, 5, true);
      List<SimNode> lost =
          far.nodes.stream()
              .filter(node -> !Members.leads(node))
              .sorted(Comparator.comparing(StoreDiskTest::id))
              .toList();
      SimNode broken = lost.getFirst();
      loses(far, broken, Full::new);
      far.pass(LONG);
      SimNode healthy = lost.getLast();
      Set<String> before = Members.named(far, healthy).keySet();
      loses(far, healthy, (_, ledger) -> ledger);
      far.pass(LONG);
      assertThat(Members.named(far, broken)).as("seed " + seed).hasSize(2).containsValue(Role.LEARNER);
      assertReplaced(far, healthy, before);
    }
  }

  /** There is room for a journal, and for nothing in it. */
  private static final class Full extends ForwardingLedger {

    private final SimNode node;

    private Full(SimNode node, Ledger real) {
      super(real);
      this.node = node;
    }

    @Override
    public void persist(Persist persist) {
      node.tell(new Event.Kept(new Word.Full(persist.ticket(), "simulated: no room")));
    }

    @Override
    public void reopen() {
      node.tell(new Event.Kept(new Word.Full(0, "simulated: still no room")));
    }
  }

  /** Its daemon begins anew, with an empty journal on this disk. */
  private static void loses(Distance far, SimNode node, Disk disk) {
    node.loseJournal();
    node.killDaemon();
    far.gives = (here, ports) -> Exchanged.ledger(ports, disk.of(here, requireNonNull(ports.ledger())));
    node.startDaemon();
  }

  private interface Disk {
    Ledger of(SimNode node, Ledger real);
  }

  private static NodeId id(SimNode node) {
    return requireNonNull(node.inspect()).card().incarnation().node();
  }
}
