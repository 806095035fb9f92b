package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Changed;
import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.config.GroupsConfig;
import dev.koi.config.OnReload;
import dev.koi.config.PeersFile;
import dev.koi.config.Stated;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.Ending;
import dev.koi.node.base.Settings;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Reread;
import dev.koi.node.port.Scripts;
import dev.koi.services.ServiceConf;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three guarded nodes with a store. Node a is preferred for the groups db and web, and holds both.
 */
@Tag("long")
class GroupWorkersTest {

  private static final GroupName DB = new GroupName("db");
  private static final GroupName WEB = new GroupName("web");
  private static final Duration SOON = Duration.ofSeconds(5);

  /** The group sections of koi.conf, on every node. */
  private final SortedMap<GroupName, GroupConfig> sections = new TreeMap<>();

  private final Map<String, Settings> running = new HashMap<>();

  /** What the daemon of node a has launched. */
  private final List<Scripts.Launch> launched = new ArrayList<>();

  private Predicate<Scripts.Launch> slow = _ -> false;
  private final Distance far;
  private final SimNode a;

  GroupWorkersTest() {
    List<Shape.Service> services = List.of(Distance.service("s", null, Distance.ALL));
    Site site = new Site(3, services, true, true);
    far = new Distance(1, site, null, this::configured);
    a = far.nodes.getFirst();
    far.gives = this::ports;
    far.nodes.forEach(SimNode::killDaemon);
    far.nodes.forEach(SimNode::startDaemon);
    far.pass(Duration.ofSeconds(2));
    sections.put(DB, section("/srv/db", Profile.FAST));
    sections.put(WEB, section("/srv/web", Profile.NORMAL));
    reconfigure();
    for (GroupName group : sections.keySet()) {
      if (!a.scripts().isMaster(group)) {
        order(Request.ofGroup(Command.MOVE, group.text(), "a"));
      }
    }
    assertThat(masters(DB)).containsExactly("a");
    assertThat(masters(WEB)).containsExactly("a");
  }

  @Test
  void eachGroupRunsItsOwnScriptsUnderItsOwnLease() {
    assertThat(launched).extracting(Scripts.Launch::id).doesNotHaveDuplicates();
    for (GroupName group : List.of(DB, WEB)) {
      Scripts.Launch promote = launches(group, "promote").getLast();
      assertThat(promote.command()).containsExactly("/srv/" + group + "/s/promote");
      assertThat(promote.environment()).containsEntry("KOI_EPOCH", state(group).epoch().toString());
      assertThat(promote.place())
          .isEqualTo(new Scripts.Place(group, Scripts.Tree.PROMOTED, state(group).epoch()));
    }
    far.cut(a, true);
    far.pass(Duration.ofMillis(600));
    assertThat(a.scripts().isPromoted(DB)).as("past Lhard of profile fast").isFalse();
    assertThat(a.scripts().isMaster(WEB)).as("before Lsoft of profile normal").isTrue();
  }

  @Test
  void aGrantAvoidsTheMasterOfAGroupApartInBothDirectionsAndSharesItsNodeIfItMust() {
    GroupName other = new GroupName("other");
    sections.put(DB, unpreferred("/srv/db"));
    sections.put(WEB, unpreferred("/srv/web", DB));
    sections.put(other, unpreferred("/srv/other"));
    reconfigure();
    assertThat(masters(WEB)).as("no master moves for it").containsExactly("a");
    assertThat(masters(DB)).containsExactly("a");

    // Node b holds more groups, so only apart_from speaks for it.
    order(Request.ofGroup(Command.MOVE, "other", "b"));
    order(Request.ofGroup(Command.MOVE, "default", "b"));
    for (GroupName group : List.of(WEB, DB)) {
      order(Request.ofGroup(Command.DEMOTE, group.text(), null));
      order(Request.ofGroup(Command.ELECT, group.text(), null));
      assertThat(masters(group)).containsExactly("b");
      order(Request.ofGroup(Command.MOVE, group.text(), "a"));
    }
    assertThat(answer(Request.of(Command.FAILOVERS))).contains("apart_from separates");

    order(Request.ofGroup(Command.MOVE, "web", "b"));
    far.cut(far.nodes.get(1), true);
    far.pass(SOON);
    assertThat(masters(WEB)).containsExactly("a");
    assertThat(masters(DB)).containsExactly("a");
  }

  @Test
  void aHangingScriptDelaysNoOtherGroup() {
    slow = launch -> launch.label().equals("web: s demote");
    launched.clear();
    a.tell(new Event.Asked(1, Request.ofGroup(Command.MOVE, "web", "b")));
    a.tell(new Event.Asked(2, Request.ofGroup(Command.MOVE, "db", "c")));
    far.pass(Duration.ofSeconds(2));
    assertThat(masters(DB)).containsExactly("c");
    assertThat(masters(WEB)).containsExactly("a");
    assertThat(launched)
        .filteredOn(l -> l.label().endsWith("demote"))
        .hasSize(2)
        .allMatch(l -> l.reserved());
    assertThat(launched).filteredOn(l -> l.label().endsWith("status")).anyMatch(l -> !l.reserved());
  }

  @Test
  void aRemovedGroupIsDemotedAndStoppedAndTheOtherStays() {
    Epoch before = state(DB).epoch();
    launched.clear();
    sections.remove(WEB);
    reconfigure();
    assertThat(masters(WEB)).isEmpty();
    assertThat(state(WEB).holder()).isNull();
    assertThat(changes(WEB)).containsExactly("/srv/web/s/demote", "/srv/web/s/stop");
    assertThat(changes(DB)).isEmpty();
    assertThat(state(DB).epoch()).isEqualTo(before);
    launched.clear();
    far.pass(Duration.ofSeconds(11));
    assertThat(launches(WEB, "")).isEmpty();
  }

  @Test
  void theOutageOfARemovedGroupIsOver() {
    order(Request.ofGroup(Command.DEMOTE, "web", null));
    assertThat(answer(Request.of(Command.FAILOVERS))).contains("\"groupRemoved\":false");
    sections.remove(WEB);
    reconfigure();
    assertThat(answer(Request.of(Command.FAILOVERS))).contains("\"groupRemoved\":true");

    sections.put(WEB, section("/srv/web", Profile.NORMAL));
    reconfigure();
    order(Request.ofGroup(Command.ELECT, "web", null));
    assertThat(masters(WEB)).hasSize(1);
    assertThat(answer(Request.of(Command.FAILOVERS))).contains("\"groupRemoved\":true");
  }

  @Test
  void theMaintenanceOfARemovedGroupWithoutAMasterCanBeEnded() {
    order(Request.ofGroup(Command.DEMOTE, "web", null));
    order(Request.maintenance(true, "web", null, Duration.ZERO));
    launched.clear();
    sections.remove(WEB);
    reconfigure();
    assertThat(state(WEB).holder()).isNull();
    assertThat(changes(WEB)).isEmpty();
    assertThat(answer(Request.of(Command.STATUS))).contains("koi maintenance off --group web");
    assertThat(answer(Request.ofGroup(Command.GROUP_SHOW, "web", null))).contains("\"code\":0");
    assertThat(answer(Request.maintenance(false))).contains("still in maintenance: group web");

    order(Request.maintenance(false, "web", null, Duration.ZERO));

    assertThat(changes(WEB)).endsWith("/srv/web/s/stop");
    assertThat(answer(Request.of(Command.STATUS))).doesNotContain("--group web");
  }

  @Test
  void aChangedFolderIsStoppedBeforeTheNewOneStarts() {
    launched.clear();
    sections.put(WEB, section("/srv/new", Profile.NORMAL));
    reconfigure();
    assertThat(changes(WEB)).startsWith("/srv/web/s/demote", "/srv/web/s/stop", "/srv/new/s/start");
    assertThat(masters(WEB)).hasSize(1);
    assertThat(changes(DB)).isEmpty();
  }

  @Test
  void aRestartCleansUpAGroupThatIsNoLongerConfigured() {
    a.killDaemon();
    a.strikeGuard(0, true);
    a.strikeGuard(1, true);
    sections.remove(WEB);
    launched.clear();
    a.startDaemon();
    far.pass(SOON);
    assertThat(changes(WEB)).containsExactly("/srv/web/s/demote", "/srv/web/s/stop");
    assertThat(a.scripts().isPromoted(WEB)).isFalse();
    assertThat(masters(DB)).hasSize(1);

    launched.clear();
    a.killDaemon();
    a.startDaemon();
    far.pass(SOON);
    assertThat(launches(WEB, "")).as("it is forgotten once it is clean").isEmpty();
  }

  @Test
  void aCleanStopTakesAllGroupsDownInParallel() {
    slow = launch -> launch.label().endsWith("s stop");
    a.tell(new Event.Stop("its machine is shut down"));
    far.pass(Duration.ofSeconds(6));
    assertThat(a.inspect()).as("three groups, each of which takes 4 s to stop").isNull();
    assertThat(far.said).doesNotContain("ended, though not all has stopped");
    assertThat(masters(DB)).hasSize(1).doesNotContain("a");
    assertThat(masters(WEB)).hasSize(1).doesNotContain("a");
  }

  @Test
  void maintenanceOfOneGroupRunsNoScriptOfItEvenAfterARestart() {
    order(Request.maintenance(true, "db", null, Duration.ZERO));
    launched.clear();
    a.killDaemon();
    a.startDaemon();
    far.pass(SOON);
    assertThat(launches(DB, "")).isEmpty();
    assertThat(masters(DB)).containsExactly("a");
    assertThat(changes(WEB)).contains("/srv/web/s/start");
    assertThat(masters(WEB)).hasSize(1);
  }

  @Test
  void stoppingOneGroupOnANodeLeavesItsOtherGroups() {
    launched.clear();
    order(Request.ofGroup(Command.STOP, "db", "a"));
    assertThat(changes(DB)).containsExactly("/srv/db/s/demote", "/srv/db/s/stop");
    assertThat(changes(WEB)).isEmpty();
    assertThat(masters(DB)).hasSize(1).doesNotContain("a");
  }

  @Test
  void aNodeWhoseFileAloneGivesAGroupAnAddressDoesNotTakeIt() {
    sections.put(DB, section("/srv/db", Profile.FAST, SimLeftover.ADDRESS));
    a.tell(new Event.Stop("its file is edited"));
    far.pass(SOON);
    a.startDaemon();
    far.pass(SOON);
    order(Request.ofGroup(Command.MOVE, "db", "a"));
    assertThat(masters(DB)).hasSize(1).doesNotContain("a");
    assertThat(Distance.line(far.ask(Request.of(Command.STATUS), far.addresses())))
        .contains("Not a candidate for db");
  }

  @Test
  void nestedMountsOfTwoGroupsAreReportedAndMoveNothing() {
    mount(DB, "/mnt");
    mount(WEB, "/mnt/web");
    assertThat(Distance.line(far.ask(Request.of(Command.STATUS), far.addresses())))
        .contains("/mnt/web of group web lies below /mnt of group db");
    assertThat(masters(WEB)).containsExactly("a");
    mount(DB, "/mnt/db");
    assertThat(Distance.line(far.ask(Request.of(Command.STATUS), far.addresses())))
        .doesNotContain("lies below");
  }

  private void mount(GroupName group, String path) {
    var options = ServiceConf.parse("service.conf", "leftover " + path).options();
    var service = a.scripts().specs(group, "/srv/" + group).getFirst().with(options);
    a.tell(new Event.Found(group, List.of(service), List.of(), List.of()));
    far.pass(SOON);
  }

  @Test
  void aNodeWhoseFileAsksForAStrongerClassIsNoCandidate() {
    sections.put(DB, section("/srv/db", Profile.WATCHDOG));
    a.killDaemon();
    a.startDaemon();
    far.pass(SOON);
    assertThat(masters(DB)).hasSize(1).doesNotContain("a");
    assertThat(Distance.line(far.ask(Request.of(Command.STATUS), far.addresses())))
        .contains("Not a candidate for db: koi.conf here asks for class watchdog");
  }

  @Test
  void anIpv6LeftoverMatchesItsGrantHoweverItIsWritten() {
    sections.put(DB, section("/srv/db", Profile.FAST, Leftover.named("fd00::9")));
    sections.put(
        GroupName.DEFAULT, section("/etc/koi/services", Profile.FAST, Leftover.named("FD00::A")));
    reconfigure();
    for (GroupName group : List.of(DB, GroupName.DEFAULT)) {
      assertThat(masters(group)).hasSize(1);
      assertThat(requireNonNull(requireNonNull(state(group).holder()).scope()).resources())
          .hasSize(1);
    }
  }

  @Test
  void aDefaultGroupWithoutServicesIsGivenUp() {
    assertThat(state(GroupName.DEFAULT).holder()).isNotNull();
    order(Request.of(Command.DEMOTE));
    far.nodes.forEach(
        node -> node.tell(new Event.Found(GroupName.DEFAULT, List.of(), List.of(), List.of())));
    far.pass(SOON);
    order(Request.of(Command.ELECT));
    assertThat(state(GroupName.DEFAULT).holder()).isNull();
    assertThat(masters(DB)).containsExactly("a");
  }

  @Test
  void idleGroupsAreEvaluatedOnlyForTheirOwnScripts() {
    for (int i = 0; i < 8; i++) {
      sections.put(new GroupName("g" + i), section("/srv/g" + i, Profile.NORMAL));
    }
    reconfigure();
    assertThat(sections.keySet()).allMatch(group -> masters(group).size() == 1);
    launched.clear();
    long before = inspect(a).evaluations();
    far.pass(Duration.ofSeconds(10));
    assertThat(launched).isNotEmpty();
    // A script begins and ends, and now and then its service's sessions are surveyed.
    assertThat(inspect(a).evaluations() - before).isLessThanOrEqualTo(3L * launched.size());
  }

  private static GroupConfig section(String folder, Profile profile, Leftover... leftovers) {
    return new GroupConfig(
        GroupSpec.Type.SCRIPT,
        folder,
        profile.lease(),
        false,
        profile.statusInterval(),
        List.of(),
        List.of(new NodeName("a")),
        null,
        List.of(leftovers),
        null,
        List.of());
  }

  private static GroupConfig unpreferred(String folder, GroupName... apartFrom) {
    Profile profile = Profile.FAST;
    return new GroupConfig(
        GroupSpec.Type.SCRIPT,
        folder,
        profile.lease(),
        false,
        profile.statusInterval(),
        List.of(new NodeName("a"), new NodeName("b")),
        List.of(),
        null,
        List.of(),
        null,
        List.of(apartFrom));
  }

  private void reconfigure() {
    far.nodes.forEach(node -> node.tell(new Event.Reload("SIGUSR1")));
    far.pass(SOON);
  }

  private String answer(Request request) {
    return Distance.line(far.ask(request, far.addresses()));
  }

  private void order(Request request) {
    far.ask(request, far.addresses());
    far.pass(Duration.ofSeconds(2));
  }

  private List<String> masters(GroupName group) {
    return far.nodes.stream()
        .filter(node -> node.scripts().isMaster(group))
        .map(SimNode::name)
        .toList();
  }

  private GroupState state(GroupName group) {
    return inspect(far.nodes.getLast()).agreed().group(group);
  }

  private static Inspection inspect(SimNode node) {
    return requireNonNull(node.inspect());
  }

  private List<Scripts.Launch> launches(GroupName group, String action) {
    return launched.stream()
        .filter(l ->
            group.text().equals(l.environment().get("KOI_GROUP")) && l.label().endsWith(action))
        .toList();
  }

  /** The scripts of a group that ran on node a, without status. */
  private List<String> changes(GroupName group) {
    return launches(group, "").stream()
        .map(launch -> launch.command().getFirst())
        .filter(path -> !path.endsWith("status"))
        .toList();
  }

  private Settings configured(Settings s) {
    running.put(s.name().text(), s);
    return s.with(fresh(s));
  }

  private Reread.Fresh fresh(Settings s) {
    Configuration c = s.configuration();
    GroupsConfig groups = new GroupsConfig(sections, GroupsConfig.NONE.packageFolder());
    Configuration edited =
        new Configuration(c.node(), c.cluster(), c.service(), c.time(), null, groups);
    return new Reread.Fresh(edited, Stated.NOTHING, s.name(), s.keys(), List.of());
  }

  private Ports ports(SimNode node, Ports ports) {
    Ports editable = Exchanged.files(ports, new EditedFiles(node));
    return Exchanged.scripts(editable, new Recorded(node, ports.scripts()));
  }

  private final class Recorded extends ForwardingScripts {

    private final SimNode node;

    Recorded(SimNode node, Scripts real) {
      super(real);
      this.node = node;
    }

    @Override
    public void launch(Launch launch) {
      if (node == a) {
        launched.add(launch);
      }
      if (SimLeftover.isRemovedBy(launch.command())) {
        // No promote adds an address in this world, so its removal succeeds at once.
        Ending.Report gone = new Ending.Report(new Ending.Exited(0), List.of());
        far.timeline.after(1_000, () -> node.tell(new Event.Ended(launch.id(), gone)));
      } else if (node == a && slow.test(launch)) {
        far.timeline.after(Duration.ofSeconds(4).toNanos(), () -> super.launch(launch));
      } else {
        super.launch(launch);
      }
    }
  }

  private final class EditedFiles implements ConfigFiles {

    private final SimNode node;

    EditedFiles(SimNode node) {
      this.node = node;
    }

    @Override
    public void read(long ticket) {
      Reread.Fresh fresh = fresh(requireNonNull(running.get(node.name())));
      far.timeline.after(1_000, () -> node.tell(new Event.Reread(ticket, fresh)));
    }

    @Override
    public List<Changed> changes(Reread.Fresh fresh) {
      return List.of(new Changed("group", OnReload.IN_PLACE));
    }

    @Override
    public void taken(Reread.Fresh fresh) {
      // There is no log to move.
    }

    @Override
    public void savePeers(PeersFile peers, Job<Optional<String>> job) {
      throw new AssertionError("no node joins here");
    }
  }
}
