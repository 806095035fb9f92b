package dev.koi.node.controller;

import dev.koi.config.Configuration;
import dev.koi.config.FenceAgent;
import dev.koi.config.ScsiFence;
import dev.koi.core.agreed.Change;
import dev.koi.core.elector.Fencing;
import dev.koi.core.elector.Fencing.Failure;
import dev.koi.core.elector.Fencing.Output;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.ScsiPrograms;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.node.quorum.Agreement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs the fence agents that {@link Fencing} asks for, and proposes what it concludes. */
public final class FenceAgents {

  /** Agents have the launch ids between this and twice this; workers have all others. */
  private static final long FIRST_ID = 1L << 40;

  /** The upper half of these ids is for {@link #launchForPeer} and {@link FenceDevices}. */
  public static final long FIRST_PEER_ID = FIRST_ID + FIRST_ID / 2;

  private final Self self;
  private final Scripts scripts;
  private final Diary diary;
  private final ClusterState state;
  private final Agreement agreement;
  private final Controller controller;
  private final Fencing fencing = new Fencing(FIRST_ID);
  private final OverdueReboots overdue = new OverdueReboots();

  public FenceAgents(
      Self self,
      Scripts scripts,
      Diary diary,
      ClusterState state,
      Agreement agreement,
      Controller controller) {
    this.self = self;
    this.scripts = scripts;
    this.diary = diary;
    this.state = state;
    this.agreement = agreement;
    this.controller = controller;
  }

  /** Acts on the agreed state and the time. */
  public void step(Moment now) {
    Configuration.Fence fence = self.configuration().fence();
    Duration timeout = fence == null ? null : fence.timeout();
    Situation at = state.situation(now);
    if (at == null) {
      perform(fencing.follow(timeout, now), now);
      return;
    }
    Fencing.Means means =
        new Fencing.Means(
            timeout,
            node -> fence != null && fence.covers(node, name(), at.agreed().level()),
            node -> fence != null && fence.disk(node) != null,
            agreement.needed(),
            agreement::mayLead);
    perform(fencing.lead(at, state.term(), agreement.pending(), means), now);
  }

  /** A script ended; returns whether it was an agent. */
  public boolean ended(Event.Ended end, Moment now) {
    overdue.ended(end.launch());
    if (end.launch() <= FIRST_ID || end.launch() >= FIRST_PEER_ID) {
      return false;
    }
    String failure = FenceOutput.failure(end.report());
    NodeName late = fencing.unawaitedTarget(end.launch());
    if (failure == null && late != null) {
      diary.warn(
          late
              + " was fenced, although no group waited for that here any more: an agent that has"
              + " started cannot be called back");
    }
    perform(fencing.ended(end.launch(), failure, now), now);
    return true;
  }

  /** What went wrong last with the group's fence; null if nothing did. */
  public @Nullable String failure(GroupName group) {
    Failure failure = fencing.failure(group);
    return failure == null ? null : describe(failure);
  }

  private void perform(List<Output> outputs, Moment now) {
    for (Output output : outputs) {
      switch (output) {
        case Output.Launch launch -> launch(launch, now);
        case Output.Kill kill -> kill(kill.id(), now);
        case Output.Propose(Change change) -> {
          if (change instanceof Change.Released r) {
            diary.note(
                new ElectorReason.Released(
                    r.group(), r.epoch(), r.incarnation().node(), r.proof()));
          }
          controller.propose(change, now);
        }
        case Output.HandOver(var to) -> {
          diary.info(
              to.card().name()
                  + " takes over as leader: its fence agent may succeed where this one does not");
          agreement.letLead(to);
        }
        case Output.Retry(GroupName group, Failure why) -> {
          String what =
              why instanceof Failure.Unkillable
                  ? "hangs, and another is started"
                  : "failed, and is called again";
          diary.warn(group + ": the fence agent " + what + ": " + describe(why));
        }
      }
    }
  }

  /**
   * Starts the agent for the other node of a pair, under an id that is none of this class. It has
   * no group and no epoch.
   */
  public void launchForPeer(long id, NodeName peer, Moment now) {
    Configuration.Fence fence = Objects.requireNonNull(self.configuration().fence());
    diary.warn(
        peer + " does not answer: running its fence agent: " + FenceLaunch.describe(fence, peer));
    Map<String, String> environment = new TreeMap<>(Map.of("KOI_FENCE_NODE", peer.text()));
    state
        .heard()
        .named(peer.text())
        .ifPresent(node -> environment.put("KOI_FENCE_ID", node.id().toString()));
    start(id, fence, peer, environment, now);
  }

  private void start(
      long id,
      Configuration.Fence fence,
      NodeName node,
      Map<String, String> variables,
      Moment now) {
    FenceAgent agent = fence.agents().get(node);
    boolean offOnly = agent != null && agent.action().equals("reboot") && overdue.contains(node);
    if (offOnly) {
      diary.warn(
          "The last reboot of "
              + node
              + " took longer than fence.timeout, so it is only switched off now."
              + " Switch it on yourself, and raise fence.timeout");
    }
    overdue.started(id, node, now.plus(fence.timeout()));
    scripts.launch(FenceLaunch.of(id, fence, node, offOnly, variables));
  }

  /** Kills an agent that is over its time, or no longer needed. */
  public void kill(long id, Moment now) {
    overdue.killed(id, now);
    scripts.kill(Set.of(id));
  }

  /** See {@link Fencing#fenced}. */
  public void fenced(List<Incarnation> targets) {
    fencing.fenced(targets);
  }

  private void launch(Output.Launch launch, Moment now) {
    Configuration.Fence fence = self.configuration().fence();
    if (fence == null) {
      throw new IllegalStateException("no fence agent is configured: " + launch);
    }
    ScsiFence disk = fence.disk(launch.name());
    if (disk != null) {
      diary.info(
          "%s: removing key %s of %s from %s"
              .formatted(
                  launch.group(), disk.key(), launch.name(), String.join(", ", disk.devices())));
      scripts.launch(ScsiPrograms.fence(launch.id(), fence, name(), launch.name()));
      return;
    }
    String agent = FenceLaunch.describe(fence, launch.name());
    diary.info(launch.group() + ": running the fence agent for " + launch.name() + ": " + agent);
    Map<String, String> environment =
        Map.of(
            "KOI_FENCE_NODE", launch.name().text(),
            "KOI_FENCE_ID", launch.node().toString(),
            "KOI_GROUP", launch.group().text(),
            "KOI_EPOCH", launch.epoch().toString());
    start(launch.id(), fence, launch.name(), environment, now);
  }

  private NodeName name() {
    return self.settings().name();
  }

  private String describe(Failure failure) {
    return switch (failure) {
      case Failure.NoAgent f -> {
        Configuration.Fence fence = self.configuration().fence();
        String refusal =
            fence == null ? null : fence.refusal(f.node(), name(), state.agreed().level());
        yield refusal != null
            ? refusal
            : "this leader has no fence agent for " + f.node() + " in its koi.conf";
      }
      case Failure.OwnMachine _ -> "the leader cannot fence itself, so another elector must lead";
      case Failure.TooManyAgents f -> f.hanging() + " fence agents hang";
      case Failure.Unkillable _ -> "it survived SIGKILL; it may be blocked on disk I/O";
      case Failure.AgentFailed f -> f.ending();
    };
  }
}
