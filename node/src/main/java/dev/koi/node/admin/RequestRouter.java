package dev.koi.node.admin;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message.Answer;
import dev.koi.core.message.Message.Ask;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.Forwarded.Question;
import dev.koi.node.base.Post;
import dev.koi.node.base.ReadFaults;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Clock;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Replies;
import dev.koi.node.quorum.Backend;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.GroupNames;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Access;
import dev.koi.wire.api.AnswerPages;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Command.AnsweredBy;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.MalformedRequest;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.PageView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes API requests to their {@link RequestHandler}, on this node or on the one that must answer.
 * A forwarded request is repeated until it is answered; the receiver knows each by its sender and
 * number, so a repeated order is one order.
 */
public final class RequestRouter {

  private static final Duration PAUSE = Duration.ofMillis(100);

  /** That change nothing, and as many that do: who may only read keeps out no order. */
  private static final int MOST_QUESTIONS = 256;

  private static final String NO_STORE =
      "this cluster has no store: list its electors in cluster.electors";

  private final Self self;
  private final Post post;
  private final Replies replies;
  private final Entropy entropy;
  private final ClusterView cluster;
  private final AnswerPager pager;
  private final ConfigReloader reloader;
  private final StoreDesk store;
  private final Waits waits;
  private final RequestRelay relay;
  private final ReadQueue reads;
  private final Map<Long, Passed> passed = new HashMap<>();

  /** The clients that still await this node's answer. Only their requests are passed on again. */
  private final List<Here> waiting = new ArrayList<>();

  private final Forwarded forwarded = new Forwarded();
  private final Deadlines deadlines = new Deadlines();
  private final Components components;
  private final ReadFaults faults;
  private Moment latest;

  /**
   * A question that waits for the leader's answer.
   *
   * @param pages the data of the pages of its answer that have come
   * @param to whom it was passed on to last, null while to nobody
   */
  private record Passed(
      long connection,
      Request request,
      String line,
      String pages,
      Moment until,
      @Nullable NodeId to,
      @Nullable Moment sent) {

    /**
     * It asks that anybody else lead, and so it is: passed on to that one, it would be done twice.
     */
    boolean isFulfilledBy(NodeId leader) {
      boolean toAnybody = request.command() == Command.MEMBER_TRANSFER && request.node() == null;
      return toAnybody && to != null && !to.equals(leader);
    }
  }

  /** Answers go to {@code replies}, wherever they were asked for. */
  public RequestRouter(
      ClusterView cluster,
      Components components,
      ReadFaults faults,
      Post post,
      Replies replies,
      Entropy entropy,
      Clock clock,
      AnswerPager pager,
      ConfigReloader reloader,
      Backend backend,
      Diary diary) {
    this.self = cluster.self();
    this.components = components;
    this.faults = faults;
    this.post = post;
    this.replies = replies;
    this.entropy = entropy;
    this.cluster = cluster;
    this.pager = pager;
    this.reloader = reloader;
    this.store = new StoreDesk(cluster, backend, new StoreAudit(diary::info));
    this.relay = new RequestRelay(post);
    this.waits = new Waits(cluster);
    this.reads = new ReadQueue(clock::now, self.began());
    this.latest = self.began();
    components.register(store);
  }

  /**
   * Someone asked on the local socket, or from afar.
   *
   * @return whether more may follow from it than an answer
   */
  public boolean asked(long connection, Request request, Moment now) {
    if (StoreDesk.isFor(request)) {
      ask(connection, signed(request), now.plus(waits.patience(request)), now);
      return false;
    }
    boolean here = request.command().meansThisNode() && request.node() == null;
    Request whole = here ? request.aboutNode(self.id().toString()) : request;
    ask(connection, whole, now.plus(waits.patience(whole)), now);
    return true;
  }

  /** With a client, if it says none: however often it is passed on, it happens once. */
  private Request signed(Request request) {
    KvRequest kv = request.kv();
    return kv == null || request.mayBeRepeated()
        ? request
        : request.with(kv.by(new UUID(entropy.draw(), entropy.draw()), 1));
  }

  private void ask(long connection, Request request, Moment until, Moment now) {
    if (request.page() != null) {
      reply(connection, pager.page(request.page()));
    } else if (StoreDesk.isFor(request) && !store.isThere()) {
      reply(connection, Response.refused(Refusal.NO_STORE, NO_STORE));
    } else if (isMine(request, now)) {
      answer(request, now, new Here(connection, until));
    } else if (request.command().answeredBy() == AnsweredBy.NODE
        && whoAnswers(request, now) == null) {
      reply(connection, unknownNode(request));
    } else if (isCrowded(request.command().access())) {
      reply(connection, Response.refused(Refusal.OVERLOADED, "too many requests at once"));
    } else {
      String line = ApiJson.write(request);
      pass(entropy.draw(), new Passed(connection, request, line, "", until, null, null), now);
    }
  }

  private boolean isCrowded(Access access) {
    return passed.values().stream().filter(p -> p.request().command().access() == access).count()
        >= MOST_QUESTIONS;
  }

  public void hungUp(long connection) {
    passed.values().removeIf(p -> p.connection() == connection);
    deadlines.hungUp(connection);
    waiting.removeIf(here -> here.connection() == connection);
  }

  /**
   * Another node passes a question on.
   *
   * @return whether more may follow from it than an answer
   */
  public boolean ask(NodeId from, Ask ask, Moment now) {
    Request request;
    try {
      request = ApiJson.request(ask.request());
    } catch (MalformedRequest e) {
      post.to(from, new Answer(ask.id(), ApiJson.write(malformed(e))), now);
      return false;
    }
    if (isToRelay(from, request, now)) {
      NodeId target = named(request);
      if (target == null) {
        post.to(from, new Answer(ask.id(), ApiJson.write(unknownNode(request))), now);
      } else {
        relay.forward(from, target, ask, now);
      }
      return false;
    }
    if (request.page() != null) {
      post.to(from, new Answer(ask.id(), ApiJson.write(pager.page(request.page()))), now);
      return false;
    }
    if (request.command() == Command.STATUS && cluster.heard().peer(from) == null) {
      return false; // ahead of its first heartbeat, and repeated: now it would be told OK without
      // itself
    }
    Question question = new Question(from, ask.id());
    String before = forwarded.answer(question);
    if (before != null) {
      post.to(from, pager.message(ask.id(), before, now), now);
    } else if (isMine(request, now) && forwarded.begin(question, request, now)) {
      answer(request, now, new There(question));
    }
    return !StoreDesk.isFor(request);
  }

  /** Whether a runner asks this elector for another node. */
  private boolean isToRelay(NodeId from, Request request, Moment now) {
    Peer asker = cluster.heard().peer(from);
    return request.command().answeredBy() == AnsweredBy.NODE
        && request.node() != null
        && self.isElector()
        && asker != null
        && !asker.card().elector()
        && !isMine(request, now);
  }

  private Response unknownNode(Request request) {
    return GroupNames.unknownNode(cluster, request);
  }

  /** Where an answer goes. */
  private sealed interface Asker {

    /** How the next inside finds it; null: it cannot. */
    @Nullable Owed owed();
  }

  /** To this node's socket, or to who asks from afar. */
  private record Here(long connection, Moment until) implements Asker {

    @Override
    public @Nullable Owed owed() {
      return FromAfar.isFromAfar(connection) ? null : new Owed.Caller(connection);
    }
  }

  /** To another node. */
  private record There(Question question) implements Asker {

    @Override
    public Owed owed() {
      return new Owed.Node(question.from(), question.id());
    }
  }

  private void tell(Asker asker, Response response) {
    switch (asker) {
      case Here here -> {
        waiting.remove(here);
        reply(here.connection(), response);
      }
      case There there -> {
        String line = line(response);
        forwarded.answered(there.question(), line, latest);
        post.to(
            there.question().from(), pager.message(there.question().id(), line, latest), latest);
      }
    }
  }

  private Reply replyTo(Asker asker, Request request) {
    Reply reply = plainReplyTo(asker, request);
    return asker instanceof Here here
        ? deadlines.add(here.connection(), request, here.until(), reply)
        : reply;
  }

  private Reply plainReplyTo(Asker asker, Request request) {
    if (asker instanceof Here here) {
      waiting.add(here);
    }
    return new Reply() {
      @Override
      public void with(Response response) {
        tell(asker, response);
      }

      @Override
      public void again() {
        switch (asker) {
          case Here here when !waiting.remove(here) -> {}
          case Here here -> {
            String line = ApiJson.write(request);
            passed.put(
                entropy.draw(),
                new Passed(here.connection(), request, line, "", here.until(), self.id(), latest));
          }
          case There there -> forwarded.forget(there.question()); // it will be asked again
        }
      }
    };
  }

  /** The leader answered. */
  public void answer(Answer answer, Moment now) {
    Passed question = passed.remove(answer.id());
    if (question == null) {
      relay.answer(answer, now);
      return;
    }
    Request request = question.request();
    Response refusal = refusalIn(answer.response());
    PageView page = refusal == null ? null : refusal.page();
    if (page != null) {
      collect(question, page, now);
    } else if (!question.pages().isEmpty()) {
      continueWith(question, request, "", now); // the leader has changed between two pages
    } else if (refusal != null
        && refusal.refusal() == Refusal.MALFORMED
        && request.isUnknownAtLevel1()) {
      reply(question.connection(), refusal.explained(request));
    } else {
      deliver(question, answer.response(), now);
    }
  }

  /**
   * The line as a record if it is a refusal, which a page is too. Other answers are passed on
   * unread.
   */
  private static @Nullable Response refusalIn(String line) {
    try {
      return ApiJson.isRefusal(line) ? ApiJson.response(line) : null;
    } catch (MalformedResponse _) {
      return null; // of another version, which the client may know
    }
  }

  private void collect(Passed question, PageView page, Moment now) {
    String pages = question.pages() + page.data();
    if (page.next() != null && pages.length() <= AnswerPages.MAX_CHARS) {
      continueWith(question, question.request().atPage(page.next()), pages, now);
      return;
    }
    try {
      deliver(question, AnswerPages.join(pages), now);
    } catch (MalformedResponse e) {
      reply(
          question.connection(), Response.refused(Refusal.FAILED, String.valueOf(e.getMessage())));
    }
  }

  /** Each page renews the time to wait: the other node is answering. */
  private void continueWith(Passed question, Request next, String pages, Moment now) {
    Moment until = pages.isEmpty() ? question.until() : now.plus(waits.patience(next));
    pass(
        entropy.draw(),
        new Passed(
            question.connection(),
            question.request(),
            ApiJson.write(next),
            pages,
            until,
            null,
            null),
        now);
  }

  private void deliver(Passed question, String line, Moment now) {
    RequestHandler handler = components.handlerOf(question.request().command());
    Request request = question.request();
    Supplier<String> whole = () -> handler == null ? line : handler.complete(request, line, now);
    replies.reply(question.connection(), faults.attempt(what(request), whole, this::failureLine));
  }

  /** The inside before this one was asked, and this is the answer. */
  public void owes(Owed owed, Response response) {
    switch (owed) {
      case Owed.Caller caller -> reply(caller.connection(), response);
      case Owed.Node asker ->
          forwarded.owes(
              new Question(asker.node(), asker.question()), ApiJson.write(response), latest);
    }
  }

  /** This node stops: whoever waits is told so. */
  public void leave() {
    reads.close();
    components.close();
    for (Passed question : passed.values()) {
      boolean store = StoreDesk.isFor(question.request());
      reply(question.connection(), store ? StoreDesk.stopping() : Outcomes.stopping());
    }
    passed.clear();
    deadlines.close(StoreDesk.stopping());
  }

  /** Call it before the components' step, whose replies leave at this time. */
  public void noteTime(Moment now) {
    latest = now;
  }

  public void step(Moment now) {
    reads.step(now);
    pager.step(now);
    forwarded.step(now);
    relay.step(now);
    deadlines.step(now, request -> unanswered(request, now));
    for (Map.Entry<Long, Passed> entry : List.copyOf(passed.entrySet())) {
      pass(entry.getKey(), entry.getValue(), now);
    }
  }

  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = deadlines.nextWake(reads.nextWake(atLatest));
    for (Passed question : passed.values()) {
      Moment sent = question.sent() == null ? now : question.sent().plus(PAUSE);
      next = next.min(sent).min(question.until());
    }
    return next;
  }

  private void pass(long id, Passed question, Moment now) {
    if (!now.isBefore(question.until())) {
      passed.remove(id);
      replyAlone(question, now);
      return;
    }
    Moment sent = question.sent();
    boolean rested = sent == null || !now.isBefore(sent.plus(PAUSE));
    boolean mine = isMine(question.request(), now);
    // An order is known by the node that it comes from: through a second relay it would be done
    // twice.
    boolean pinned =
        cluster.mayMissRunners()
            && question.request().command().answeredBy() == AnsweredBy.NODE
            && question.to() != null;
    NodeId there = pinned && !mine ? question.to() : whoAnswers(question.request(), now);
    NodeId leader = mine ? self.id() : there;
    if (leader != null && question.isFulfilledBy(leader)) {
      passed.remove(id);
      reply(question.connection(), Response.done(cluster.nameOf(leader) + " leads"));
      return;
    }
    if (mine && (rested || !self.id().equals(question.to()))) {
      passed.remove(id); // this node leads by now
      answer(question.request(), now, new Here(question.connection(), question.until()));
      return;
    }
    NodeId to = question.to();
    if (there != null && !there.equals(self.id()) && (rested || !there.equals(to))) {
      post.to(there, new Ask(id, question.line()), now);
      to = there;
      sent = now;
    } else if (rested) {
      sent = now;
    }
    passed.put(
        id,
        new Passed(
            question.connection(),
            question.request(),
            question.line(),
            question.pages(),
            question.until(),
            to,
            sent));
  }

  /**
   * Whether this node is the one to answer. A leader without a quorum tells what it sees and takes
   * no order: it cannot know who is master, and what it agreed to alone would be said to be done,
   * and be lost or come to life when the network heals.
   */
  private boolean isMine(Request request, Moment now) {
    RequestHandler handler = components.handlerOf(request.command());
    if (handler != null && handler.answersWithoutLeader(request, now)) {
      return true;
    }
    return switch (request.command().answeredBy()) {
      case ASKED_NODE -> true;
      case NODE -> request.node() == null || self.id().equals(named(request));
      case ELECTOR -> self.isElector();
      case LEADER ->
          request.command().changesTheCluster() ? cluster.isQuorateLeader(now) : cluster.leads();
      case STORE -> store.isMine(request);
    };
  }

  /** The node that a question is passed to; null while it is not known. */
  private @Nullable NodeId whoAnswers(Request request, Moment now) {
    if (StoreDesk.isFor(request)) {
      return store.whoAnswers();
    }
    if (request.command().answeredBy() != AnsweredBy.NODE) {
      return cluster.leader();
    }
    NodeId target = named(request);
    if (target != null || !cluster.mayMissRunners()) {
      return target;
    }
    List<Peer> electors = cluster.heard().freshElectors(now, self.patience());
    return cluster.hearsLeader(now) || electors.isEmpty()
        ? cluster.leader()
        : electors.getFirst().id();
  }

  private @Nullable NodeId named(Request request) {
    String node = request.node();
    return node == null ? null : cluster.heard().named(node).map(Peer::id).orElse(null);
  }

  private void answer(Request request, Moment now, Asker asker) {
    latest = now;
    Consumer<Response> back = response -> tell(asker, response);
    Moment deadline = now.plus(waits.patience(request));
    RequestHandler handler = components.handlerOf(request.command());
    if (handler != null && ReadQueue.COMMANDS.contains(request.command())) {
      BiConsumer<Moment, Reply> read =
          (then, reply) -> {
            if (isMine(request, then)) {
              handle(handler, request, deadline, then, reply);
            } else {
              reply.again();
            }
          };
      reads.add(asker, request, plainReplyTo(asker, request), read, now);
    } else if (handler != null) {
      Reply reply =
          handler.keepsDeadline() ? plainReplyTo(asker, request) : replyTo(asker, request);
      handle(handler, request, deadline, now, reply);
    } else if (request.command() == Command.RECONFIGURE) {
      reloader.order(request.by(), request.noWait() ? null : asker.owed(), deadline, back);
    } else {
      back.accept(
          Response.refused(
              Refusal.FAILED, "This daemon cannot answer " + request.command().word()));
    }
  }

  private void handle(
      RequestHandler handler, Request request, Moment deadline, Moment now, Reply caller) {
    Reply reply =
        handler.onlyReads(request.command())
            ? new ReadReply(caller, faults, what(request), this::failure)
            : caller;
    reply.attempt(() -> {
      try {
        handler.handle(request, deadline, now, reply);
      } catch (MalformedResponse e) {
        reply.with(Response.refused(Refusal.MALFORMED, String.valueOf(e.getMessage())));
      }
    });
  }

  /** This node's own view costs as much as the leader's. */
  private void replyAlone(Passed question, Moment now) {
    Request request = question.request();
    if (ReadQueue.COMMANDS.contains(request.command())) {
      Here asker = new Here(question.connection(), question.until());
      BiConsumer<Moment, Reply> read = (then, reply) -> reply.with(unanswered(request, then));
      reads.add(asker, request, plainReplyTo(asker, request), read, now);
    } else {
      reply(question.connection(), unanswered(request, now));
    }
  }

  private Response unanswered(Request request, Moment now) {
    RequestHandler handler = components.handlerOf(request.command());
    Supplier<Response> alone =
        () -> {
          Response own = handler == null ? null : handler.withoutLeader(request, now);
          return own == null ? waits.unanswered(request, now) : own;
        };
    return faults.attempt(what(request), alone, this::failure);
  }

  private static Response malformed(MalformedRequest why) {
    return Response.refused(Refusal.MALFORMED, String.valueOf(why.getMessage()));
  }

  private void reply(long connection, Response response) {
    replies.reply(connection, line(response));
  }

  private String line(Response response) {
    return faults.attempt("writing an answer", () -> ApiJson.write(response), this::failureLine);
  }

  private String failureLine(String text) {
    return ApiJson.write(failure(text));
  }

  private Response failure(String text) {
    return Response.refused(
        Refusal.FAILED,
        "On %s, %s. The daemon goes on. Please report it, with the stack trace in the log there."
            .formatted(self.settings().name(), text));
  }

  private static String what(Request request) {
    return "the request `" + request.command().word() + "`";
  }
}
