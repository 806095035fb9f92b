package dev.koi.node.move;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.message.Message;
import dev.koi.core.message.PrepareAnswer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.events.Diary;
import dev.koi.node.probe.GroupProbes;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs this node's scripts {@code prepare} for as long as another node asks for that. A master that
 * is no longer asked undoes its part by itself, so neither a lost message nor a lost leader leaves
 * it prepared.
 */
public final class PrepareAgent {

  private static final Duration REPEAT = Duration.ofSeconds(1);
  private static final Duration ASKED_WITHIN = Duration.ofSeconds(3);

  /** The work for one group and epoch. */
  private static final class Job {
    private final Epoch epoch;
    private final NodeId master;

    /** The leader and a master that shuts down may ask at the same time. */
    private final SortedMap<NodeId, Long> attempts = new TreeMap<>();

    private Moment asked;
    private @Nullable Moment due;
    private @Nullable Long ticket;
    private @Nullable PrepareAnswer answer;
    private boolean begun;

    /** Null until the master undoes its part; then the services that have yet to do so. */
    private @Nullable List<ProbeCall.Service> undoing;

    Job(Epoch epoch, NodeId master, Moment now) {
      this.epoch = epoch;
      this.master = master;
      this.asked = now;
    }
  }

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final Post post;
  private final Diary diary;
  private final ResumeCalls resumes;
  private final SortedMap<GroupName, Job> jobs = new TreeMap<>();
  private boolean closed;

  public PrepareAgent(ClusterView cluster, GroupProbes probes, Post post, Diary diary) {
    this.cluster = cluster;
    this.probes = probes;
    this.post = post;
    this.diary = diary;
    this.resumes = new ResumeCalls(cluster, probes, diary);
  }

  public void requested(NodeId from, Message.PrepareRequest request, Moment now) {
    GroupName group = request.group();
    Holder holder = cluster.agreed().group(group).holder();
    if (closed) {
      PrepareAnswer refusal =
          new PrepareAnswer(PrepareAnswer.State.FAILED, "its daemon is stopping");
      post.to(from, new Message.PrepareReply(group, request.attempt(), refusal), now);
      return;
    }
    if (holder == null || !isHeld(group, request.epoch()) || !probes.knowsServices(group)) {
      return;
    }
    Job job = jobs.computeIfAbsent(group, _ -> new Job(request.epoch(), holder.node(), now));
    if (job.undoing != null || !job.epoch.equals(request.epoch())) {
      return;
    }
    job.asked = now;
    if (!Objects.equals(job.attempts.put(from, request.attempt()), request.attempt())) {
      interrupt(job);
      job.due = now;
    }
    reply(group, job, now);
    advance(group, job, now);
  }

  public void step(Moment now) {
    if (!jobs.isEmpty()) {
      new TreeMap<>(jobs).forEach((group, job) -> advance(group, job, now));
    }
  }

  /**
   * Call it after the runner's step, so that the clients go on as soon as the group is promoted.
   */
  public void resumeClients(Moment now) {
    if (!closed && probes.canRun()) {
      resumes.step(group -> jobs.containsKey(group), now);
    }
  }

  private void advance(GroupName group, Job job, Moment now) {
    boolean abandoned = now.since(job.asked).compareTo(ASKED_WITHIN) > 0;
    if (!isHeld(group, job.epoch) || (isOwn(job) ? !probes.isMaster(group) : abandoned)) {
      interrupt(job);
      jobs.remove(group);
    } else if (abandoned && job.begun) {
      undo(group, job, now); // Clients may be paused, so this does not wait for maintenance to end.
    } else if (cluster.agreed().maintenance(group)
        || cluster.agreed().maintenance(group, cluster.self().id())) {
      interrupt(job);
      job.due = now;
    } else if (abandoned) {
      jobs.remove(group);
    } else if (job.due != null && !now.isBefore(job.due) && !resumes.isRunning(group)) {
      job.begun = true;
      launch(
          group,
          job,
          isOwn(job) ? ProbeCall.Step.MASTER : ProbeCall.Step.SUCCESSOR,
          isOwn(job) ? probes.preparing(group) : probes.checkedOnSuccessor(group),
          now);
    }
  }

  /** Each service gets a call of its own, so that a failure of one leaves no other prepared. */
  private void undo(GroupName group, Job job, Moment now) {
    if (job.undoing == null) {
      interrupt(job);
      job.undoing = new ArrayList<>(probes.preparing(group));
    }
    if (job.undoing.isEmpty()) {
      jobs.remove(group);
      resumes.cancelled(group, now);
    } else if (job.ticket == null) {
      launch(group, job, ProbeCall.Step.CANCEL, List.of(job.undoing.getLast()), now);
    }
  }

  private void launch(
      GroupName group, Job job, ProbeCall.Step step, List<ProbeCall.Service> services, Moment now) {
    if (services.isEmpty()) {
      ended(group, job, new ProbeCall.Result(null, false, false, null, null), now);
      return;
    }
    String address = Objects.requireNonNullElse(probes.addressOf(job.master, now), "");
    String master = cluster.nameOf(job.master).text();
    job.due = null;
    var call = new ProbeCall(group, services, step, address, "", job.epoch.number(), master);
    job.ticket = probes.run(call, (result, at) -> ended(group, job, result, at));
  }

  private void ended(GroupName group, Job job, ProbeCall.Result result, Moment now) {
    job.ticket = null;
    if (job.undoing != null) {
      job.undoing.removeLast();
      if (result.failure() != null) {
        diary.warn("Cannot undo the preparation of a move of " + group + ": " + result.failure());
      }
      return;
    }
    PrepareAnswer answer = answer(result);
    job.answer = answer;
    // A successor may fall behind again while the master does its part.
    job.due =
        !isOwn(job) || answer.state() == PrepareAnswer.State.WAITING ? now.plus(REPEAT) : null;
    reply(group, job, now);
  }

  static PrepareAnswer answer(ProbeCall.Result result) {
    if (result.failure() != null) {
      return new PrepareAnswer(PrepareAnswer.State.FAILED, result.failure());
    }
    return result.awaited().isEmpty()
        ? PrepareAnswer.READY
        : new PrepareAnswer(PrepareAnswer.State.WAITING, result.awaited().getFirst());
  }

  private void reply(GroupName group, Job job, Moment now) {
    PrepareAnswer answer = job.answer;
    if (answer != null) {
      job.attempts.forEach(
          (to, attempt) -> post.to(to, new Message.PrepareReply(group, attempt, answer), now));
    }
  }

  private boolean isHeld(GroupName group, Epoch epoch) {
    GroupState state = cluster.agreed().group(group);
    return state.holder() != null && state.epoch().equals(epoch) && state.recall() == null;
  }

  private boolean isOwn(Job job) {
    return job.master.equals(cluster.self().id());
  }

  private void interrupt(Job job) {
    if (job.ticket != null) {
      probes.cancel(job.ticket);
    }
    job.ticket = null;
    job.answer = null;
  }

  /** Whether it does something that the successor of this daemon could not continue. */
  public boolean isBusy() {
    return !jobs.isEmpty();
  }

  /** The daemon stops its services. */
  void close() {
    closed = true;
    resumes.close();
    jobs.values().forEach(this::interrupt);
    jobs.clear();
  }
}
