package dev.koi.sim;

import dev.koi.core.name.GroupName;
import dev.koi.core.patch.PatchRound;
import dev.koi.core.patch.PatchSettings;
import dev.koi.core.patch.PatchState;
import dev.koi.core.patch.Permit;
import dev.koi.sim.SimUpdater.DaemonUpdate;
import dev.koi.sim.SimUpdater.Flaw;
import dev.koi.wire.api.PatchOrder;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Rounds of patching: without faults, with a flawed update, with a fault that lasts, among other
 * users of the permit, or during the usual faults. After each the cluster must recover.
 */
final class PatchPlay implements Play {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long LOOK = 250 * Stage.MILLI;
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final Duration READY = Duration.ofSeconds(50);

  /** Five nodes with slow reboots, and one step that waits in vain. */
  private static final long ROUND_WITHIN = Duration.ofMinutes(8).toNanos();

  /** {@link Seasons#MASTER_WITHIN}, a roll-out, and one pause before a move is tried again. */
  private static final long RECOVERS_WITHIN = Duration.ofMinutes(4).toNanos();

  /** For so long after faults, the leader may still avoid a node or learn of an order. */
  private static final long AFTERMATH = 13 * SECOND;

  private final Scene scene;
  private final Stage stage;
  private final Chaos chaos;
  private final Faults faults;
  private final Chance chance;
  private final PatchSite site;
  private final PermitUsers tools;

  /** Counts the phases, so that what was planned for one does not happen in the next. */
  private long phase;

  /** Whether a person may have ordered manual mode, a stop or maintenance in this round. */
  private boolean ordered;

  private long wellSince;
  private long pardonDue;

  PatchPlay(Scene scene, Stage stage, Chaos chaos, Faults faults, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chaos = chaos;
    this.faults = faults;
    this.chance = chance;
    SimNode leftOut = chance.once(0.3) ? chance.pick(stage.nodes()) : null;
    var reboot =
        chance.once(0.7)
            ? PatchSettings.Reboot.NEEDED
            : chance.pick(List.of(PatchSettings.Reboot.values()));
    Duration settle = Duration.ofSeconds(chance.between(2, 5));
    site =
        new PatchSite(
            scene,
            stage,
            node ->
                new PatchSettings(
                    "update", node == leftOut, null, reboot, TIMEOUT, READY, settle, false),
            chance.fork());
    tools = new PermitUsers(stage, site);
  }

  /** Two plain groups, or a replicated service that can do without one standby. */
  static Shape shape(Chance chance) {
    Shape any = RolloutShape.draw(chance);
    if (!any.isReplicated()) {
      return any;
    }
    int data = chance.between(2, 3);
    boolean blocks = data == 3 && chance.once(0.4);
    var replication =
        new Shape.Replication(1, blocks, !blocks || chance.once(0.5), chance.once(0.3));
    return ReplicaShape.of(data, chance.once(0.3) ? 5 : 3, replication, any.faults(), chance);
  }

  @Override
  public void begin() {
    site.begin();
    stage.nodes().forEach(node -> stage.after(chance.anyMillis(1, 500), () -> stage.start(node)));
    stage.after(SECOND, this::recover);
  }

  // Rounds.

  private void round() {
    Chance own = chance.fork();
    stage.nodes().forEach(node -> drawUpdate(SimUpdater.of(node), own));
    int kind = own.between(0, 9);
    scene.trace().say("world", () -> "a round of kind " + kind);
    switch (kind) {
      case 0 -> undisturbed(own);
      case 1, 2 -> flawed(own);
      case 3, 4, 5 -> withLastingFault(own);
      case 6 -> amongOthers(false, own);
      default -> amongOthers(true, own);
    }
  }

  private static void drawUpdate(SimUpdater machine, Chance own) {
    machine.asksForReboot = own.once(0.75);
    machine.commandTakes = Duration.ofNanos(own.anyMillis(200, 8_000));
    machine.shutdownWaits = Duration.ofNanos(own.anyMillis(10, 8_000));
    machine.bootTakes = Duration.ofNanos(own.anyMillis(500, 20_000));
    machine.daemonUpdate =
        own.once(0.6) ? DaemonUpdate.NONE : own.pick(List.of(DaemonUpdate.values()));
  }

  /** Begins a round, or continues the last, in a cluster that is well. */
  private long beginRound(Chance own) {
    PatchRound last = site.state().round();
    boolean resumes = last != null && last.phase() != PatchRound.Phase.DONE && own.once(0.7);
    return site.beginRound(
        resumes,
        List.of(),
        answer -> {
          if (answer.state() != PatchOrder.State.DONE) {
            complain("a round is refused in a cluster that is well: " + answer.text());
          }
        });
  }

  private void undisturbed(Chance own) {
    site.oracle.moves.clear();
    Set<String> masters =
        site.oracle.groups().stream()
            .map(group -> Objects.requireNonNull(stage.master(group)).name())
            .collect(Collectors.toUnmodifiableSet());
    boolean fresh = site.state().round() == null || hasEnded(PatchRound.Phase.DONE);
    boolean hasSpare =
        stage.nodes().stream().anyMatch(node -> node.isRunner() && !masters.contains(node.name()));
    long id = beginRound(own);
    awaitEnd(
        id,
        () -> {
          scene.tally().trials++;
          if (!hasEnded(PatchRound.Phase.DONE) || !site.drained().isEmpty()) {
            complain("a round without faults came to " + site.state());
          }
          checkMoves(fresh && hasSpare ? 1 : 2);
          checkEachWasPatched(id, fresh);
        });
  }

  private void checkMoves(int most) {
    GroupLayout layout = stage.nodes().getFirst().installation().loaded();
    if (layout != null && layout.groups().stream().anyMatch(layout::failsBack)) {
      return;
    }
    site.oracle.moves.forEach((group, moves) -> {
      if (moves > most) {
        complain("a round without faults has moved %s %d times".formatted(group, moves));
      }
    });
  }

  private void checkEachWasPatched(long id, boolean fresh) {
    for (SimNode node : stage.nodes()) {
      SimUpdater machine = SimUpdater.of(node);
      List<String> done =
          site.oracle.touches.stream()
              .filter(touch -> touch.round() == id && touch.node().equals(node.name()))
              .map(PatchOracle.Touch::what)
              .distinct()
              .toList();
      boolean reboots = machine.settings.reboot().isDue(machine.asksForReboot);
      boolean spared = done.isEmpty() && (!fresh || machine.settings.leftOut());
      if (!spared && !done.equals(List.of("update", reboots ? "reboot" : "restart"))) {
        complain("a round without faults has done " + done + " on " + node.name());
      }
    }
  }

  private void flawed(Chance own) {
    SimNode node = own.pick(stage.nodes());
    Flaw flaw = own.pick(List.of(Flaw.values()));
    stage.strike(0, flaw + " on " + node.name(), () -> SimUpdater.of(node).flaw = flaw);
    long id = beginRound(own);
    await(
        "the round does not end",
        ROUND_WITHIN,
        () -> isOver(id),
        // The permit must not return meanwhile, unless the node is well.
        () -> stage.after(own.millis(2_000, 10_000), () -> checkFailure(id, node)));
  }

  private void checkFailure(long id, SimNode node) {
    if (site.oracle.hasFailed(id) && node.isRunner() && !site.drained().contains(node.name())) {
      complain(node.name() + " is not drained after its failure: " + site.state());
    }
    recover();
  }

  /**
   * Some time after a node's update has begun, another node or a path fails, or maintenance begins.
   */
  private void withLastingFault(Chance own) {
    long id = beginRound(own);
    long before = updates() + (own.once(0.6) ? 0 : own.between(1, 2));
    await(
        "the round does not end",
        ROUND_WITHIN,
        () -> updates() > before || isOver(id),
        () -> {
          if (isOver(id)) {
            recover();
            return;
          }
          long at = own.anyMillis(50, 30_000);
          String patched = site.oracle.touches.getLast().node();
          stage.strike(at, "a fault that lasts", () -> lastingFault(patched, own));
          stage.after(at + own.millis(15_000, 60_000), () -> calm(own));
        });
  }

  private long updates() {
    return site.oracle.touches.stream().filter(touch -> touch.what().equals("update")).count();
  }

  private void lastingFault(String patched, Chance own) {
    List<SimNode> others =
        stage.nodes().stream().filter(node -> !node.name().equals(patched)).toList();
    SimNode chosen = own.once(0.5) ? stage.master(GroupName.DEFAULT) : null;
    SimNode node = chosen == null ? own.pick(others) : chosen;
    SimNode other = own.pick(others.stream().filter(each -> each != node).toList());
    int kind = own.between(0, 5);
    scene
        .trace()
        .say("world", () -> "fault %d of %s, %s".formatted(kind, node.name(), other.name()));
    switch (kind) {
      case 0, 1 -> node.crash();
      case 2 -> node.killDaemon();
      case 3 -> {
        ordered = true;
        stage.ask(node, Request.maintenance(true));
      }
      case 4 -> stage.cut(stage.around(node.index()));
      default ->
          stage.cut(
              stage.bit(node.index(), other.index()) | stage.bit(other.index(), node.index()));
    }
  }

  private void amongOthers(boolean storms, Chance own) {
    site.oracle.stormy = storms;
    ordered = storms;
    if (own.once(0.6)) {
      site.beginRound(false, List.of(), _ -> {});
    }
    operate(++phase, own.fork());
    long quiet = storms ? own.anyMillis(10, 40_000) : 0;
    if (storms) {
      stage.after(quiet, chaos::begin);
    }
    stage.after(quiet + own.millis(10_000, 45_000), () -> calm(own));
  }

  private void operate(long during, Chance draws) {
    if (phase != during) {
      return;
    }
    Chance own = draws.fork();
    int kind = own.between(0, 11);
    if (faults.strike("g", () -> "an order of kind " + kind)) {
      switch (kind) {
        case 0 -> site.cancel();
        case 1, 2 -> rollOut(own);
        case 3 -> {
          rollOut(own);
          stage.after(own.anyMillis(1, 500), () -> site.beginRound(false, List.of(), _ -> {}));
        }
        case 4, 5, 6 -> site.beginRound(own.once(0.5), List.of(), _ -> {});
        default -> tools.use(own.pick(stage.nodes()), own);
      }
    }
    stage.after(draws.anyMillis(300, 12_000), () -> operate(during, draws));
  }

  private void rollOut(Chance own) {
    site.operator.run(site.operator.apply(site.log(), SimDefinition.Flaw.NONE, own), _ -> {});
  }

  // Recovery.

  /** The faults end. In half of the cases the round goes on to its end. */
  private void calm(Chance own) {
    phase++;
    stage.cut(Stage.WHOLE);
    chaos.cease();
    boolean cancels = own.once(0.5);
    long since = scene.now();
    if (cancels) {
      site.cancel();
    }
    await(
        "the round does not end after the faults",
        ROUND_WITHIN,
        () -> {
          mend();
          return site.isCurrent(since) && site.state().visit() == null;
        },
        this::recover);
  }

  /** Starts what is down, and takes back what people have ordered. */
  private void mend() {
    for (SimNode node : stage.nodes()) {
      if (!SimUpdater.of(node).isRebooting()) {
        if (node.ledger().isSpoilt()) {
          node.killDaemon(); // only a start brings it back into the store
        }
        stage.start(node);
      }
    }
    if (ordered
        && scene.now() >= pardonDue
        && site.log().holds().isEmpty()
        && stage.nodes().stream().anyMatch(Seasons::isBound)) {
      chaos.pardon();
      pardonDue = scene.now() + 2 * SECOND;
    }
  }

  private void recover() {
    stage.nodes().forEach(node -> SimUpdater.of(node).repair());
    wellSince = scene.now();
    settle(scene.now());
  }

  private void settle(long since) {
    mend();
    PatchState state = site.state();
    Permit permit = state.permit();
    if (permit != null && permit.held() && tools.isIdle() && site.isCurrent(since)) {
      // A request that its tool has given up may have been carried out later.
      SimNode node = stage.nodes().get(permit.node().text().charAt(0) - 'a');
      site.permit(PatchOrder.Verb.RELEASE, node, 0, _ -> {});
    }
    String missing =
        !site.isCurrent(since) || !tools.isIdle() || site.log().isRollingOut()
            ? "an order has not ended"
            : state.visit() != null || permit != null
                ? "the permit has not returned"
                : site.trouble();
    wellSince = missing == null ? wellSince : scene.now();
    if (scene.now() - wellSince > AFTERMATH) {
      site.oracle.stormy = false;
      ordered = false;
      scene.tally().settled++;
      round();
    } else if (scene.now() - since > (state.visit() == null ? RECOVERS_WITHIN : ROUND_WITHIN)
        && missing != null) {
      complain(missing + ", long after the last fault: " + state);
    } else {
      stage.after(LOOK, () -> settle(since));
    }
  }

  private boolean hasEnded(PatchRound.Phase how) {
    PatchRound round = site.state().round();
    return round != null && round.phase() == how;
  }

  private boolean isOver(long id) {
    PatchRound round = site.state().round();
    return round != null && round.id() == id && !round.isRunning();
  }

  private void awaitEnd(long id, Runnable check) {
    await(
        "the round does not end",
        ROUND_WITHIN,
        () -> isOver(id),
        () -> {
          check.run();
          recover();
        });
  }

  private void await(String otherwise, long within, BooleanSupplier condition, Runnable then) {
    if (condition.getAsBoolean()) {
      then.run();
    } else if (within < 0) {
      complain(otherwise + ": " + site.state());
    } else {
      stage.after(LOOK, () -> await(otherwise, within - LOOK, condition, then));
    }
  }

  private void complain(String what) {
    scene.oracle().violated(scene.now(), what + Seasons.beliefs(stage.nodes()));
  }
}
