package dev.koi.core.elector;

import dev.koi.core.collect.PersistentMap;
import dev.koi.core.message.Message;
import dev.koi.core.message.PrepareAnswer;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to prepare a planned move. The successors are asked all the time, and the master
 * while one of them is ready. None of this is stored, so a new leader begins again.
 *
 * @param since when the attempt began, or when it was given up or waived
 * @param successors the nodes that may take over, the best first; the master itself if it is to
 *     return
 * @param scripted those of the master and the successors that have the script; the others are ready
 * @param answers the latest of each node that has answered
 */
public record Preparation(
    Stage stage,
    Origin origin,
    Moment since,
    NodeId master,
    List<NodeId> successors,
    List<NodeId> scripted,
    PersistentMap<NodeId, PrepareAnswer> answers) {

  /** A successor that is ready waits this long for the others' answers, as one may rank higher. */
  private static final Duration WAIT_FOR_OTHERS = Duration.ofSeconds(2);

  /** How far the attempt is. */
  public enum Stage {
    RUNNING,
    /** The master is recalled, and the next grant prefers the successors that were ready. */
    DONE,
    GIVEN_UP,
    /** The next move shall not be prepared. */
    WAIVED,
  }

  /** Who wants the move. */
  public enum Origin {
    /** An order has named the successor, and is dropped if the attempt fails. */
    ORDER,
    /** A rule such as a drain or a failback, which tries again. */
    RULE,
    /** The same after a failure that has been reported. */
    RETRY,
  }

  /**
   * The node that holds the move up.
   *
   * @param answer null if it has given none that counts
   */
  public record Cause(NodeId node, @Nullable PrepareAnswer answer) {

    /** Continues the name of the node. */
    public String words() {
      if (answer == null) {
        return "has not answered whether it is ready";
      }
      boolean failed = answer.state() == PrepareAnswer.State.FAILED;
      return (failed ? "has failed to prepare: " : "is not ready: ") + answer.text();
    }
  }

  public Preparation {
    successors = List.copyOf(successors);
    scripted = List.copyOf(scripted);
  }

  /** An attempt that has no successors yet. */
  public static Preparation begin(Origin origin, NodeId master, Moment now) {
    return new Preparation(
        Stage.RUNNING, origin, now, master, List.of(), List.of(), PersistentMap.empty());
  }

  /** The same with the nodes as they are now. One that has left must answer anew if it returns. */
  public Preparation among(List<NodeId> candidates, Predicate<NodeId> hasScript) {
    List<NodeId> asked =
        Stream.concat(candidates.stream(), Stream.of(master)).distinct().filter(hasScript).toList();
    PersistentMap<NodeId, PrepareAnswer> kept = answers;
    for (NodeId node : answers.keySet()) {
      kept = asked.contains(node) ? kept : kept.without(node);
    }
    return new Preparation(Stage.RUNNING, origin, since, master, candidates, asked, kept)
        .withoutStaleMaster();
  }

  /** Takes a reply, unless it belongs to another attempt. */
  public Preparation answered(NodeId node, Message.PrepareReply reply) {
    return stage == Stage.RUNNING && reply.attempt() == attempt() && scripted.contains(node)
        ? with(answers.with(node, reply.answer())).withoutStaleMaster()
        : this;
  }

  Preparation withoutAnswers() {
    return with(PersistentMap.empty());
  }

  /** A master that is no longer asked undoes its part. */
  private Preparation withoutStaleMaster() {
    return successors.contains(master) || successors.stream().anyMatch(this::isReady)
        ? this
        : with(answers.without(master));
  }

  private Preparation with(PersistentMap<NodeId, PrepareAnswer> next) {
    return new Preparation(stage, origin, since, master, successors, scripted, next);
  }

  Preparation in(Stage next, Moment from) {
    return new Preparation(next, origin, from, master, successors, scripted, answers);
  }

  /** The number that its requests and replies carry. */
  public long attempt() {
    return since.monotonic();
  }

  /** The nodes whose scripts shall run now. */
  public List<NodeId> asked(Moment now) {
    return stage == Stage.RUNNING
        ? scripted.stream().filter(node -> !node.equals(master) || hasSuccessor(now)).toList()
        : List.of();
  }

  /** Whether the master may be stopped. */
  public boolean isComplete(Moment now) {
    return hasSuccessor(now) && isReady(master);
  }

  /** Whether waiting is of no use. */
  public boolean hasFailed() {
    return says(master, PrepareAnswer.State.FAILED)
        || successors.stream().allMatch(node -> says(node, PrepareAnswer.State.FAILED));
  }

  /** The best successor that is ready, or else the best that has not failed. */
  public NodeId nearestSuccessor() {
    return successors.stream()
        .min(
            Comparator.comparing((NodeId node) -> !isReady(node))
                .thenComparing(node -> says(node, PrepareAnswer.State.FAILED)))
        .orElse(master);
  }

  /** What it waits for, or why it was given up. */
  public Cause cause() {
    NodeId successor = nearestSuccessor();
    NodeId node = isReady(successor) && !isReady(master) ? master : successor;
    return new Cause(node, isReady(node) ? null : answers.get(node));
  }

  /** Whether the grant after the recall should go to another node if it can. */
  boolean passesOver(NodeId node) {
    return stage == Stage.DONE
        && origin != Origin.ORDER
        && !(successors.contains(node) && isReady(node));
  }

  private boolean hasSuccessor(Moment now) {
    if (successors.contains(master)) {
      return true;
    }
    return successors.stream().anyMatch(this::isReady)
        && (now.since(since).compareTo(WAIT_FOR_OTHERS) >= 0
            || successors.stream().allMatch(node -> isReady(node) || answers.containsKey(node)));
  }

  private boolean isReady(NodeId node) {
    return !scripted.contains(node) || says(node, PrepareAnswer.State.READY);
  }

  private boolean says(NodeId node, PrepareAnswer.State state) {
    PrepareAnswer answer = answers.get(node);
    return answer != null && answer.state() == state;
  }
}
