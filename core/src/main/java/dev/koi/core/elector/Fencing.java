package dev.koi.core.elector;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.PendingChanges;
import dev.koi.core.agreed.Proof;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when fence agents run, and what their results free (SAFETY E6c, E7, E13). There is one
 * task for each target incarnation, shared by all its groups, so a machine is turned off once.
 *
 * <p>An agent starts only after a quorum has said, later than the fence was committed, that it
 * still follows this leader. A new leader starts again, so an agent may be asked twice about one
 * machine. The state is updated in place; time comes as an argument, and effects leave as {@link
 * Output}s.
 */
public final class Fencing {

  /** The limit of {@code fence.timeout}. A leader without agents must assume it of the others. */
  public static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);

  private static final Duration DIES_WITHIN = Duration.ofSeconds(1);

  /** A deposed leader may start an agent until it notices, and its launcher may be late. */
  private static final Duration LEEWAY = Duration.ofSeconds(5);

  /**
   * Another leader's agent may succeed where this one's does not: its network or password differs.
   */
  private static final int TRIES_BEFORE_HANDOVER = 3;

  /** By then every elector has usually had its turn. */
  private static final Duration HANDOVER_PAUSE = Duration.ofMinutes(3);

  /** Each hanging agent takes one of the launcher's slots. */
  private static final int MAX_AGENTS = 8;

  /**
   * What this node can do.
   *
   * @param timeout of an agent; null if none is configured
   * @param covers whether an agent is configured for a node
   * @param diskOnly whether that agent only keeps the node from writing to the shared disks
   * @param quorum how many electors must follow this leader
   * @param mayLead whether an elector could take the leadership over
   */
  public record Means(
      @Nullable Duration timeout,
      Predicate<NodeName> covers,
      Predicate<NodeName> diskOnly,
      int quorum,
      Predicate<Peer> mayLead) {}

  /** What the caller must do, in order. */
  public sealed interface Output {

    /**
     * Start the agent, and report its end to {@link #ended}. The group is the one that needs it
     * first.
     */
    record Launch(long id, NodeId node, NodeName name, GroupName group, Epoch epoch)
        implements Output {}

    /** Kill an agent that is over its time. */
    record Kill(long id) implements Output {}

    /** Propose this change. */
    record Propose(Change change) implements Output {}

    /** Hand the leadership over. */
    record HandOver(Peer to) implements Output {}

    /** Log that an attempt failed; another follows. */
    record Retry(GroupName group, Failure why) implements Output {}
  }

  /** Why a target is not fenced yet. */
  public sealed interface Failure {

    /** This leader has no agent for the node. */
    record NoAgent(NodeName node) implements Failure {}

    /** A node cannot take the disks from what its own running kernel may have promoted. */
    record OwnMachine() implements Failure {}

    /** So many agents hang that no more is started. */
    record TooManyAgents(int hanging) implements Failure {}

    /** The agent outlives SIGKILL. */
    record Unkillable() implements Failure {}

    /** The agent ended without success. */
    record AgentFailed(String ending) implements Failure {}
  }

  /** A running agent; {@code killed} is null until it is over its time. */
  private record Agent(NodeId target, NodeName name, Moment started, @Nullable Moment killed) {}

  private static final class Task {

    final Incarnation target;

    /** The groups that wait for the fence, and since when this leader knows that of each. */
    final SortedMap<GroupName, Moment> groups = new TreeMap<>();

    /** The epochs that the latest agent cuts off from the disks; null if it switches off. */
    @Nullable SortedMap<GroupName, Epoch> cutting;

    /** The epochs that can no longer write. The target may register again for later ones. */
    final SortedMap<GroupName, Epoch> cutOff = new TreeMap<>();

    Moment nextTry;
    long agent;
    boolean succeeded;
    int failures;
    @Nullable Failure failure;

    Task(Incarnation target, Moment now) {
      this.target = target;
      this.nextTry = now;
    }
  }

  private final List<Task> tasks = new ArrayList<>();

  /** Every running agent, also those that no task waits for any more. */
  private final SortedMap<Long, Agent> agents = new TreeMap<>();

  /** Targets that the tiebreak has fenced, until this node leads. */
  private final List<Incarnation> alreadyOff = new ArrayList<>();

  private long lastId;
  private boolean wantsHandover;
  private @Nullable Moment handedOver;
  private long term = -1;

  /** The targets of earlier leaders, whose agents may still run, and when this term began. */
  private SortedSet<NodeId> inherited = new TreeSet<>();

  private @Nullable Moment termBegan;

  /** Agents get the ids above {@code firstId}. */
  public Fencing(long firstId) {
    this.lastId = firstId;
  }

  /**
   * A step of a node that does not lead: agents that it started earlier still have a time limit.
   */
  public List<Output> follow(@Nullable Duration timeout, Moment now) {
    List<Output> out = new ArrayList<>();
    killLate(timeout, now, out);
    tasks.clear();
    wantsHandover = false;
    return out;
  }

  /** A step of the leader of {@code currentTerm}. */
  public List<Output> lead(Situation at, long currentTerm, PendingChanges pending, Means means) {
    List<Output> out = new ArrayList<>();
    killLate(means.timeout(), at.now(), out);
    if (term != currentTerm) {
      term = currentTerm;
      termBegan = at.now();
      inherited = at.agreed().fenceTargets();
    }
    for (Incarnation target : alreadyOff) {
      taskFor(target, at.now()).succeeded = true;
    }
    alreadyOff.clear();
    if (tasks.isEmpty() && at.agreed().fenceTargets().isEmpty()) {
      return out;
    }
    updateTasks(at);
    for (Task task : tasks) {
      if (task.succeeded) {
        release(task, at, pending, out);
        continue;
      }
      releaseCutOff(task, at, pending, out);
      if (!agents.containsKey(task.agent)) {
        attempt(task, at, pending, means, out);
      }
    }
    handOver(at, means, out);
    spare(at, pending, means, out);
    return out;
  }

  /** The tiebreak's agent has succeeded, and these ran before it began (SAFETY P5, E6c). */
  public void fenced(List<Incarnation> targets) {
    alreadyOff.addAll(targets);
  }

  /** An agent ended; {@code failure} says how, and is null if it succeeded. */
  public List<Output> ended(long id, @Nullable String failure, Moment now) {
    agents.remove(id);
    List<Output> out = new ArrayList<>();
    for (Task task : tasks) {
      if (task.agent == id && failure == null && task.cutting != null) {
        task.cutOff.putAll(task.cutting);
        task.failure = null;
      } else if (task.agent == id && failure == null) {
        task.succeeded = true;
      } else if (task.agent == id && failure != null) {
        retry(task, new Failure.AgentFailed(failure), now, out);
        wantsHandover |= ++task.failures % TRIES_BEFORE_HANDOVER == 0;
      }
    }
    return out;
  }

  /** The target of a running agent that no group waits for any more; null for any other id. */
  public @Nullable NodeName unawaitedTarget(long id) {
    Agent agent = agents.get(id);
    return agent == null || tasks.stream().anyMatch(task -> task.agent == id) ? null : agent.name();
  }

  /** What went wrong last with the fence that the group waits for; null if nothing did. */
  public @Nullable Failure failure(GroupName group) {
    for (Task task : tasks) {
      if (task.groups.containsKey(group)) {
        return task.failure;
      }
    }
    return null;
  }

  /**
   * A success is kept while its target holds anything: a group with a longer lease needs it later.
   */
  private void updateTasks(Situation at) {
    List<Incarnation> holders = new ArrayList<>();
    for (Task task : tasks) {
      task.groups.keySet().removeIf(name -> !isFenced(at.agreed().group(name), task.target));
    }
    for (Map.Entry<GroupName, GroupState> entry : at.agreed().groups().entrySet()) {
      Holder holder = entry.getValue().holder();
      if (holder != null) {
        holders.add(holder.incarnation());
        if (entry.getValue().fencing()) {
          taskFor(holder.incarnation(), at.now()).groups.putIfAbsent(entry.getKey(), at.now());
        }
      }
    }
    tasks.removeIf(
        task -> task.groups.isEmpty() && !(task.succeeded && holders.contains(task.target)));
  }

  private static boolean isFenced(GroupState group, Incarnation target) {
    return group.fencing() && group.isHeldBy(group.epoch(), target);
  }

  private Task taskFor(Incarnation target, Moment now) {
    for (Task task : tasks) {
      if (task.target.equals(target)) {
        return task;
      }
    }
    tasks.add(new Task(target, now));
    return tasks.getLast();
  }

  private void attempt(
      Task task, Situation at, PendingChanges pending, Means means, List<Output> out) {
    // M1: whoever works on that machine or group wants no agent to act.
    List<GroupName> active =
        task.groups.keySet().stream()
            .filter(g -> !at.agreed().maintenance(g) && !isCutOff(task, g, at))
            .toList();
    if (active.isEmpty()) {
      task.nextTry = at.now();
      return;
    }
    NodeId node = task.target.node();
    NodeName granted = at.agreed().holderName(node); // this leader may never have heard the node
    NodeName name = granted == null ? at.heard().nameOf(node, at.agreed()) : granted;
    if (means.timeout() == null || !means.covers().test(name)) {
      task.failure = new Failure.NoAgent(name);
      wantsHandover = true;
    } else if (agents.size() >= MAX_AGENTS) {
      task.failure = new Failure.TooManyAgents(MAX_AGENTS);
    } else if (!at.now().isBefore(task.nextTry)) {
      boolean diskOnly = means.diskOnly().test(name);
      for (GroupName group : active) {
        Moment since = task.groups.getOrDefault(group, at.now());
        // A disk fence that frees nothing would only fail the writes of a slow unmount.
        if (!pending.blocks(group)
            && !mayRelease(group, since, at)
            && (!diskOnly || DiskFence.wouldEnd(at, group))
            && isFollowedSince(since, at, means)) {
          if (diskOnly && isOwnKernel(task.target, at)) {
            task.failure = new Failure.OwnMachine();
            wantsHandover = true;
            return;
          }
          task.cutting = diskOnly ? epochs(task, at) : null;
          task.agent = ++lastId;
          agents.put(task.agent, new Agent(node, name, at.now(), null));
          out.add(
              new Output.Launch(task.agent, node, name, group, at.agreed().group(group).epoch()));
          return;
        }
      }
    }
  }

  private static boolean isOwnKernel(Incarnation target, Situation at) {
    Peer self = at.heard().peer(at.settings().self());
    return target.node().equals(at.settings().self())
        && (self == null || self.card().incarnation().boot().equals(target.boot()));
  }

  /**
   * Only these are no longer answered, so only these cannot be promoted after a new registration.
   */
  private static SortedMap<GroupName, Epoch> epochs(Task task, Situation at) {
    SortedMap<GroupName, Epoch> epochs = new TreeMap<>();
    task.groups.keySet().forEach(name -> epochs.put(name, at.agreed().group(name).epoch()));
    return epochs;
  }

  private static boolean isCutOff(Task task, GroupName name, Situation at) {
    return at.agreed().group(name).epoch().equals(task.cutOff.get(name));
  }

  private static void releaseCutOff(
      Task task, Situation at, PendingChanges pending, List<Output> out) {
    for (GroupName name : task.groups.keySet()) {
      if (isCutOff(task, name, at) && !pending.blocks(name) && DiskFence.wouldEnd(at, name)) {
        Epoch epoch = at.agreed().group(name).epoch();
        out.add(
            new Output.Propose(
                new Change.Released(
                    name, epoch, task.target, new Proof.Fenced(), at.wallMillis())));
      }
    }
  }

  /**
   * A holder that is heard releases its epoch as soon as it learns of the fence, or says that it
   * cannot. It gets W for that, so that a node is not turned off for a grant that it never used.
   */
  private static boolean mayRelease(GroupName name, Moment since, Situation at) {
    GroupState group = at.agreed().group(name);
    Holder holder = group.holder();
    if (holder == null || group.unconfirmed()) {
      return false;
    }
    Peer peer = at.heard().peer(holder.node());
    return peer != null
        && peer.isFresh(at.now(), at.settings().patience())
        && at.now().since(since).compareTo(holder.timing().electorWait()) <= 0;
  }

  /**
   * E7's round: a quorum follows this leader and echoes a heartbeat that was sent after the commit.
   */
  private static boolean isFollowedSince(Moment since, Situation at, Means means) {
    int followers = 0;
    for (Peer peer : at.heard().freshElectors(at.now(), at.settings().patience())) {
      Moment sent = at.leadership().pulses().get(peer.heartbeat().echo());
      boolean follows = at.settings().self().equals(peer.heartbeat().claim().leader(peer.id()));
      followers += follows && sent != null && since.isBefore(sent) ? 1 : 0;
    }
    return followers >= means.quorum();
  }

  /**
   * Frees the target's groups that time does not free. Its other groups wait out their leases, so
   * they do not depend on an agent that they did not ask for.
   */
  private static void release(Task task, Situation at, PendingChanges pending, List<Output> out) {
    for (Map.Entry<GroupName, GroupState> entry : at.agreed().groups().entrySet()) {
      GroupName name = entry.getKey();
      GroupState group = entry.getValue();
      if (!group.isHeldBy(group.epoch(), task.target) || pending.blocks(name)) {
        continue;
      }
      if (group.fencing() || (!at.agreed().maintenance(name) && !Elector.isEndedByTime(at, name))) {
        out.add(
            new Output.Propose(
                new Change.Released(
                    name, group.epoch(), task.target, new Proof.Fenced(), at.wallMillis())));
      }
    }
  }

  /**
   * An agent cannot be called back, so its target gets no grant while one may run, even if it has
   * released everything. The targets are replicated, because the next leader must know them too.
   */
  private void spare(Situation at, PendingChanges pending, Means means, List<Output> out) {
    Duration longest = (means.timeout() == null ? MAX_TIMEOUT : means.timeout()).plus(LEEWAY);
    boolean early = termBegan == null || at.now().waitedSince(termBegan).compareTo(longest) <= 0;
    for (NodeId node : at.agreed().fenceTargets()) {
      Change change = new Change.Spared(node);
      boolean atRisk =
          (early && inherited.contains(node))
              || at.agreed().isBeingFenced(node)
              || agents.values().stream().anyMatch(agent -> agent.target().equals(node));
      if (!atRisk && !pending.blocks(change)) {
        out.add(new Output.Propose(change));
        return;
      }
    }
  }

  /**
   * Each agent is killed once. Beside one that survives another is started; its target stays at
   * risk.
   */
  private void killLate(@Nullable Duration timeout, Moment now, List<Output> out) {
    for (Map.Entry<Long, Agent> entry : agents.entrySet()) {
      Agent agent = entry.getValue();
      Moment killed = agent.killed();
      if (killed == null
          && (timeout == null || now.since(agent.started()).compareTo(timeout) > 0)) {
        entry.setValue(new Agent(agent.target(), agent.name(), agent.started(), now));
        out.add(new Output.Kill(entry.getKey()));
      } else if (killed != null && now.since(killed).compareTo(DIES_WITHIN) > 0) {
        for (Task task : tasks) {
          if (task.agent == entry.getKey()) {
            task.agent = 0;
            retry(task, new Failure.Unkillable(), now, out);
          }
        }
      }
    }
  }

  private static void retry(Task task, Failure why, Moment now, List<Output> out) {
    task.nextTry = now.plus(RETRY_PAUSE);
    task.failure = why;
    out.add(new Output.Retry(task.groups.firstKey(), why));
  }

  /** To each elector in turn, in the order of their ids; then this one keeps trying for a while. */
  private void handOver(Situation at, Means means, List<Output> out) {
    boolean due = handedOver == null || at.now().since(handedOver).compareTo(HANDOVER_PAUSE) > 0;
    Peer next = wantsHandover && due ? successor(at, means) : null;
    wantsHandover = false;
    if (next != null) {
      handedOver = at.now();
      out.add(new Output.HandOver(next));
    }
  }

  private static @Nullable Peer successor(Situation at, Means means) {
    NodeId self = at.settings().self();
    Peer first = null;
    Peer rebooted = null;
    for (Peer peer : at.heard().freshElectors(at.now(), at.settings().patience())) {
      if (peer.id().equals(self) || !means.mayLead().test(peer)) {
        continue;
      }
      if (at.agreed().fenceTargets().contains(peer.id())) {
        rebooted = DiskFence.canFenceEarlierBoot(at.agreed(), peer.card()) ? peer : rebooted;
        continue;
      }
      if (peer.id().compareTo(self) > 0) {
        return peer;
      }
      first = first == null ? peer : first;
    }
    return first == null ? rebooted : first;
  }
}
