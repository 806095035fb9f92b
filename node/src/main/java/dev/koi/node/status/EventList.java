package dev.koi.node.status;

import dev.koi.core.event.Timeline;
import dev.koi.core.event.Told;
import dev.koi.core.event.What;
import dev.koi.core.message.Happening;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.events.Chronicle;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.EventsView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What happened, for people: every node's in one timeline, by the clock of this one. */
public final class EventList {

  /** Who follows is told after this time, by which others have told what led to it. */
  private static final Duration SETTLES = Duration.ofMillis(100);

  /** Two clocks that nothing corrects part by so much of the time that passes: 100 ppm each. */
  private static final int PARTS = 5_000;

  private final ClusterView cluster;
  private final Chronicle chronicle;
  private final List<Follower> followers = new ArrayList<>();

  /**
   * Someone who has seen all there is, and waits for more.
   *
   * @param seen how many had ever been known by then
   */
  private record Follower(Request request, long seen, Moment until, Reply reply) {}

  public EventList(ClusterView cluster, Chronicle chronicle) {
    this.cluster = cluster;
    this.chronicle = chronicle;
  }

  /** Answers at once, or, if it says how long it may wait, once there is something new. */
  public void ask(Request request, Moment now, Reply reply) {
    String after = request.events() == null ? null : request.events().after();
    Moment until = isMine(after) ? now.plus(patience(request)) : now;
    followers.add(new Follower(request, count(after), until, reply));
    step(now);
  }

  /** How long a question may wait for its answer. */
  public static Duration patience(Request request) {
    Duration asked = Duration.ofMillis(request.timeoutMillis());
    return asked.compareTo(Request.LONGEST_WATCH) < 0 ? asked : Request.LONGEST_WATCH;
  }

  /**
   * Whoever waits for what has happened by now, or has waited long enough, is answered. It is looked up once
   * for all: anybody who may read can have two thousand wait, and this is the loop that keeps the lease.
   */
  public void step(Moment now) {
    if (followers.isEmpty()) {
      return;
    }
    int settled = settled(chronicle.all(), now);
    for (Follower one : List.copyOf(followers)) {
      if (!now.isBefore(one.until()) || chronicle.upTo(one.seen()) < settled) {
        followers.remove(one);
        one.reply().attempt(() -> one.reply().with(response(one.request(), now)));
      }
    }
  }

  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = atLatest;
    if (!followers.isEmpty()) {
      List<Told> all = chronicle.all();
      for (Told fresh : all.subList(settled(all, now), all.size())) {
        next = next.min(settles(fresh));
      }
    }
    for (Follower one : followers) {
      next = next.min(one.until());
    }
    return next;
  }

  public Response response(Request request, Moment now) {
    EventsRequest which = request.events() == null ? EventsRequest.LATEST : request.events();
    List<Told> all = chronicle.all();
    int until = which.after() == null ? all.size() : settled(all, now);
    int from = Math.min(until, chronicle.upTo(count(which.after())));
    Set<Told> fresh = new HashSet<>(all.subList(from, until));
    Duration age = Duration.ofMillis(which.maxAgeMillis());
    List<Told> found =
        fresh.isEmpty()
            ? List.of()
            : Timeline.of(all).stream()
                .filter(fresh::contains)
                .filter(told -> age.isZero() || now.since(told.at()).compareTo(age) <= 0)
                .filter(told -> isAbout(told, request))
                .toList();
    Response unknown = found.isEmpty() ? unknown(request) : null;
    if (unknown != null) {
      return unknown;
    }
    int most = isMine(which.after()) ? found.size() : which.last(); // who goes on misses nothing
    List<EventView> views =
        found.subList(Math.max(0, found.size() - most), found.size()).stream()
            .map(this::view)
            .toList();
    return Response.events(
        new EventsView(EventsView.VERSION, mark() + chronicle.count(until), views));
  }

  /** Of this run alone: another has learned of the same in another order. */
  private String mark() {
    return Long.toHexString(cluster.self().incarnation().start()) + "-";
  }

  private boolean isMine(@Nullable String mark) {
    return mark != null && mark.startsWith(mark());
  }

  /** How many had ever been known to who has this mark. */
  private long count(@Nullable String mark) {
    if (mark == null || !isMine(mark)) {
      return 0;
    }
    try {
      return Long.parseLong(mark.substring(mark().length()));
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  private static int settled(List<Told> all, Moment now) {
    int count = all.size();
    while (count > 0) {
      if (!now.isBefore(settles(all.get(count - 1)))) {
        return count;
      }
      count--;
    }
    return count;
  }

  private static Moment settles(Told told) {
    return told.at().plus(told.late()).plus(SETTLES);
  }

  private static boolean isAbout(Told told, Request request) {
    Happening.Subject subject = told.happening().subject();
    String node = request.node();
    boolean there =
        node == null
            || told.by().name().text().equals(node)
            || told.by().node().toString().equals(node)
            || (subject.node() != null && subject.node().text().equals(node));
    String group = request.group();
    return there && (group == null || (subject.group() != null && subject.group().text().equals(group)));
  }

  /** Nothing is known of a node or a group: perhaps there is none of that name. */
  private @Nullable Response unknown(Request request) {
    String node = request.node();
    if (node != null && cluster.heard().named(node).isEmpty()) {
      return GroupNames.unknownNode(cluster, request);
    }
    String group = request.group();
    boolean there =
        group == null
            || group.equals(GroupName.DEFAULT.text())
            || cluster.agreed().groups().containsKey(new GroupName(group))
            || cluster.agreed().spec().groups().containsKey(new GroupName(group));
    return there
        ? null
        : Response.refused(Refusal.UNKNOWN_GROUP, "no group " + group + " is known in this cluster");
  }

  private EventView view(Told told) {
    Happening happening = told.happening();
    Happening.Subject subject = happening.subject();
    boolean own = told.by().node().equals(cluster.self().id());
    boolean ofProblem =
        happening.what().equals(What.PROBLEM.word()) || happening.what().equals(What.PROBLEM_ENDED.word());
    return new EventView(
        EventView.VERSION,
        Long.toHexString(told.by().start()) + "-" + told.number(),
        told.when().date().truncatedTo(ChronoUnit.MILLIS),
        own ? 0 : 1 + told.late().toMillis() / PARTS,
        told.by().name().text(),
        happening.what(),
        subject.node() == null ? null : subject.node().text(),
        subject.group() == null ? null : subject.group().text(),
        subject.service() == null ? null : subject.service().text(),
        subject.epoch() == null ? null : (Long) subject.epoch().number(),
        happening.took() == null ? null : (Long) happening.took().toMillis(),
        happening.why(),
        ofProblem ? happening.detail().code() : null,
        ofProblem ? happening.detail().reason() : null);
  }
}
