package dev.koi.sim;

import dev.koi.core.handover.HandoverState;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.HandoverObstacle;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handovers;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.HandoverCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The successor of one run of a daemon, and what that run has got from its predecessor. */
final class SimHandovers implements Handovers {

  private static final long START_NANOS = 300 * Stage.MILLI;

  /**
   * What becomes of the successors of a machine.
   *
   * @param starts whether it gets as far as to say that it is ready
   * @param gap from the old daemon's end until it takes over; null: it dies before
   */
  record Fate(boolean starts, @Nullable Duration gap) {
    static final Fate PROMPT = new Fate(true, Duration.ofMillis(100));
  }

  private final Scene scene;
  private final SimNode node;
  private final Life life;
  private final @Nullable Predecessor predecessor;
  private final @Nullable String failure;
  private byte @Nullable [] committed;

  SimHandovers(
      Scene scene,
      SimNode node,
      Life life,
      @Nullable Predecessor predecessor,
      @Nullable String failure) {
    this.scene = scene;
    this.node = node;
    this.life = life;
    this.predecessor = predecessor;
    this.failure = failure;
  }

  @Override
  public @Nullable Predecessor predecessor() {
    return predecessor;
  }

  @Override
  public @Nullable String takeoverFailure() {
    return failure;
  }

  @Override
  public @Nullable HandoverObstacle obstacle() {
    return null;
  }

  @Override
  public void start(long ticket, HandoverState preview) {
    Event news =
        new Event.Successor(
            ticket, node.successor.starts() ? null : "the new koinode cannot start");
    scene.timeline().after(START_NANOS, () -> life.deliver(news));
  }

  @Override
  public void cancel() {
    // A simulated successor does nothing before the commit.
  }

  @Override
  public void commit(HandoverState state) {
    committed = HandoverCodec.encode(node.hidesTrees ? withoutTrees(state) : state);
  }

  private static HandoverState withoutTrees(HandoverState s) {
    List<GroupSnapshot> groups =
        s.groups().stream()
            .map(g ->
                new GroupSnapshot(
                    g.group(),
                    g.folder(),
                    g.lease(),
                    g.services(),
                    g.leftovers(),
                    g.replica(),
                    List.of()))
            .toList();
    return new HandoverState(
        s.incarnation(),
        s.at(),
        s.uptime(),
        s.counters(),
        s.agreed(),
        groups,
        s.otherSessions(),
        s.peerAnswered());
  }

  /** What this run has handed over, as its successor reads it; null if nothing. */
  @Nullable Predecessor handedOver() {
    if (committed == null) {
      return null;
    }
    try {
      HandoverState state = HandoverCodec.decode(committed);
      Map<GroupName, Event.Found> folders = new TreeMap<>();
      for (GroupSnapshot group : state.groups()) {
        List<ServiceSpec> services = node.scripts().specs(group.group(), group.folder().path());
        folders.put(group.group(), new Event.Found(group.group(), services, List.of(), List.of()));
      }
      return new Predecessor(state, folders);
    } catch (DamagedState e) {
      throw new IllegalStateException("a daemon handed over what cannot be read", e);
    }
  }
}
