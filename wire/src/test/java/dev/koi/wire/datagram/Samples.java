package dev.koi.wire.datagram;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.Freed;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.agreed.Proof;
import dev.koi.core.agreed.Recall;
import dev.koi.core.agreed.Wish;
import dev.koi.core.collect.Bytes;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.message.Action;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.ConnectionSync;
import dev.koi.core.message.Declarations;
import dev.koi.core.message.Failover;
import dev.koi.core.message.FailureNote;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Happening;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.PrepareAnswer;
import dev.koi.core.message.Promise;
import dev.koi.core.message.ReportSync;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.message.ServiceState;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.Machine;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.replication.Position;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** One message of each kind and shape, as the golden files hold them. */
final class Samples {

  private static final NodeId A =
      new NodeId(new UUID(0xaaaa_0000_0000_4000L, 0x8000_0000_0000_0001L));
  private static final NodeId B =
      new NodeId(new UUID(0xbbbb_0000_0000_4000L, 0x8000_0000_0000_0002L));
  private static final Incarnation RUN_A =
      new Incarnation(A, new UUID(0x1111_0000_0000_4000L, 0x8000_0000_0000_0003L), 0x5a5aL);
  private static final Incarnation RUN_B =
      new Incarnation(B, new UUID(0x2222_0000_0000_4000L, 0x8000_0000_0000_0004L), -2);
  private static final GroupName GROUP = GroupName.DEFAULT;
  private static final Epoch SEVEN = new Epoch(7);
  private static final Promise PROMISE =
      new Promise(GROUP, SEVEN, RUN_A, Profile.FAST.lease(), false, Duration.ofNanos(1_234_567), false);

  private Samples() {}

  private static Message news() {
    Happening.Subject all =
        new Happening.Subject(GROUP, new ServiceName("disk"), SEVEN, new NodeName("b"));
    return new Message.News(
        0x5a5aL,
        11,
        List.of(
            new Message.News.Item(
                Duration.ZERO, new Happening("stops", Happening.Subject.NONE, null, "stopping: SIGTERM")),
            new Message.News.Item(
                Duration.ofMillis(5), new Happening("promoted", all, Duration.ofMillis(212), "master"))));
  }

  static SortedMap<String, Message> all() {
    SortedMap<String, Message> all = new TreeMap<>();
    all.put("heartbeat-listening", heartbeat(new Claim.Listening(), null, List.of()));
    all.put("heartbeat-following", heartbeat(new Claim.Following(A), agreed(), List.of(PROMISE)));
    all.put("heartbeat-candidate", heartbeat(new Claim.Candidate(), Agreed.EMPTY, List.of()));
    all.put("heartbeat-leading", heartbeat(new Claim.Leading(3, true, 0), agreed(), List.of(PROMISE)));
    all.put("heartbeat-elected", seated(new Seat(B.uuid(), A.uuid(), true)));
    all.put("heartbeat-follower", seated(new Seat(B.uuid(), A.uuid(), true, 7)));
    all.put("heartbeat-founding", seated(new Seat(B.uuid(), null, false)));
    HighWater before = new HighWater(SEVEN, Duration.ofMillis(2607));
    all.put("heartbeat-founding-again", seated(new Seat(B.uuid(), null, false), before));
    all.put("heartbeat-unconfirmed", heartbeat(new Claim.Listening(), unconfirmed(), List.of()));
    all.put("heartbeat-freed", onMachine(null));
    all.put("heartbeat-fencing", onMachine(new NodeName("a")));
    all.put("letter", new Message.Letter(Bytes.wrap(new byte[] {1, 2, 3})));
    all.put("pulse", pulse());
    all.put("unheard", new Message.Unheard(1000));
    all.put("report", report());
    all.put("report-resting", resting(false));
    all.put("report-stray", resting(true));
    all.put(
        "report-guarded",
        new Message.Report(
            44, List.of(), new Safeguards(true, new Watchdog(Duration.ofSeconds(1)), true)));
    all.put(
        "report-asking",
        new Message.Report(45, List.of(), Safeguards.NONE.asking(GroupClass.FENCE)));
    all.put("heartbeat-wishes", heartbeat(new Claim.Listening(), wished(), List.of()));
    all.put("report-seen", new Message.ReportSeen(42));
    all.put("news", news());
    Bytes host = Bytes.wrap(new byte[] {10, 0, 0, 1});
    var pages = new ConnectionSync.Update(-7, 2, List.of(new ConnectionSync.Page(127, 3, host)));
    all.put(
        "connection-lists",
        new ConnectionSync.Lists(GroupName.DEFAULT, new NodeName("a"), Map.of(-7L, 3L), pages, true));
    NodeId sought = new NodeId(new UUID(1, 2));
    all.put("locate", new ConnectionSync.Locate(sought));
    all.put("located", new ConnectionSync.Located(sought, host, 8471));
    all.put("history-request", new Message.HistoryRequest("db-3", List.of(7L, -1L)));
    var end = new Failover.End("b", new Epoch(5), Duration.ofMillis(80));
    var step =
        new Failover.Step("promote", "b", "pg", Duration.ofMillis(9), Duration.ofMillis(70), true, "x");
    var failover =
        new Failover(
            new GroupName("db"), new Epoch(4), "a", Instant.ofEpochMilli(1_000), "move", true, "Moved.",
            "root on a", "kernel", end, List.of(step), 6, false);
    all.put("history-reply", new Message.HistoryReply("db-3", List.of(failover)));
    all.put("news-seen", new Message.NewsSeen(0x5a5aL, 12));
    ofLeases(all);
    ofDeltas(all);
    all.put("ask", new Message.Ask(5, "{\"verb\":\"status\"}"));
    all.put(
        "answer",
        new Message.Answer(5, "{\"verdict\":\"OK\",\"who\":\"J\u00fcrgen \ud83d\udc1f\"}"));
    var web = new Declarations.Definition(GroupSpec.of(Profile.NORMAL.lease()), true, true);
    all.put(
        "declare",
        new Message.Declare(
            7,
            new Declarations(
                Declarations.Purpose.RECONFIGURE,
                new TreeMap<>(Map.of(new GroupName("web"), web)),
                new TreeSet<>(List.of(new GroupName("old"))))));
    all.put("declared", new Message.Declared(7, List.of("group web: added"), List.of("No.")));
    all.put("position-request", new Message.PositionRequest(new GroupName("db"), new Epoch(7), 9));
    all.put("prepare-request", new Message.PrepareRequest(new GroupName("db"), new Epoch(7), 9));
    PrepareAnswer behind = new PrepareAnswer(PrepareAnswer.State.WAITING, "db: 38 s behind");
    all.put("prepare-reply", new Message.PrepareReply(new GroupName("db"), 9, behind));
    all.put("position-reply", new Message.PositionReply(new GroupName("db"), 9, Position.of(2, 4711)));
    all.put("farewell", new Message.Farewell(null));
    all.put("farewell-successor", new Message.Farewell(B));
    return all;
  }

  private static void ofDeltas(SortedMap<String, Message> all) {
    Bytes bytes = Bytes.wrap(new byte[] {1, 2, 3});
    all.put("state-changes", new StateSync.Changes(41, List.of(bytes, bytes), null));
    StateSync.Omitted omitted =
        new StateSync.Omitted(200, new HighWater(new Epoch(77), Duration.ofMillis(2_046)));
    all.put("state-changes-omitted", new StateSync.Changes(41, List.of(bytes), omitted));
    all.put("state-request", new StateSync.Request(41, 900, 8_192));
    all.put("state-page", new StateSync.Page(900, 8_195, 8_192, bytes));
    GroupReport group = resting(false).groups().getFirst().with(new GroupDigests(-1, 2));
    Message.Report changed = new Message.Report(44, List.of(group), Safeguards.NONE);
    all.put(
        "report-delta", new ReportSync.Delta(0x5a5aL, 9, 42, 1, 3, changed, List.of(new GroupName("web"))));
    all.put("report-next", new ReportSync.Next(9, 2));
  }

  private static void ofLeases(SortedMap<String, Message> all) {
    all.put("renew", new Message.Renew(GROUP, SEVEN, RUN_A, -1, 0));
    all.put("renew-disarmed", new Message.Renew(GROUP, SEVEN, RUN_A, -1, 3));
    all.put("lease", lease(GroupClass.GRACEFUL, false));
    all.put("lease-pinned", lease(GroupClass.GRACEFUL, true));
    all.put(
        "lease-contested",
        new Message.Lease(GROUP, SEVEN, RUN_A, 17, Profile.FAST.lease(), false, true));
    all.put("lease-watchdog", lease(GroupClass.WATCHDOG, false));
    GroupName web = new GroupName("web");
    all.put(
        "renewal-batch",
        new Message.RenewalBatch(
            List.of(
                new Message.Renew(GROUP, SEVEN, RUN_A, -1, 0), new Message.Renew(web, SEVEN, RUN_A, 2, 3))));
    all.put(
        "lease-batch",
        new Message.LeaseBatch(
            List.of(
                new Message.Lease(GROUP, SEVEN, RUN_A, -1, Profile.FAST.lease(), false, true),
                new Message.Lease(web, SEVEN, RUN_A, 2, Profile.FAST.lease(), true, false))));
    all.put("revoked", new Message.Revoked(GROUP, SEVEN, RUN_A, Epoch.of(1, 0)));
    all.put("released-by-guards", new Message.Released(GROUP, SEVEN, RUN_A, Message.Released.By.GUARDS));
    all.put("released", new Message.Released(GROUP, SEVEN, RUN_A));
    all.put("unconfirmed", new Message.Unconfirmed(GROUP, SEVEN, RUN_A));
    all.put("gone", new Message.Gone(RUN_A));
    all.put("confirm-ask", ask(Epoch.NONE, null));
    all.put("confirm-ask-freed", ask(new Epoch(6), RUN_B));
    all.put(
        "confirm-ask-pin",
        new Message.ConfirmAsk(
            9,
            GROUP,
            SEVEN,
            RUN_A,
            Profile.FAST.lease(),
            Epoch.NONE,
            null,
            new Arming(3, true)));
    all.put("confirm-reply-pinned", new Message.ConfirmReply(9, GROUP, SEVEN, true, true, null));
    all.put("confirm-reply-yes", new Message.ConfirmReply(9, GROUP, SEVEN, true, false, null));
    all.put("confirm-reply-no", new Message.ConfirmReply(9, GROUP, SEVEN, false, false, PROMISE));
  }

  private static Message heartbeat(Claim claim, @Nullable Agreed agreed, List<Promise> promises) {
    Card card = card(-5, null, HighWater.NONE);
    return new Message.Heartbeat(
        card, claim, agreed, promises, Duration.ofMillis(720), List.of(A, B), 1000, 999, null);
  }

  private static Card card(int priority, @Nullable Machine machine, HighWater highWater) {
    return new Card(
        RUN_A,
        new NodeName("a"),
        true,
        false,
        priority,
        "0.1.0",
        Duration.ofHours(1),
        machine,
        highWater, FeatureLevel.INITIAL);
  }

  private static Message seated(Seat seat) {
    return seated(seat, HighWater.NONE);
  }

  private static Message seated(Seat seat, HighWater highWater) {
    Card card = card(0, null, highWater);
    Claim claim = seat.founded() ? new Claim.Leading(2, true, 7) : new Claim.Listening();
    return new Message.Heartbeat(
        card, claim, pinned(), List.of(), Duration.ZERO, List.of(B), 1000, 999, seat);
  }

  /** With a name its holder is being fenced. */
  private static Message onMachine(@Nullable NodeName name) {
    Machine machine = new Machine(new UUID(6, 7), true);
    Card card = card(0, machine, HighWater.NONE);
    Freed freed = new Freed(new Epoch(6), RUN_B, new Proof.Rebooted(), 1_800_000_000_000L);
    Holder holder = new Holder(RUN_A, Profile.NORMAL.lease(), machine, name);
    SortedMap<GroupName, GroupState> groups = new TreeMap<>();
    groups.put(
        GROUP,
        new GroupState(
            SEVEN, holder, null, false, null, Arming.ARMED, false, List.of(freed), name != null));
    Agreed agreed = new Agreed(15, false, groups, new TreeMap<>(), new TreeSet<>());
    return new Message.Heartbeat(
        card, new Claim.Listening(), agreed, List.of(), Duration.ZERO, List.of(B), 1000, 999, null);
  }

  private static Agreed pinned() {
    Holder holder = new Holder(RUN_A, Profile.NORMAL.lease());
    SortedMap<GroupName, GroupState> groups = new TreeMap<>();
    groups.put(
        GROUP,
        new GroupState(SEVEN, holder, null, false, null, new Arming(3, true), false, List.of(), false));
    return new Agreed(13, true, groups, new TreeMap<>(), new TreeSet<>());
  }

  private static Agreed unconfirmed() {
    Holder holder = new Holder(RUN_A, Profile.NORMAL.lease());
    SortedMap<GroupName, GroupState> groups = new TreeMap<>();
    groups.put(GROUP, new GroupState(SEVEN, holder, null, false, null, Arming.ARMED, true, List.of(), false));
    return new Agreed(14, false, groups, new TreeMap<>(), new TreeSet<>());
  }

  private static Message pulse() {
    List<Duration> ages = List.of(Duration.ofMillis(80), Duration.ZERO);
    return new Message.Pulse(0x5a5aL, 1000, 1003, 999, Duration.ofMillis(600), Duration.ofHours(1), ages,
        Duration.ZERO, Duration.ZERO, List.of());
  }

  private static Agreed agreed() {
    SortedMap<GroupName, GroupState> groups = new TreeMap<>();
    Holder holder = new Holder(RUN_A, Profile.NORMAL.lease());
    groups.put(
        GROUP,
        new GroupState(SEVEN, holder, Recall.MOVE, false, B, Arming.ARMED, false, List.of(), false));
    groups.put(
        new GroupName("db"),
        new GroupState(Epoch.NONE, null, null, true, null, Arming.ARMED, false, List.of(), false));
    return new Agreed(12, true, groups, new TreeMap<>(), new TreeSet<>());
  }

  private static Message report() {
    ServiceReport started =
        new ServiceReport(
            new ServiceName("ping"), ServiceState.STARTED, Action.STATUS, false, "it pings");
    ServiceReport failed =
        new ServiceReport(new ServiceName("web server"), ServiceState.FAILED, null, true, "");
    Held held = new Held(SEVEN, Profile.FAST.lease(), Held.Phase.DEMOTING, Held.Continuity.STEADY);
    return new Message.Report(
        3,
        List.of(
            new GroupReport(
                GROUP,
                NodeState.FAILED,
                SEVEN,
                Epoch.NONE,
                held,
                false,
                false,
                false,
                false,
                Duration.ZERO,
                List.of(started, failed),
                List.of()),
            new GroupReport(
                new GroupName("db"),
                NodeState.SLAVE,
                Epoch.NONE,
                Epoch.NONE,
                null,
                true,
                false,
                false,
                false,
                null,
                List.of(),
                List.of())),
        Safeguards.NONE);
  }

  private static Message.Report resting(boolean over) {
    FailureNote note = new FailureNote(2, 1_800_000_000_000L, "web: status failed: exit code 1");
    return new Message.Report(
        43,
        List.of(
            new GroupReport(
                GROUP,
                NodeState.SLAVE,
                SEVEN,
                new Epoch(6),
                null,
                !over,
                !over,
                over,
                false,
                null,
                List.of(),
                List.of(note))),
        Safeguards.NONE);
  }

  private static Message lease(GroupClass kind, boolean pinned) {
    Timing device = Profile.WATCHDOG.lease();
    Timing timing =
        new Timing(device.renew(), device.soft(), device.hard(), device.budget(), device.end(), kind);
    return new Message.Lease(GROUP, SEVEN, RUN_A, 17, timing, pinned, false);
  }

  private static Agreed wished() {
    SortedMap<NodeId, Wish> wishes = new TreeMap<>();
    wishes.put(B, new Wish(true, 2));
    return new Agreed(13, false, new TreeMap<>(), wishes, new TreeSet<>());
  }

  private static Message ask(Epoch freed, @Nullable Incarnation from) {
    return new Message.ConfirmAsk(9, GROUP, SEVEN, RUN_A, Profile.FAST.lease(), freed, from, Arming.ARMED);
  }
}
