package dev.koi.node.daemon;

import dev.koi.core.handover.HandoverState;
import dev.koi.core.runner.HandoverObstacle;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.RequestHandler;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handovers;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code koi handover} in the daemon that is replaced (SAFETY G7). It waits until nothing
 * but checks runs, starts the successor, passes the lead on, and commits just after a renewal was
 * answered. Until the commit it can give up, and the daemon goes on.
 */
final class HandoverHandler implements RequestHandler {

  /** How long a passing obstacle is waited for, unless the request has a time-out. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration SUCCESSOR_PATIENCE = Duration.ofSeconds(60);

  /**
   * So long it waits for a moment without checks and with the freshest leases. Later, checks are
   * interrupted.
   */
  private static final Duration BEST_MOMENT = Duration.ofSeconds(2);

  private static final Duration JUST_ANSWERED = Duration.ofMillis(30);
  private static final Duration POLL = Duration.ofMillis(50);

  /** What a handover reads of the daemon. */
  interface Node {
    @Nullable HandoverObstacle obstacle(Moment now);

    /** Null for a moment while a script is being started. */
    @Nullable HandoverState state(Moment now);

    /** Whether a status or a monitoring call runs. */
    boolean isChecking();

    /** Whether this node does not lead, or is the only one that can. If not, it asks another to. */
    boolean hasYieldedLead(Moment now);

    /** What to do instead of a restart that would end the services; null if it would not. */
    @Nullable String insteadOfRestart();
  }

  private enum Stage {
    SETTLING,
    STARTING,
    COMMITTING,
  }

  private static final class Attempt {
    final Reply reply;
    final Duration patience;
    Stage stage = Stage.SETTLING;
    Moment since;
    @Nullable HandoverState preview;

    Attempt(Reply reply, Duration patience, Moment now) {
      this.reply = reply;
      this.patience = patience;
      this.since = now;
    }

    void enter(Stage next, Moment now) {
      stage = next;
      since = now;
    }

    boolean isOlderThan(Duration limit, Moment now) {
      return now.since(since).compareTo(limit) > 0;
    }
  }

  private final Node node;
  private final Handovers port;
  private final Diary diary;
  private @Nullable Attempt attempt;
  private long ticket;
  private boolean committed;

  HandoverHandler(Node node, Handovers port, Diary diary) {
    this.node = node;
    this.port = port;
    this.diary = diary;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.HANDOVER);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    if (attempt != null) {
      reply.with(Response.refused(Refusal.FAILED, "Another handover is under way."));
      return;
    }
    long millis = request.timeoutMillis();
    attempt = new Attempt(reply, millis > 0 ? Duration.ofMillis(millis) : PATIENCE, now);
  }

  /** The successor is ready, or has failed. */
  void heard(Event.Successor news, Moment now) {
    if (attempt == null || news.ticket() != ticket) {
      return;
    }
    if (news.failure() == null) {
      attempt.enter(Stage.COMMITTING, now);
    } else {
      refuse(
          HandoverObstacle.lasting(
              news.failure(), "remove the cause and run `koi handover` again"));
    }
  }

  /** Must be the last thing of an event: after a commit nothing else may happen. */
  void advance(Moment now) {
    Attempt current = attempt;
    if (current == null) {
      return;
    }
    HandoverObstacle obstacle = port.obstacle() == null ? node.obstacle(now) : port.obstacle();
    if (obstacle != null && !obstacle.passing()) {
      refuse(obstacle);
    } else if (current.stage == Stage.STARTING) {
      if (current.isOlderThan(SUCCESSOR_PATIENCE, now)) {
        refuse(
            HandoverObstacle.lasting(
                "the new koinode was not ready within a minute", "see the log"));
      }
    } else {
      HandoverObstacle waitsFor = obstacle == null ? proceed(current, now) : obstacle;
      Duration limit =
          current.stage == Stage.SETTLING ? current.patience : current.patience.plus(BEST_MOMENT);
      if (waitsFor != null && current.isOlderThan(limit, now)) {
        refuse(waitsFor);
      }
    }
  }

  /** Takes the next step, or returns what it waits for. */
  private @Nullable HandoverObstacle proceed(Attempt current, Moment now) {
    HandoverState preview = current.preview;
    if (preview != null && !node.hasYieldedLead(now)) {
      return HandoverObstacle.busy("no other elector has taken the lead");
    }
    boolean choosy = preview != null && !current.isOlderThan(BEST_MOMENT, now);
    HandoverState state = choosy && node.isChecking() ? null : node.state(now);
    if (state == null) {
      return HandoverObstacle.busy("scripts are being started");
    }
    if (preview == null) {
      diary.info("Handover: starting the new koinode");
      current.preview = state;
      current.enter(Stage.STARTING, now);
      port.start(++ticket, state);
    } else if (!state.hasSameServices(preview)) {
      refuse(HandoverObstacle.busy("the services changed while the new koinode started"));
    } else if (isFresh(state, choosy, now)) {
      commit(current, state);
    } else {
      return HandoverObstacle.busy("renewals are answered late");
    }
    return null;
  }

  /** The successor has what is left of the leases. */
  private static boolean isFresh(HandoverState state, boolean choosy, Moment now) {
    return state.leases().values().stream()
        .allMatch(lease -> {
          Duration limit = choosy ? JUST_ANSWERED : lease.timing().renew();
          return now.heldSince(lease.answered()).compareTo(limit) <= 0;
        });
  }

  private void commit(Attempt current, HandoverState state) {
    try {
      port.commit(state);
    } catch (IOException e) {
      refuse(
          HandoverObstacle.lasting(
              "the new koinode did not get the state: " + e.getMessage(), "see the log"));
      return;
    }
    committed = true;
    attempt = null;
    diary.info("Handover: the new koinode takes over");
    current.reply.with(
        Response.done("The new koinode is taking over; `koi handover status` shows the result."));
  }

  private void refuse(HandoverObstacle why) {
    Attempt current = Objects.requireNonNull(attempt);
    attempt = null;
    port.cancel();
    String text = "Handover refused: " + why.cause() + ". The running daemon goes on.";
    diary.warn(text);
    String instead = why.advisesRestart() ? node.insteadOfRestart() : null;
    String advice = Objects.requireNonNullElse(instead, why.advice());
    current.reply.with(Response.refused(Refusal.FAILED, text + "\nnext: " + advice));
  }

  boolean isUnderWay() {
    return attempt != null;
  }

  /** Whether the successor has the state. */
  boolean hasCommitted() {
    return committed;
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    return attempt == null ? atLatest : atLatest.min(now.plus(POLL));
  }

  @Override
  public void close() {
    if (attempt != null) {
      refuse(HandoverObstacle.lasting("the daemon stops", "start it again"));
    }
  }
}
