package dev.koi.node.base;

import dev.koi.core.message.Message;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.PeerAnswer.Outcome;
import dev.koi.node.port.Entropy;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks other nodes, or this one, and matches their answers. A call keeps its number when it is
 * repeated, so the receiver can tell a repetition. Each call ends once, unless it is cancelled.
 */
public final class PeerCalls implements Component {

  /** How long a call that its owner repeats stays open after it was last sent. */
  private static final Duration KEPT = Duration.ofMinutes(1);

  /** Sends a message. */
  public interface Sender {
    void to(NodeId node, Message message, Moment now);
  }

  private final Sender sender;
  private final Entropy entropy;
  private final Map<Long, Call<?>> open = new LinkedHashMap<>();

  public PeerCalls(Sender sender, Entropy entropy) {
    this.sender = sender;
    this.entropy = entropy;
  }

  /** A request whose answer is awaited. */
  public final class Call<A> {
    private final Message.Ask ask;
    private final Supplier<@Nullable NodeId> to;
    private final PeerRequest.Reader<A> reader;
    private final @Nullable Duration interval;
    private final BiConsumer<PeerAnswer<A>, Moment> then;
    private Moment sent;
    private Moment deadline;

    private Call(
        Supplier<@Nullable NodeId> to,
        PeerRequest<A> request,
        @Nullable Duration interval,
        Moment deadline,
        Moment now,
        BiConsumer<PeerAnswer<A>, Moment> then) {
      this.ask = new Message.Ask(entropy.draw(), ApiJson.write(request.request()));
      this.to = to;
      this.reader = request.reader();
      this.interval = interval;
      this.deadline = deadline;
      this.sent = now;
      this.then = then;
    }

    /** Sends it again. */
    public void repeat(Moment now) {
      sent = now;
      deadline = interval == null ? now.plus(KEPT) : deadline;
      NodeId node = to.get();
      if (node != null) {
        sender.to(node, ask, now);
      }
    }

    /** Its answer is ignored from now on. Returns whether it was still awaited. */
    public boolean cancel() {
      return open.remove(ask.id()) != null;
    }

    private void end(@Nullable String line, Moment now) {
      if (cancel()) {
        then.accept(
            line == null
                ? new PeerAnswer<>(Outcome.TIMED_OUT, null, "no answer in time")
                : read(line),
            now);
      }
    }

    private PeerAnswer<A> read(String line) {
      try {
        Response response = ApiJson.response(line);
        return response.refusal() == null
            ? new PeerAnswer<>(Outcome.ANSWERED, reader.read(response), "")
            : new PeerAnswer<>(Outcome.REFUSED, null, String.valueOf(response.message()));
      } catch (MalformedResponse e) {
        return new PeerAnswer<>(
            Outcome.UNREADABLE, null, "the answer cannot be read: " + e.getMessage());
      }
    }
  }

  /**
   * Sends the request, and repeats it at that interval until its answer or the deadline.
   *
   * @param to is asked before each repetition, so a call can follow the leader; null skips one
   */
  public <A> Call<A> ask(
      Supplier<@Nullable NodeId> to,
      PeerRequest<A> request,
      Duration interval,
      Moment deadline,
      Moment now,
      BiConsumer<PeerAnswer<A>, Moment> then) {
    return begin(new Call<>(to, request, interval, deadline, now, then), now);
  }

  /** Sends a request that may become outdated, so that only its owner can decide to repeat it. */
  public <A> Call<A> askOnce(
      NodeId to, PeerRequest<A> request, Moment now, BiConsumer<PeerAnswer<A>, Moment> then) {
    return begin(new Call<>(() -> to, request, null, now, now, then), now);
  }

  private <A> Call<A> begin(Call<A> call, Moment now) {
    open.put(call.ask.id(), call);
    call.repeat(now);
    return call;
  }

  /** Returns whether it answers one of these calls. */
  public boolean answered(Message.Answer answer, Moment now) {
    Call<?> call = open.get(answer.id());
    if (call != null) {
      call.end(answer.response(), now);
    }
    return call != null;
  }

  @Override
  public void step(Moment now) {
    for (Call<?> call : List.copyOf(open.values())) {
      if (!now.isBefore(call.deadline)) {
        call.end(null, now);
      } else if (call.interval != null
          && !now.isBefore(call.sent.plus(call.interval))
          && open.containsKey(call.ask.id())) {
        call.repeat(now);
      }
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = atLatest;
    for (Call<?> call : open.values()) {
      next =
          call.interval == null ? next : next.min(call.deadline).min(call.sent.plus(call.interval));
    }
    return next;
  }
}
