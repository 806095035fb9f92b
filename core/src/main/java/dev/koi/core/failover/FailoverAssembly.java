package dev.koi.core.failover;

import static dev.koi.core.failover.RecentEvents.epochOf;
import static dev.koi.core.failover.RecentEvents.nodeOf;
import static dev.koi.core.failover.RecentEvents.textOf;

import dev.koi.core.event.Told;
import dev.koi.core.event.What;
import dev.koi.core.message.EventDetail;
import dev.koi.core.message.Failover;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.reason.English;
import dev.koi.core.service.DrillFault;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes failovers of events. A failover begins with the end of an epoch that had a master, and ends
 * with the next promotion; grants that led to none are steps of it. Any event may be missing.
 */
public final class FailoverAssembly {

  /** The kinds of events that are read for every group. */
  public static final List<String> OF_CLUSTER =
      Stream.of(
              What.LEADER,
              What.LEADER_LOST,
              What.DAEMON_GONE,
              What.SILENT,
              What.PAUSED,
              What.STOPS,
              What.ORDER)
          .map(What::word)
          .toList();

  /** How long before the end of an epoch its cause is looked for. */
  private static final Duration LOOK_BACK = Duration.ofMinutes(1);

  /** A daemon's end or a failed script leads to a demotion within this time. */
  private static final Duration AT_ONCE = Duration.ofSeconds(5);

  /** A leader notes its election within this time of starting to count. */
  private static final Duration SAME_TURN = Duration.ofMillis(50);

  /** The leader notes an order after it has proposed the change. */
  private static final Duration ORDER_DELAY = Duration.ofMillis(100);

  /** An epoch outlasts a handover, after which the events are numbered anew. */
  private static final long EVENTS_PER_RUN = 1_000_000;

  private static final What[] ENDINGS = {
    What.RECALLED,
    What.DEMOTING,
    What.DEMOTED,
    What.RELEASED,
    What.LAPSED,
    What.UNCONFIRMED,
    What.CUT
  };

  private final GroupName group;
  private final RecentEvents events;
  private final RecentEvents cluster;
  private final Epoch epoch;
  private final RecentEvents ending;
  private final Told first;
  private final String from;

  private FailoverAssembly(
      GroupName group, RecentEvents events, RecentEvents cluster, Epoch epoch) {
    this.group = group;
    this.events = events;
    this.cluster = cluster;
    this.epoch = epoch;
    this.ending = events.in(epoch).of(ENDINGS);
    this.first = Objects.requireNonNull(ending.first());
    this.from = nodeOf(first);
  }

  /**
   * The failovers and suspensions that the events show, and those of {@code known} that they
   * complete.
   *
   * @param ofGroup the latest events of the group, in any order
   * @param ofCluster the latest events of the kinds {@link #OF_CLUSTER}
   * @param known the group's entries in the history
   */
  public static List<Failover> of(
      GroupName group, List<Told> ofGroup, List<Told> ofCluster, List<Failover> known) {
    RecentEvents events = RecentEvents.sorted(ofGroup);
    RecentEvents cluster = RecentEvents.sorted(ofCluster);
    SortedSet<Epoch> ended = new TreeSet<>();
    events.of(ENDINGS).all().forEach(told -> ended.add(epochOf(told)));
    ended.remove(Epoch.NONE);
    List<Failover> found = new ArrayList<>();
    for (Epoch epoch : ended) {
      RecentEvents own = events.in(epoch);
      if (hadMaster(own) && own.coded(EventDetails.REMOVED).first() == null) {
        FailoverAssembly assembly = new FailoverAssembly(group, events, cluster, epoch);
        Stream.ofNullable(assembly.assemble()).forEach(found::add);
      }
    }
    events.of(What.RESUMED).all().forEach(told -> found.add(resumption(group, told)));
    for (Failover open : known) {
      Told promoted = open.end() == null ? nextPromotion(events, open.ended()) : null;
      if (promoted != null
          && (!ended.contains(open.ended()) || !hadMaster(events.in(open.ended())))) {
        found.add(completed(open, events, promoted));
      }
    }
    return found;
  }

  /** Why the epoch was granted to its holder; null if that is not on record. */
  public static @Nullable String grantOf(Epoch epoch, List<Told> ofGroup, List<Failover> known) {
    Told granted = new RecentEvents(ofGroup).in(epoch).of(What.GRANTED).first();
    if (granted != null) {
      return textOf(granted);
    }
    String text = null;
    for (Failover failover : known) {
      if (failover.end() != null && failover.end().epoch().equals(epoch)) {
        for (Failover.Step step : failover.steps()) {
          text = step.name().equals(FailoverSteps.GRANT) ? step.output() : text;
        }
      }
    }
    return text;
  }

  /** The entry of the suspension that this event has ended. */
  private static Failover resumption(GroupName group, Told resumed) {
    Duration outage = Objects.requireNonNullElse(resumed.happening().took(), Duration.ZERO);
    return new Failover(
        group,
        epochOf(resumed),
        nodeOf(resumed),
        Instant.ofEpochMilli(resumed.when().date().minus(outage).toEpochMilli()),
        What.SUSPENDED.word(),
        false,
        textOf(resumed),
        null,
        null,
        new Failover.End(nodeOf(resumed), epochOf(resumed), outage),
        List.of(),
        1,
        false,
        resumed.by().start() * EVENTS_PER_RUN + resumed.number());
  }

  /** An epoch whose beginning is not known is taken to have had one. */
  private static boolean hadMaster(RecentEvents own) {
    if (own.of(What.PROMOTED).first() != null) {
      return true;
    }
    Told granted = own.of(What.GRANTED).first();
    boolean brief =
        granted != null
            && own.of(ENDINGS).between(granted.at(), granted.at().plus(LOOK_BACK)).first() != null;
    return !brief && own.of(What.PROMOTING, What.WITHDRAWN).first() == null;
  }

  private static @Nullable Told nextPromotion(RecentEvents events, Epoch after) {
    Told next = null;
    for (Told told : events.of(What.PROMOTED).all()) {
      if (epochOf(told).isAfter(after) && (next == null || epochOf(next).isAfter(epochOf(told)))) {
        next = told;
      }
    }
    return next;
  }

  /** What an asynchronous grant says of lost writes, after a space; else nothing. */
  private static String loss(RecentEvents grants) {
    return grants.coded(EventDetails.REPLICA).all().stream()
        .map(told -> told.happening().detail().reason())
        .filter(Objects::nonNull)
        .findFirst()
        .map(text -> " " + text)
        .orElse("");
  }

  /** It began before this daemon did, so only the time of day relates the two. */
  private static Failover completed(Failover open, RecentEvents events, Told promoted) {
    Duration outage = atLeastZero(Duration.between(open.began(), promoted.when().date()));
    FailoverSteps steps = new FailoverSteps(promoted.at().minus(outage));
    steps.attempt(events.in(epochOf(promoted)));
    steps.scripts(events.in(epochOf(promoted)).of(What.PROMOTED));
    List<Failover.Step> all = new ArrayList<>(open.steps());
    all.addAll(steps.sorted());
    Failover.End end = new Failover.End(nodeOf(promoted), epochOf(promoted), outage);
    return new Failover(
        open.group(),
        open.ended(),
        open.from(),
        open.began(),
        open.cause(),
        open.planned(),
        open.why() + loss(events.in(epochOf(promoted))),
        open.by(),
        open.reason(),
        end,
        all,
        open.evidence(),
        open.startUnobserved());
  }

  /** Null if nothing was interrupted. */
  private @Nullable Failover assemble() {
    Told promoted = nextPromotion(events, epoch);
    if (promoted != null && promoted.at().isBefore(first.at())) {
      return endedAfterwards(promoted);
    }
    Moment until = promoted == null ? null : promoted.at();
    Told over = ending.of(What.RELEASED, What.LAPSED).first();
    Told fault = fault();
    Cause cause = cause(over, fault);
    Told suspended = suspension(until);
    Moment began =
        suspended == null ? began(cause, fault) : began(cause, fault).min(lastSign(suspended));
    RecentEvents attempts =
        events.where(told ->
            epochOf(told).isAfter(epoch) && (promoted == null || isOnTheWayTo(told, promoted)));

    FailoverSteps steps = new FailoverSteps(began);
    RecentEvents meanwhile = cluster.between(began, until);
    Told noticed =
        meanwhile.of(What.SILENT, What.LEADER_LOST, What.DAEMON_GONE).about(from).first();
    if (suspended != null) {
      steps.suspension(suspended, ending);
    }
    steps.loss(from, cause, noticed, cause == Cause.SERVICE_FAILED ? fault : null, ending);
    steps.election(meanwhile);
    steps.succession(over, attempts, events.between(began, until));
    steps.scripts(
        events.where(
            told -> until == null || !until.isBefore(told.at()) || ending.all().contains(told)));

    Told order = cause.planned() ? order(cause) : rehearsal(began);
    if (order == null && (cause == Cause.DEMOTE || cause == Cause.MOVE)) {
      order = rollOut();
      cause = order != null && cause == Cause.DEMOTE ? Cause.ROLL_OUT : cause;
    } else if (order == null && cause == Cause.STOP) {
      Told rollOut = rollOut();
      order = rollOut == null || daemonStoppedSince(rollOut) ? null : rollOut;
      cause = order == null ? cause : Cause.ROLL_OUT;
    }
    if (madeWayForFirstService(cause, order)) {
      return null;
    }
    Duration pause = pause(cause, began);
    EventDetail ordered = order == null ? EventDetail.NONE : order.happening().detail();
    String why =
        cause.sentence(from)
            + (cause == Cause.SERVICE_FAILED && fault != null
                ? ": " + textOf(fault).replaceFirst("\\.$", "")
                : "")
            + (cause == Cause.RANKING_CHECK ? failingChecks() : "")
            + (order == null ? "" : " (koi " + ordered.code() + ")")
            + (ending.coded(Cause.LEASE_LOST.word()).first() != null && cause == Cause.NODE_LOST
                ? ". It was running, but reached no quorum and "
                    + (suspended == null ? "demoted itself." : "was suspended.")
                : ".")
            + (pause.isZero() ? "" : " Its daemon did not run for " + English.millis(pause) + ".")
            + (cause == Cause.DAEMON_LOST || cause == Cause.DISK_STALLED ? interruptedMove() : "")
            + loss(attempts);
    Failover.End end = null;
    if (promoted != null) {
      Told stopped = suspended == null ? ending.of(What.DEMOTING).first() : suspended;
      boolean served = stopped != null && over != null && lastSign(stopped).isBefore(over.at());
      boolean hung = cause == Cause.DAEMON_LOST || !pause.isZero();
      Moment lost = served && stopped != null && fault == null && !hung ? lastSign(stopped) : began;
      end =
          new Failover.End(
              nodeOf(promoted), epochOf(promoted), atLeastZero(promoted.at().since(lost)));
    }
    Instant date =
        Instant.ofEpochMilli(first.when().date().minus(first.at().since(began)).toEpochMilli());
    List<Failover.Step> all = steps.sorted();
    int evidence =
        ending.all().size()
            + attempts.all().size()
            + all.size()
            + (order == null ? 0 : 1)
            + (pause.isZero() ? 0 : 1);
    return new Failover(
        group,
        epoch,
        from,
        date,
        cause.word(),
        cause.planned(),
        why,
        ordered.by(),
        ordered.reason(),
        end,
        all,
        evidence,
        !isStartObserved(fault));
  }

  /**
   * Whether an apply stopped a master that served nothing: it ran no script from its promotion to
   * its demotion. The order may be forgotten before the group's events are, and that must not add
   * an entry.
   */
  private boolean madeWayForFirstService(Cause cause, @Nullable Told order) {
    RecentEvents own = events.in(epoch);
    Told promoted = own.of(What.PROMOTED).first();
    if (promoted == null
        || own.all().stream().anyMatch(told -> !told.happening().detail().scripts().isEmpty())) {
      return false;
    }
    return order == null
        ? cause == Cause.DEMOTE || (cause == Cause.STOP && !daemonStoppedSince(promoted))
        : cause == Cause.ROLL_OUT && order.happening().detail().code().startsWith("apply,");
  }

  /** A sentence on the move that had recalled the old master, after a space; else nothing. */
  private String interruptedMove() {
    Told order = ending.coded(Cause.MOVE.word()).first() == null ? null : order(Cause.MOVE);
    return order == null
        ? ""
        : " A move was under way (koi " + order.happening().detail().code() + ").";
  }

  /**
   * The epoch's end was told only after the next promotion, as by a site that returns after a
   * distant node has taken over. Those events say nothing about the outage.
   */
  private Failover endedAfterwards(Told promoted) {
    RecentEvents next = events.in(epochOf(promoted));
    Told start = Objects.requireNonNull(next.first());
    FailoverSteps steps = new FailoverSteps(start.at());
    steps.attempt(next);
    steps.scripts(next.of(What.PROMOTED));
    return new Failover(
        group,
        epoch,
        from,
        Instant.ofEpochMilli(start.when().date().toEpochMilli()),
        Cause.NODE_LOST.word(),
        false,
        Cause.NODE_LOST.sentence(from) + "." + loss(next),
        null,
        null,
        new Failover.End(nodeOf(promoted), epochOf(promoted), promoted.at().since(start.at())),
        steps.sorted(),
        steps.sorted().size(),
        true);
  }

  /** The suspension from which the old master did not resume; null if none began in time. */
  private @Nullable Told suspension(@Nullable Moment until) {
    RecentEvents own = events.in(epoch);
    Told last = own.of(What.SUSPENDED).last();
    return last == null
            || (until != null && until.isBefore(last.at()))
            || own.of(What.RESUMED).between(last.at(), null).first() != null
        ? null
        : last;
  }

  /** Not before the old master last began to serve: what is older belongs to an earlier outage. */
  private Moment sinceServing(Moment earliest) {
    Told serving =
        events.in(epoch).of(What.PROMOTED, What.RESUMED).between(earliest, first.at()).last();
    return serving == null ? earliest : serving.at();
  }

  private boolean daemonStoppedSince(Told since) {
    return ending.of(What.RELEASED).coded(Cause.STOP.word()).first() != null
        || cluster.toldBy(from).of(What.STOPS).between(since.at(), first.at()).first() != null;
  }

  /** The longest pause of the old master's daemon that can have cost its lease; else zero. */
  private Duration pause(Cause cause, Moment began) {
    if (cause != Cause.NODE_LOST && cause != Cause.DAEMON_LOST && cause != Cause.LEASE_LOST) {
      return Duration.ZERO;
    }
    return cluster
        .toldBy(from)
        .of(What.PAUSED)
        .between(sinceServing(began.minus(AT_ONCE)), null)
        .all()
        .stream()
        .filter(told -> lastSign(told).isBefore(first.at()))
        .map(told -> told.happening().detail().silence())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  private String failingChecks() {
    Told recalled = ending.coded(Cause.RANKING_CHECK.word()).first();
    String checks = recalled == null ? null : recalled.happening().detail().reason();
    return checks == null ? "" : ", where " + checks;
  }

  /**
   * Events are lost with their daemons, so after a restart of all only the end of the epoch is
   * known.
   */
  private boolean isStartObserved(@Nullable Told fault) {
    Told lapsed = ending.of(What.LAPSED).first();
    return fault != null
        || suspension(first.at()) != null
        || ending.of(What.RECALLED, What.DEMOTING).first() != null
        || (lapsed != null && !countsFromElection(lapsed))
        || before().of(What.SILENT, What.LEADER_LOST, What.DAEMON_GONE).first() != null;
  }

  /** A leader that never saw a renewal counts the holder's silence from about its own election. */
  private boolean countsFromElection(Told lapsed) {
    return cluster.of(What.LEADER).between(lastSign(lapsed).minus(SAME_TURN), lapsed.at()).first()
        != null;
  }

  /** What was told about the old master shortly before its epoch ended. */
  private RecentEvents before() {
    return cluster.about(from).between(sinceServing(first.at().minus(LOOK_BACK)), first.at());
  }

  private static Moment lastSign(Told told) {
    return told.at().minus(told.happening().detail().silence());
  }

  private static boolean isOnTheWayTo(Told told, Told promoted) {
    return epochOf(promoted).isAfter(epochOf(told))
        || (epochOf(promoted).equals(epochOf(told))
            && new RecentEvents(List.of(told))
                    .of(What.GRANTED, What.PROMOTING, What.PROMOTED)
                    .first()
                != null);
  }

  /** The failure of a service that made the old master give up; null if there was none. */
  private @Nullable Told fault() {
    Told demoting = ending.of(What.DEMOTING).first();
    if (demoting != null
        && !demoting.happening().detail().code().equals(Cause.SERVICE_FAILED.word())) {
      return null;
    }
    Moment at = (demoting == null ? first : demoting).at();
    Told promoted = events.in(epoch).of(What.PROMOTED).first();
    Moment since = promoted == null ? at.minus(AT_ONCE) : at.minus(AT_ONCE).max(promoted.at());
    return events.toldBy(from).of(What.SCRIPT_FAILED, What.SERVICE).between(since, at).last();
  }

  private Cause cause(@Nullable Told over, @Nullable Told fault) {
    Cause earliest = null;
    for (Told told : ending.all()) {
      earliest = earliest == null ? Cause.named(told.happening().detail().code()) : earliest;
    }
    if (earliest == Cause.SERVICE_FAILED) {
      return earliest;
    }
    Cause ofEnd = over == null ? null : Cause.named(over.happening().detail().code());
    if (ending.of(What.LAPSED).first() != null || ofEnd == Cause.NODE_LOST) {
      return Cause.NODE_LOST;
    }
    // The guards' ticket is the same whatever made them cut, and the daemon's may arrive before it.
    boolean stalled = ending.coded(Cause.DISK_STALLED.word()).first() != null;
    if (stalled && (ofEnd == Cause.DAEMON_LOST || earliest == Cause.LEASE_LOST)) {
      return Cause.DISK_STALLED;
    }
    if (ofEnd == Cause.DAEMON_LOST) {
      return ofEnd;
    }
    if (earliest != null) {
      return earliest;
    }
    if (ending.coded(EventDetails.FENCING).first() != null) {
      return Cause.NODE_LOST;
    }
    if (ending.of(What.RECALLED).first() != null) {
      return Cause.MOVE; // told by a leader of feature level 1
    }
    return fault == null ? Cause.UNKNOWN : Cause.SERVICE_FAILED;
  }

  /** The earliest sign of the cause. Of a lost node that is the last time it was heard. */
  private Moment began(Cause cause, @Nullable Told fault) {
    Moment began = fault != null && cause == Cause.SERVICE_FAILED ? fault.at() : first.at();
    RecentEvents before = before();
    Told gone = before.of(What.DAEMON_GONE).last();
    Told sign = ending.of(What.LAPSED).first();
    if (cause == Cause.DAEMON_LOST && gone != null) {
      sign =
          before
              .of(What.DAEMON_GONE)
              .between(gone.at().minus(AT_ONCE), null)
              .first(); // several tell it
    } else if (sign == null && (cause == Cause.NODE_LOST || cause == Cause.DAEMON_LOST)) {
      sign = before.of(What.SILENT, What.LEADER_LOST).last();
      // If all machines stood still, nobody noticed, and that silence was an earlier one.
      Told paused =
          cluster
              .toldBy(from)
              .of(What.PAUSED)
              .between(first.at().minus(AT_ONCE), null)
              .where(told -> lastSign(told).isBefore(first.at()))
              .first();
      if (paused != null && (sign == null || sign.at().isBefore(lastSign(paused)))) {
        sign = paused;
      }
    } else if (sign != null && countsFromElection(sign)) {
      Told noticed = before.of(What.SILENT, What.LEADER_LOST, What.DAEMON_GONE).last();
      began = noticed == null ? began : began.min(lastSign(noticed));
    }
    return sinceServing(sign == null ? began : began.min(lastSign(sign)));
  }

  /** The latest order that can have caused it. A drain stays in force, so it may be old. */
  private @Nullable Told order(Cause cause) {
    Moment until = first.at().plus(ORDER_DELAY);
    Duration age = cause == Cause.DRAIN ? Duration.ofDays(365) : LOOK_BACK;
    return cluster
        .of(What.ORDER)
        .between(until.minus(age), until)
        .where(told -> leadsTo(cause, told))
        .last();
  }

  /**
   * A roll-out steers a group as a user would, and may reach the master hours after its start. It
   * counts unless a later order may be the cause.
   */
  private @Nullable Told rollOut() {
    Told latest =
        cluster
            .of(What.ORDER)
            .between(first.at().minus(Duration.ofDays(1)), first.at().plus(ORDER_DELAY))
            .where(told -> !List.of("", "cancel").contains(told.happening().detail().code()))
            .where(told -> !told.happening().detail().code().contains(" --fault "))
            .last();
    return latest != null && leadsTo(Cause.ROLL_OUT, latest) ? latest : null;
  }

  /** The old master's note that a drill makes it fail. */
  private @Nullable Told rehearsal(Moment began) {
    List<String> orders =
        Stream.of(DrillFault.values()).map(fault -> fault.order(group, epoch)).toList();
    return cluster
        .of(What.ORDER)
        .between(began.minus(LOOK_BACK), null)
        .where(told -> orders.contains(told.happening().detail().code()))
        .last();
  }

  private boolean leadsTo(Cause cause, Told order) {
    List<String> words = List.of(order.happening().detail().code().split(" ", -1));
    String verb = words.getFirst();
    String object = words.size() > 1 ? words.get(1) : "";
    int option = words.indexOf("--group");
    String scope = option >= 0 && option + 1 < words.size() ? words.get(option + 1) : null;
    boolean ofGroup = group.text().equals(scope == null ? GroupName.DEFAULT.text() : scope);
    boolean ofNode =
        object.equals(from)
            || events.toldBy(from).all().stream()
                .anyMatch(t -> t.by().node().toString().equals(object));
    return switch (cause) {
      case MOVE ->
          verb.equals("move")
              ? object.equals(group.text()) && (words.size() < 3 || !words.get(2).equals(from))
              : verb.equals("promote") && ofGroup && !ofNode;
      case DEMOTE -> verb.equals("demote") && ofGroup;
      case ROLL_OUT ->
          verb.equals("replica")
              ? object.equals("restore") && words.contains(group.text())
              : List.of("apply,", "restart", "reload", "hand-back").contains(verb)
                  || (verb.equals("drill") && object.equals(group.text()));
      case DRAIN -> verb.equals("drain") && (ofNode || object.equals("--zone"));
      case STOP ->
          verb.equals("package")
              ? object.equals("stop") && words.contains(group.text())
              : verb.equals("stop") && ofNode && (scope == null || ofGroup);
      case FAILBACK,
          APART_FROM,
          STANDBY_OF,
          SETTINGS,
          NODE_LOST,
          DAEMON_LOST,
          DISK_STALLED,
          LEASE_LOST,
          SERVICE_FAILED,
          GUARDS_LATE,
          RANKING_CHECK,
          SUSPENSIONS,
          STANDBYS_UNREACHED,
          UNKNOWN ->
          false;
    };
  }

  static Duration atLeastZero(Duration duration) {
    return duration.isNegative() ? Duration.ZERO : duration;
  }
}
