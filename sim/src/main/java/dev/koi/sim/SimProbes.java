package dev.koi.sim;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.impact.Impact;
import dev.koi.core.service.Probing;
import dev.koi.node.port.ImpactCall;
import dev.koi.node.port.Job;
import dev.koi.node.port.Prober;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The probes of all machines. With a replicated service a test write is one of its writes, and
 * counts when that is acknowledged.
 */
final class SimProbes {

  private static final long TIMEOUT = Probing.DEFAULT.timeout().toNanos();
  private static final long LOOK = 25 * Stage.MILLI;
  private static final long RESTART = Duration.ofSeconds(2).toNanos();
  private static final String FIREWALL = "simulated: a firewall rejects it";

  private static final ProbeCall.Result WELL = new ProbeCall.Result(null, true, false, null, null);

  /** A write, and the length of the log that ends with it. */
  private record Entry(int length, SimReplica.Write write) {}

  /** The nodes that the master cannot connect to. */
  final Set<String> unreachable = new TreeSet<>();

  /** The nodes that clients cannot use as master. */
  final Set<String> unusable = new TreeSet<>();

  /** The nodes that count one test write too few. */
  final Set<String> forgetful = new TreeSet<>();

  /** The nodes that allow no failover while they are master. */
  final Set<String> refusing = new TreeSet<>();

  /** The nodes on which a dump runs. */
  final Set<String> dumping = new TreeSet<>();

  /** The nodes on which a dump runs while they are standbys. */
  final Set<String> dumpingAsStandby = new TreeSet<>();

  /** The nodes whose script {@code prepare} fails. */
  final Set<String> unfit = new TreeSet<>();

  /** The nodes whose script {@code impact} never ends. */
  final Set<String> unanswering = new TreeSet<>();

  /** The node and the occasion of each run of that script. */
  final List<String> asked = new ArrayList<>();

  /** A master pauses the clients in a pooler, which outlives it. */
  boolean clientsPaused;

  boolean poolerDown;
  int crashes;

  private final Scene scene;
  private final Stage stage;
  private final @Nullable SimReplication data;
  private final Chance chance;
  private final Map<String, Map<Long, Entry>> series = new TreeMap<>();
  private final Set<Long> running = new TreeSet<>();

  SimProbes(Scene scene, Stage stage, @Nullable SimReplication data, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.data = data;
    this.chance = chance;
  }

  /** How many calls have not ended. */
  int running() {
    return running.size();
  }

  /** For one run of a daemon. */
  Prober door(SimNode node, Life daemon) {
    return new Prober() {
      @Override
      public void run(Job<ProbeCall.Result> job, ProbeCall call) {
        long ticket = job.ticket();
        running.add(ticket);
        Consumer<ProbeCall.Result> end =
            result -> {
              if (running.remove(ticket) && node.runs(daemon)) {
                daemon.deliver(
                    job.ended(
                        call.services().isEmpty()
                            ? result
                            : result.of(call.services().getLast().name())));
              }
            };
        boolean routine =
            call.step() == ProbeCall.Step.ROUTINE || call.step() == ProbeCall.Step.ROUTINE_REACH;
        long takes = routine ? LOOK : chance.millis(10, 80);
        stage.after(takes, () -> perform(ticket, node, call, end));
      }

      @Override
      public void assess(Job<List<Impact>> job, ImpactCall call) {
        asked.add(node.name() + " " + call.question().occasion().word());
        List<Impact> impacts =
            call.onMaster() && refusing.contains(node.name())
                ? List.of(Impact.of(call.question(), null, Impact.Kind.LOSES, "rows"))
                : List.of();
        stage.after(
            LOOK,
            () -> {
              if (node.runs(daemon) && !unanswering.contains(node.name())) {
                daemon.deliver(job.ended(impacts));
              }
            });
      }

      @Override
      public void cancel(long ticket) {
        running.remove(ticket);
      }

      @Override
      public void crash() {
        crashes++;
        stage.after(0, node::killDaemon);
        stage.after(RESTART, node::startDaemon);
      }
    };
  }

  private void perform(long ticket, SimNode node, ProbeCall call, Consumer<ProbeCall.Result> end) {
    if (!running.contains(ticket)) {
      return;
    }
    switch (call.step()) {
      case USE, POOLER, COUNT -> connect(node, call, end);
      case REACH ->
          end.accept(
              unreachable.contains(call.subject()) ? ProbeCall.Result.failed(FIREWALL) : WELL);
      case ALLOW, ALLOW_RETURN ->
          end.accept(
              refusing.contains(node.name())
                  ? ProbeCall.Result.failed("simulated: it would lose rows")
                  : dumping.contains(node.name()) ? ProbeCall.Result.waiting("a dump") : WELL);
      case SUCCESSOR, MASTER, CANCEL -> end.accept(prepare(node, call.step()));
      case ROUTINE_REACH -> end.accept(WELL);
      case ROUTINE ->
          end.accept(
              unfit.contains(node.name()) ? ProbeCall.Result.failed("a locale is missing") : WELL);
      case RESUME -> {
        clientsPaused &= poolerDown;
        end.accept(clientsPaused ? ProbeCall.Result.waiting("the pooler is down") : WELL);
      }
      case INSPECT ->
          end.accept(
              dumpingAsStandby.contains(node.name()) ? ProbeCall.Result.waiting("a dump") : WELL);
      case SETUP, CHECK, VERIFY -> end.accept(WELL);
    }
  }

  private ProbeCall.Result prepare(SimNode node, ProbeCall.Step step) {
    SimReplica replica = Objects.requireNonNull(node.scripts().replica());
    replica.prepared = step == ProbeCall.Step.MASTER;
    clientsPaused |= replica.prepared;
    if (unfit.contains(node.name())) {
      return ProbeCall.Result.failed("a locale is missing");
    }
    boolean waits =
        step == ProbeCall.Step.SUCCESSOR
            ? replica.lags || replica.replays
            : dumping.contains(node.name());
    return waits ? ProbeCall.Result.waiting("it is busy") : WELL;
  }

  private void connect(SimNode node, ProbeCall call, Consumer<ProbeCall.Result> end) {
    SimNode master = stage.master(call.group());
    SimReplica replica = master == null ? null : master.scripts().replica();
    if (master == null
        || (master != node && !stage.network().connects(node.index(), master.index()))
        || (replica != null && !replica.isWritable())) {
      end.accept(ProbeCall.Result.failed("simulated: nobody answers"));
    } else if (unusable.contains(master.name())) {
      end.accept(ProbeCall.Result.failed(FIREWALL));
    } else if (replica == null || data == null) {
      end.accept(WELL);
    } else if (call.step() == ProbeCall.Step.COUNT) {
      long found =
          entries(call).entrySet().stream()
              .filter(each -> each.getKey() <= call.number())
              .filter(each -> replica.holds(each.getValue().length(), each.getValue().write()))
              .count();
      long counted = found - (forgetful.contains(master.name()) ? 1 : 0);
      end.accept(new ProbeCall.Result(null, true, false, counted, null));
    } else {
      SimReplica.Write write = data.write(replica);
      await(data, call, new Entry(replica.log().size(), write), scene.now() + TIMEOUT, end);
    }
  }

  private Map<Long, Entry> entries(ProbeCall call) {
    return series.computeIfAbsent(call.series(), _ -> new TreeMap<>());
  }

  private void await(
      SimReplication all, ProbeCall call, Entry entry, long limit, Consumer<ProbeCall.Result> end) {
    SimReplica master = all.master();
    if (master == null || !master.holds(entry.length(), entry.write()) || scene.now() > limit) {
      end.accept(ProbeCall.Result.failed("simulated: the write is not acknowledged"));
    } else if (all.acknowledged() >= entry.length()) {
      entries(call).put(call.number(), entry);
      end.accept(new ProbeCall.Result(null, true, true, null, null));
    } else {
      stage.after(LOOK, () -> await(all, call, entry, limit, end));
    }
  }
}
