package dev.koi.node.controller;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.elector.FenceDeviceMonitor;
import dev.koi.core.elector.FenceDeviceMonitor.Result;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the tests that {@link FenceDeviceMonitor} asks for, one at a time, and reports them. */
public final class FenceDevices {
  /** The last quarter of the launch ids of {@link FenceAgents}. */
  private static final long FIRST_ID = FenceAgents.FIRST_PEER_ID + (1L << 38);

  private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);

  private record Run(NodeName node, Moment deadline, Duration interval) {}

  private final Self self;
  private final Scripts scripts;
  private final ClusterState state;
  private final Function<Moment, List<NodeName>> targets;
  private final FenceDeviceMonitor monitor;
  private Configuration.@Nullable Fence settings;
  private List<NodeName> nodes = List.of();
  private @Nullable Moment scanned;
  private @Nullable Run run;
  private long lastId = FIRST_ID;

  /** {@code targets} gives the nodes that this one may have to fence. */
  public FenceDevices(
      Self self, Ports ports, ClusterState state, Function<Moment, List<NodeName>> targets) {
    this.self = self;
    this.scripts = ports.scripts();
    this.state = state;
    this.targets = targets;
    this.monitor = new FenceDeviceMonitor(ports.entropy()::draw);
  }

  /**
   * Starts and ends tests. Many devices allow only one session, so no test runs while any elector
   * fences, or while {@code paused}.
   */
  public void step(boolean paused, Moment now) {
    boolean scans = scanned == null || now.since(scanned).compareTo(SCAN_INTERVAL) >= 0;
    if (scans) {
      scan(now);
    }
    Configuration.Fence fence = settings;
    if (fence == null || nodes.isEmpty() || paused) {
      cancel();
    } else if (run != null && !now.isBefore(run.deadline())) {
      Result late = new Result.Failed("no answer within fence.timeout");
      monitor.tested(run.node(), late, run.interval(), now);
      cancel();
    } else if ((scans || run != null) && !state.agreed().fenceTargets().isEmpty()) {
      cancel();
    } else if (scans && run == null) {
      start(fence, now);
    }
  }

  private void scan(Moment now) {
    scanned = now;
    Configuration.Fence fence = self.configuration().fence();
    if (fence != null && !fence.equals(settings)) {
      cancel();
      monitor.retestAll(now);
    }
    settings = fence;
    if (fence == null || fence.monitorInterval().isZero()) {
      nodes = List.of();
      return;
    }
    // With fence_scsi, DiskRegistrar checks the device.
    nodes = targets.apply(now).stream().filter(fence::switchesOff).distinct().sorted().toList();
    monitor.watch(nodes.stream().filter(fence.agents()::containsKey).toList(), now);
  }

  private void start(Configuration.Fence fence, Moment now) {
    NodeName node = monitor.due(now);
    if (node != null) {
      run = new Run(node, now.plus(fence.timeout()), fence.monitorInterval());
      scripts.launch(FenceLaunch.test(++lastId, fence, node));
    }
  }

  private void cancel() {
    if (run != null) {
      scripts.kill(Set.of(lastId));
      run = null;
    }
  }

  /** A script has ended, which may be a test. */
  public void ended(Event.Ended end, Moment now) {
    if (run != null && end.launch() == lastId) {
      monitor.tested(run.node(), FenceOutput.ofTest(end.report()), run.interval(), now);
      run = null;
    }
  }

  /** One finding for all devices that have the same problem. */
  public List<Finding> findings() {
    Map<String, List<String>> failed = new TreeMap<>();
    Map<String, List<String>> untested = new TreeMap<>();
    for (NodeName node : nodes) {
      if (settings != null && !settings.agents().containsKey(node)) {
        add(untested, "koi runs fence.command only to fence", node);
      } else if (monitor.result(node) instanceof Result.Untestable) {
        add(untested, "its agent has no metadata that lists the action monitor", node);
      } else if (monitor.result(node) instanceof Result.Failed(String words)
          && !isReportedAsResource(words)) {
        add(failed, words, node);
      }
    }
    List<Finding> findings = new ArrayList<>();
    failed.forEach((words, names) ->
        findings.add(
            ProblemKind.FENCE_DEVICE_FAILING
                .of(
                    subject(names) + " fails its test: " + words,
                    "check the device, the network to it, and its address and login in section"
                        + " fence; koi keeps testing it")
                .about(names)
                .noticeUnless(state.agreed().level() >= FeatureLevel.DERIVED_VERDICT)));
    untested.forEach((why, names) ->
        findings.add(
            ProblemKind.FENCE_DEVICE_UNTESTED
                .of(
                    subject(names) + " cannot be tested: " + why,
                    "use a ClusterLabs agent; or test it yourself, and write"
                        + " fence { monitor_interval 0s }")
                .about(names)));
    return findings;
  }

  /** In a fenced pair the agent's program is a required resource, which has its own finding. */
  private boolean isReportedAsResource(String failure) {
    return self.configuration().cluster().tiebreak() == Tiebreak.FENCE
        && settings != null
        && settings.agents().values().stream()
            .anyMatch(agent -> failure.endsWith(agent.program() + " " + FenceLaunch.MISSING));
  }

  private static void add(Map<String, List<String>> byCause, String cause, NodeName node) {
    byCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(node.text());
  }

  private static String subject(List<String> names) {
    return "The fence device of " + String.join(", ", names);
  }
}
