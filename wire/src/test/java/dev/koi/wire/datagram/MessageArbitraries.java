package dev.koi.wire.datagram;

import static dev.koi.wire.datagram.AgreedArbitraries.EPOCHS;
import static dev.koi.wire.datagram.AgreedArbitraries.GROUPS;
import static dev.koi.wire.datagram.AgreedArbitraries.NODES;
import static dev.koi.wire.datagram.AgreedArbitraries.RUNS;
import static dev.koi.wire.datagram.AgreedArbitraries.TIMINGS;
import static net.jqwik.api.Combinators.combine;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.collect.Bytes;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.message.Action;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.FailureNote;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Happening;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.Promise;
import dev.koi.core.message.RankingCheck;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.name.ZoneName;
import dev.koi.core.problem.ProblemKind;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import org.jspecify.annotations.Nullable;

/** Every message that core's records allow. */
final class MessageArbitraries {

  private static final Arbitrary<Long> ANY_LONG = Arbitraries.longs();
  private static final Arbitrary<Integer> NUMBERS = Arbitraries.integers().greaterOrEqual(0);
  private static final Arbitrary<Boolean> EITHER = Arbitraries.of(true, false);
  private static final Arbitrary<Duration> DURATIONS =
      Arbitraries.longs().between(0, Long.MAX_VALUE).map(Duration::ofNanos);

  /** Text that UTF-8 can carry: no half of a surrogate pair. */
  private static final Arbitrary<String> TEXTS =
      Arbitraries.strings().withCharRange('\0', '\ud7ff').ofMaxLength(20);

  private static final Arbitrary<Promise> PROMISES =
      combine(GROUPS, EPOCHS, RUNS, TIMINGS, EITHER, DURATIONS, EITHER).as(Promise::new);

  private MessageArbitraries() {}

  static Arbitrary<Message> messages() {
    return Arbitraries.oneOf(
        List.of(
            heartbeats(),
            combine(heartbeats(), Arbitraries.longs().between(0, 7_200_000), Arbitraries.of(true, false))
                .as(
                    (m, pause, whole) -> {
                      Message.Heartbeat h = (Message.Heartbeat) m;
                      Message.Heartbeat paused =
                          new Message.Heartbeat(
                              h.card(), h.claim(), h.agreed(), h.promises(), h.mute(), h.hears(), h.pulse(),
                              h.echo(), h.seat(), h.interval(), Duration.ofMillis(pause));
                      return whole ? paused : paused.since(paused);
                    }),
            combine(heartbeats(), DURATIONS).as((m, interval) -> ((Message.Heartbeat) m).every(interval)),
            combine(heartbeats(), DURATIONS, Arbitraries.bytes().array(byte[].class).ofMaxSize(40).list())
                .as(
                    (m, interval, letters) -> {
                      Message.Heartbeat whole = ((Message.Heartbeat) m).every(interval);
                      return whole
                          .since(whole)
                          .carrying(letters.stream().map(b -> new Message.Letter(Bytes.wrap(b))).toList());
                    }),
            combine(ANY_LONG, ANY_LONG, ANY_LONG, ANY_LONG, DURATIONS, DURATIONS, DURATIONS.list())
                .as((a, b, c, d, mute, up, ages) ->
                    new Message.Pulse(a, b, c, d, mute, up, ages, Duration.ZERO, Duration.ZERO, List.of())),
            ANY_LONG.map(Message.Unheard::new),
            combine(ANY_LONG, groupReports().list().ofMaxSize(3), safeguards()).as(Message.Report::new),
            ANY_LONG.map(Message.ReportSeen::new),
            combine(ANY_LONG, ANY_LONG, happenings().list().ofMaxSize(3)).as(Message.News::new),
            combine(ANY_LONG, ANY_LONG).as(Message.NewsSeen::new),
            combine(GROUPS, EPOCHS, RUNS, ANY_LONG, NUMBERS).as(Message.Renew::new),
            combine(GROUPS, EPOCHS, RUNS, ANY_LONG, TIMINGS, EITHER, EITHER).as(Message.Lease::new),
            combine(GROUPS, EPOCHS, RUNS, EPOCHS).as(Message.Revoked::new),
            inAdvance().map(m -> m),
            combine(
                    ANY_LONG,
                    GROUPS,
                    EPOCHS,
                    RUNS,
                    TIMINGS,
                    EPOCHS,
                    RUNS.injectNull(0.3),
                    combine(NUMBERS, EITHER).as(Arming::new))
                .as(Message.ConfirmAsk::new),
            combine(ANY_LONG, GROUPS, EPOCHS, EITHER, EITHER, PROMISES.injectNull(0.3))
                .as(Message.ConfirmReply::new),
            combine(ANY_LONG, TEXTS).as(Message.Ask::new),
            combine(ANY_LONG, TEXTS).as(Message.Answer::new),
            Arbitraries.bytes().array(byte[].class).ofMaxSize(40).map(b -> new Message.Letter(Bytes.wrap(b))),
            NODES.injectNull(0.3).map(Message.Farewell::new)));
  }

  private static Arbitrary<Message.News.Item> happenings() {
    Arbitrary<Happening.Subject> subjects =
        combine(
                GROUPS.injectNull(0.3),
                Arbitraries.of(new ServiceName("disk")).injectNull(0.3),
                EPOCHS.injectNull(0.3),
                Arbitraries.of(new NodeName("b")).injectNull(0.3))
            .as(Happening.Subject::new);
    Arbitrary<Happening> all =
        combine(TEXTS, subjects, DURATIONS.injectNull(0.3), TEXTS).as(Happening::new);
    return combine(DURATIONS, all).as(Message.News.Item::new);
  }

  /** What a ticket may carry. */
  static Arbitrary<Message.InAdvance> inAdvance() {
    return Arbitraries.oneOf(
        List.of(
            combine(GROUPS, EPOCHS, RUNS, Arbitraries.of(Message.Released.By.class))
                .as(Message.Released::new),
            combine(GROUPS, EPOCHS, RUNS).as(Message.Unconfirmed::new),
            RUNS.map(Message.Gone::new)));
  }

  private static Arbitrary<Message> heartbeats() {
    return combine(
            cards(),
            claims(),
            AgreedArbitraries.agreed().injectNull(0.3),
            PROMISES.list().ofMaxSize(3),
            DURATIONS,
            NODES.list().ofMaxSize(3),
            combine(ANY_LONG, ANY_LONG).as(List::of),
            seats().injectNull(0.3))
        .as(
            (card, claim, agreed, promises, mute, hears, numbers, seat) ->
                new Message.Heartbeat(
                    card,
                    claim,
                    agreed,
                    promises,
                    mute,
                    hears,
                    numbers.getFirst(),
                    numbers.getLast(),
                    seat));
  }

  private static Arbitrary<Seat> seats() {
    return combine(NODES, NODES.injectNull(0.3), EITHER, Arbitraries.longs().greaterOrEqual(0))
        .as(
            (member, cluster, founded, follows) ->
                new Seat(
                    member.uuid(),
                    cluster == null ? null : cluster.uuid(),
                    founded && cluster != null,
                    follows));
  }

  private static Arbitrary<Card> cards() {
    Arbitrary<NodeName> names =
        Arbitraries.strings()
            .alpha()
            .withChars("._-")
            .ofMinLength(1)
            .ofMaxLength(64)
            .map(NodeName::new);
    Arbitrary<@Nullable Machine> machines = AgreedArbitraries.machines().injectNull(0.3);
    Arbitrary<HighWater> highWaters = combine(EPOCHS, DURATIONS).as(HighWater::new);
    Arbitrary<Boolean> elector = EITHER;
    return combine(RUNS, names, elector, Arbitraries.integers(), TEXTS, DURATIONS, machines, highWaters)
        .as(
            (run, name, elects, priority, version, uptime, machine, highWater) ->
                new Card(
                    run, name, elects, !elects, priority, version, uptime, machine, highWater,
                    FeatureLevel.INITIAL, priority % 2 == 0,
                    priority % 3 == 0 ? null : new ZoneName(name.text()),
                    priority % 5 == 0,
                    (priority & 0xffffL) << 20));
  }

  private static Arbitrary<Claim> claims() {
    return Arbitraries.oneOf(
        List.of(
            Arbitraries.of(new Claim.Listening(), new Claim.Candidate()),
            NODES.map(Claim.Following::new),
            combine(Arbitraries.integers().greaterOrEqual(0), EITHER, Arbitraries.longs().greaterOrEqual(0))
                .as(Claim.Leading::new)));
  }

  private static Arbitrary<Safeguards> safeguards() {
    Arbitrary<GroupClass> kinds = Arbitraries.of(GroupClass.class);
    return combine(EITHER, DURATIONS.map(Watchdog::new).injectNull(0.5), EITHER, kinds, EITHER)
        .as(Safeguards::new);
  }

  private static Arbitrary<GroupReport> groupReports() {
    Arbitrary<Held> held = combine(EPOCHS, TIMINGS, Arbitraries.of(Held.Phase.class))
        .as((epoch, timing, phase) -> new Held(epoch, timing, phase, Held.Continuity.STEADY));
    Arbitrary<ServiceName> names =
        Arbitraries.strings().alpha().withChars(" #~\u00e4").ofMinLength(1).map(ServiceName::new);
    Arbitrary<ServiceReport> services =
        combine(
                names,
                Arbitraries.of(ServiceState.class),
                Arbitraries.of(Action.class).injectNull(0.3),
                EITHER,
                TEXTS.injectNull(0.3),
                combine(Arbitraries.of(RankingCheck.Result.class), DURATIONS)
                    .as(RankingCheck::new)
                    .injectNull(0.5),
                EITHER)
            .as(ServiceReport::new);
    return combine(
            GROUPS,
            Arbitraries.of(NodeState.class),
            combine(EPOCHS, EPOCHS).as(List::of),
            held.injectNull(0.3),
            EITHER.list().ofSize(5),
            DURATIONS.injectNull(0.3),
            services.list().ofMaxSize(3),
            combine(ANY_LONG, ANY_LONG, TEXTS).as(FailureNote::new).list().ofMaxSize(3))
        .as(
            (group, state, epochs, holds, flags, since, all, failures) ->
                new GroupReport(
                    group,
                    state,
                    epochs.getFirst(),
                    epochs.getLast(),
                    holds,
                    flags.getFirst(),
                    flags.get(1),
                    flags.get(2),
                    flags.getLast(),
                    since,
                    all,
                    failures,
                    all.stream()
                        .map(MessageArbitraries::problemOf)
                        .sorted(Comparator.comparing(ServiceProblem::impact).reversed())
                        .toList())
                    .withHoldsApart(flags.get(3)));
  }

  /** Derived from a service, since {@code combine} takes no ninth argument. */
  private static ServiceProblem problemOf(ServiceReport service) {
    ServiceProblem.Impact impact =
        service.failed()
            ? ServiceProblem.Impact.BLOCKS_FAILOVER
            : service.action() == null ? ServiceProblem.Impact.CANNOT_DEMOTE : ServiceProblem.Impact.DEGRADED;
    return service.message() == null
        ? ServiceProblem.of(ProblemKind.SCRIPT_NOTICE.of(service.name().text(), ""))
        : new ServiceProblem(impact, ProblemKind.WRITES_BLOCKED.of(service.name().text(), service.message())
            .ofService(service.name()));
  }
}
