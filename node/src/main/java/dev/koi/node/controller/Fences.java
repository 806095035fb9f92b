package dev.koi.node.controller;

import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.elector.Leadership;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.runner.Ending;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Gear;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.events.EndingWords;
import dev.koi.node.port.Clock;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.wire.config.Configuration;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Has holders fenced that are to be (SAFETY E6c, E7): the leader's node runs the agent, once enough electors
 * have said, after it was agreed, that they still follow this leader. So no side without a quorum turns
 * anybody off. Who leads next begins again: an agent may be asked twice about one machine.
 */
public final class Fences {

  /** Launches of this kind count from here on, those of services from 1. */
  private static final long FIRST = 1L << 40;

  private static final Duration PAUSE = Duration.ofSeconds(5);

  private static final Duration DIES_WITHIN = Duration.ofSeconds(1);

  /** A leader that is none any more may begin an agent until it notices, and its launcher may be late. */
  private static final Duration LEEWAY = Duration.ofSeconds(5);

  /** Another leader's agent may succeed where this one's does not: its network or its password is another. */
  private static final int TRIES = 3;

  /** All have tried by then, mostly. */
  private static final Duration REST = Duration.ofMinutes(3);

  /** Each that hangs takes one of the places that a launcher has for scripts. */
  private static final int MOST = 8;

  private final Self self;
  private final Scripts scripts;
  private final Clock clock;
  private final Diary diary;
  private final ElectionSide election;
  private final Map<GroupName, Task> tasks = new TreeMap<>();

  /** When another was last asked to lead for it; null: never. */
  private @Nullable Moment passedOn;

  /** Each agent that is at work, also those that nobody waits for any more. */
  private final Map<Long, Work> working = new TreeMap<>();

  private long launches = FIRST;

  /** Of the leadership that {@link #since} and {@link #inherited} are of. */
  private long term = -1;

  private Moment since;

  /** Nodes that a leader before this one had begun to fence: its agents may be at work, and nobody tells. */
  private SortedSet<NodeId> inherited = new TreeSet<>();

  public Fences(Self self, Gear gear, ElectionSide election) {
    this.self = self;
    this.scripts = gear.ports().scripts();
    this.clock = gear.ports().clock();
    this.diary = gear.diary();
    this.election = election;
    this.since = self.began();
  }

  /**
   * An agent.
   *
   * @param killed when, since it took too long; null if it was not
   */
  private record Work(NodeId victim, Moment begun, @Nullable Moment killed) {}

  /** One holder to be fenced. */
  private static final class Task {

    private final Epoch epoch;
    private final Moment since;
    private Moment next;
    private long launch;
    private boolean succeeded;
    private int failures;
    private @Nullable String failure;

    private Task(Epoch epoch, Moment now) {
      this.epoch = epoch;
      this.since = now;
      this.next = now;
    }
  }

  /** Everything that follows from what is agreed and from the time. */
  public void step(Moment now) {
    endLate(now);
    if (election.leadership() == null) {
      tasks.clear();
      return;
    }
    tasks.keySet().removeIf(name -> !election.agreed().group(name).fencing());
    election.agreed().groups().forEach(
        (name, state) -> {
          Holder holder = state.holder();
          if (state.fencing() && holder != null) {
            Task task = tasks.get(name);
            if (task == null || !task.epoch.equals(state.epoch())) {
              task = new Task(state.epoch(), now);
              tasks.put(name, task);
            }
            step(task, name, holder, now);
          }
        });
    spare(now);
  }

  /**
   * Who has come back and given its epoch up is turned off all the same, when the agent gets to it: so it had
   * better not be master again by then. An agent cannot be called back, for nobody knows how far it is. That
   * it may be at work is agreed: who leads next must know of agents that it did not begin.
   */
  private void spare(Moment now) {
    if (term != election.term()) {
      term = election.term();
      since = now;
      inherited = election.agreed().fenceTargets();
    }
    for (NodeId node : election.agreed().fenceTargets()) {
      if (!mayBeTurnedOff(node, now)) {
        election.commitOnce(new Change.Spared(node), now);
        return; // the next one with the next step
      }
    }
  }

  private boolean mayBeTurnedOff(NodeId node, Moment now) {
    Configuration.Fence agent = self.configuration().fence();
    Duration longest = (agent == null ? PAUSE : agent.timeout()).plus(LEEWAY);
    return (inherited.contains(node) && now.waitedSince(since).compareTo(longest) <= 0)
        || election.agreed().isBeingFenced(node)
        || working.values().stream().anyMatch(work -> work.victim().equals(node));
  }

  /**
   * Killed once: the launcher goes on with it by itself. One that outlives it, as what waits for lost storage
   * does, is not waited for: another is begun beside it. It still works, so its victim is still spared.
   */
  private void endLate(Moment now) {
    Configuration.Fence agent = self.configuration().fence();
    working.replaceAll(
        (launch, work) -> {
          boolean late = agent == null || now.since(work.begun()).compareTo(agent.timeout()) > 0;
          Moment killed = work.killed();
          if (late && killed == null) {
            scripts.kill(Set.of(launch));
            return new Work(work.victim(), work.begun(), now);
          }
          if (killed != null && now.since(killed).compareTo(DIES_WITHIN) > 0) {
            giveUp(launch, now);
          }
          return work;
        });
  }

  private void giveUp(long launch, Moment now) {
    for (Map.Entry<GroupName, Task> entry : tasks.entrySet()) {
      Task task = entry.getValue();
      if (task.launch == launch) {
        task.launch = 0;
        task.next = now.plus(PAUSE);
        task.failure = "it outlives SIGKILL, as what waits for a hung disk does";
        diary.warn(entry.getKey() + ": the fence agent hangs, and another is begun: " + task.failure);
      }
    }
  }

  private void step(Task task, GroupName group, Holder holder, Moment now) {
    Configuration.Fence agent = self.configuration().fence();
    if (task.succeeded) {
      free(task, group, holder, now);
    } else if (working.containsKey(task.launch)) {
      return;
    } else if (election.agreed().maintenance()) {
      task.next = now; // M1: who works on that machine, or on the agent, wants neither of them to act
    } else if (agent == null || !agent.covers(name(holder))) {
      task.failure = "this leader has no fence agent for " + name(holder) + " in its koi.conf";
      passOn(now);
    } else if (working.size() >= MOST) {
      task.failure = MOST + " fence agents hang";
    } else if (!now.isBefore(task.next)
        && !maySpeak(group, holder, task, now)
        && isFollowedSince(task.since, now)) {
      task.launch = ++launches;
      working.put(task.launch, new Work(holder.node(), now, null));
      scripts.launch(launch(task, group, holder, agent));
    }
  }

  /**
   * A holder that is heard, though it does not renew, gives its epoch up as soon as it hears that it is to be
   * fenced, or says that it cannot: it is given the time for that. One that never held what it was granted,
   * because its leader left just then, is not turned off for it. Nor is anybody while something waits to be
   * agreed: it may be just that.
   */
  private boolean maySpeak(GroupName group, Holder holder, Task task, Moment now) {
    Peer peer = election.heard().peer(holder.node());
    boolean soon = now.since(task.since).compareTo(holder.timing().electorWait()) <= 0;
    return !election.agreement().isSettled()
        || (soon
            && !election.agreed().group(group).unconfirmed()
            && peer != null
            && peer.isFresh(now, self.patience()));
  }

  private Scripts.Launch launch(
      Task task, GroupName group, Holder holder, Configuration.Fence agent) {
    NodeName node = name(holder);
    diary.info(group + ": the fence agent begins for " + node + ": " + FenceLaunch.describe(agent, node));
    Map<String, String> environment =
        Map.of(
            "KOI_FENCE_NODE", node.text(),
            "KOI_FENCE_ID", holder.node().toString(),
            "KOI_GROUP", group.text(),
            "KOI_EPOCH", task.epoch.toString());
    return FenceLaunch.of(task.launch, agent, node, environment);
  }

  /** A round: enough electors answer what this leader said after it was agreed, and follow it. */
  private boolean isFollowedSince(Moment since, Moment now) {
    Leadership term = election.leadership();
    int followers = 0;
    for (Peer peer : election.heard().freshElectors(now, self.patience())) {
      Moment said = term == null ? null : term.pulses().get(peer.heartbeat().echo());
      boolean follows = self.id().equals(peer.heartbeat().claim().leader(peer.id()));
      followers += follows && said != null && since.isBefore(said) ? 1 : 0;
    }
    return followers >= election.agreement().needed();
  }

  /**
   * A script ended.
   *
   * @return whether it was an agent
   */
  public boolean ended(Event.Ended end, Moment now) {
    working.remove(end.launch());
    for (Map.Entry<GroupName, Task> entry : tasks.entrySet()) {
      Task task = entry.getValue();
      if (task.launch == end.launch()) {
        task.next = now.plus(PAUSE);
        task.succeeded = end.report().ending().equals(new Ending.Exited(0));
        if (!task.succeeded) {
          task.failure = EndingWords.of(end.report());
          task.failures++;
          diary.warn(entry.getKey() + ": the fence agent failed, and is called again: " + task.failure);
          if (task.failures % TRIES == 0) {
            passOn(now);
          }
        }
      }
    }
    return end.launch() > FIRST;
  }

  /** To each elector in turn, in the order of their ids; once round, this one keeps trying for a while. */
  private void passOn(Moment now) {
    boolean rested = passedOn == null || now.since(passedOn).compareTo(REST) > 0;
    Peer next = rested ? successor(now) : null;
    if (next != null) {
      passedOn = now;
      diary.info(next.card().name() + " shall lead: its fence agent may succeed where this one does not");
      election.agreement().letLead(next);
    }
  }

  private @Nullable Peer successor(Moment now) {
    Peer first = null;
    for (Peer peer : election.heard().freshElectors(now, self.patience())) {
      boolean isVictim = election.agreed().fenceTargets().contains(peer.id());
      if (peer.id().equals(self.id()) || isVictim || !election.agreement().mayLead(peer)) {
        continue;
      }
      if (peer.id().compareTo(self.id()) > 0) {
        return peer;
      }
      first = first == null ? peer : first;
    }
    return first;
  }

  private void free(Task task, GroupName group, Holder holder, Moment now) {
    Change.Released change =
        new Change.Released(
            group,
            task.epoch,
            holder.incarnation(),
            new Proof.Fenced(),
            clock.wall().toEpochMilli());
    if (election.agreement().isSettled()) {
      diary.note(
          new ElectorReason.Released(group, task.epoch, holder.node(), change.proof()));
      election.commit(change, now);
    }
  }

  /** What went wrong last with the group's fence, null if nothing. */
  public @Nullable String failure(GroupName group) {
    Task task = tasks.get(group);
    return task == null ? null : task.failure;
  }

  /** Its name when it was granted the group: this leader may never have heard it. */
  private NodeName name(Holder holder) {
    return holder.name() == null
        ? election.heard().nameOf(holder.node(), election.agreed())
        : holder.name();
  }
}
