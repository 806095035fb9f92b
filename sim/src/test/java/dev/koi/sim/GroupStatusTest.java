package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.port.Event;
import dev.koi.wire.api.AnswerPages;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What status and {@code koi group} say about several groups, on whole daemons. */
@Tag("long")
class GroupStatusTest {

  @Test
  void theAgeOfAMasterDoesNotBeginAgainWithANewLeader() {
    GroupCluster cluster = new GroupCluster(section("web", "runners c"));
    cluster.settle();
    var since = requireNonNull(cluster.group("web").since());
    cluster.world.pass(Duration.ofSeconds(20));
    cluster.order(Request.about(Command.MEMBER_TRANSFER, "b"));
    cluster.node("a").killDaemon();
    cluster.node("a").startDaemon();
    cluster.settle();
    cluster.order(Request.about(Command.MEMBER_TRANSFER, "a"));
    cluster.settle();
    // The wall clock of a simulated daemon begins at the same date with each start.
    assertThat(cluster.group("web").since()).isBefore(since.minusSeconds(15));
  }

  @Test
  void servicesAreKnownByNameAlsoWhereTheyDoNotRun() {
    GroupCluster cluster = new GroupCluster(section("web", "runners c"));
    cluster.settle();
    assertThat(cluster.group("web").knownServices())
        .extracting(StatusView.GroupService::name)
        .containsExactly("s");
    assertThat(cluster.ask(Request.about(Command.STOP, "s")).message())
        .contains("s is a service of the groups default, web");
  }

  @Test
  void aNodeIsMasterIfItIsOfAnyGroupAndIsNoCandidateOfAGroupThatItLacks() {
    GroupCluster cluster = new GroupCluster(section("web", "runners \"b, c\"", "prefer c"));
    cluster.move("default", "a");
    cluster.move("web", "c");
    cluster.settle();

    StatusView status = cluster.status();
    assertThat(status.verdict()).isEqualTo(Verdict.OK);
    assertThat(status.level()).isEqualTo(7);
    assertThat(status.problems()).noneMatch(problem -> problem.text().contains("web"));
    assertThat(status.nodes())
        .extracting(StatusView.Node::state)
        .containsExactly(NodeState.MASTER, NodeState.SLAVE, NodeState.MASTER);
    assertThat(cluster.group("web").candidates())
        .extracting(StatusView.Candidate::node)
        .containsExactly("b", "c");

    GroupsView.Entry web =
        requireNonNull(cluster.ask(Request.ofGroup(Command.GROUP_SHOW, "web", null)).groups())
            .groups()
            .getFirst();
    assertThat(web.status().master()).isEqualTo("c");
    assertThat(web.status().standbys()).isEqualTo(1);
    assertThat(web.settings().runners()).containsExactly("b", "c");
    assertThat(web.nodes())
        .extracting(GroupsView.Runner::state)
        .containsExactly(NodeState.SLAVE, NodeState.MASTER);
    assertThat(requireNonNull(cluster.ask(Request.of(Command.GROUP_LIST)).groups()).groups())
        .extracting(entry -> entry.status().name())
        .containsExactly("default", "web");
  }

  @Test
  void maintenanceOfOneGroupOrNodeDoesNotHideThatAnotherHasNoMaster() {
    GroupCluster cluster = new GroupCluster(section("web") + section("db", "runners \"x, y\""));
    cluster.order(Request.maintenance(true, "web", null, Duration.ZERO));
    cluster.order(Request.maintenance(true, null, "c", Duration.ZERO));

    assertThat(cluster.status().verdict()).isEqualTo(Verdict.NO_MASTER);
    assertThat(cluster.problems())
        .contains("db has no master: none of its runners (x, y) is heard and has the group")
        .anyMatch(line -> line.startsWith("web is in maintenance"))
        .anyMatch(line -> line.startsWith("c: In maintenance"));

    StatusView web =
        requireNonNull(cluster.ask(Request.ofGroup(Command.STATUS, "web", null)).status());
    assertThat(web.verdict()).isEqualTo(Verdict.MAINTENANCE);
    assertThat(web.groups()).extracting(StatusView.Group::name).containsExactly("web");
  }

  @Test
  void aNodeWhoseSettingsDifferOrThatLacksItsGroupIsNamed() {
    String agreed = section("web", "prefer a") + section("db", "runners \"a, b, c\"");
    List<String> fileOfC = new ArrayList<>(List.of(agreed));
    GroupCluster cluster =
        new GroupCluster(
            3,
            true,
            node -> node.equals("c") ? fileOfC.getLast() : agreed,
            UnaryOperator.identity());
    assertThat(cluster.problems()).noneMatch(line -> line.contains("differ"));

    fileOfC.add(section("web", "prefer c"));
    cluster.restart("c");

    assertThat(cluster.problems())
        .filteredOn(line -> line.contains("web") || line.contains("db"))
        .containsExactlyInAnyOrder(
            "c: Its settings of web differ from the cluster's, which are in force",
            "c: Listed as a runner of db, which its koi.conf does not have");
  }

  @Test
  void aMasterThatKeepsEarlierTimesIsNamedUntilItsGroupMoves() {
    var services = List.of(Distance.service("s", null, Distance.ALL));
    var groups = new Shape.Groups(withProfile("fast"), false);
    GroupCluster cluster =
        new GroupCluster(new Site(3, 3, services, true, true, true, false, 0, groups), _ -> {});
    cluster.move("g1", "a");
    long before = failoverMillis(cluster);

    for (String node : List.of("a", "b", "c")) {
      cluster.node(node).installation().write(withProfile("normal"));
      cluster.await(cluster.send(node, Request.of(Command.RECONFIGURE)));
    }
    cluster.settle();

    assertThat(cluster.status().problems())
        .filteredOn(problem -> problem.text().startsWith("The master of g1 keeps"))
        .singleElement()
        .satisfies(problem -> assertThat(problem.commands()).contains("koi move g1 NODE"));
    assertThat(failoverMillis(cluster)).isEqualTo(before);

    cluster.move("g1", "b");
    assertThat(cluster.problems()).noneMatch(line -> line.contains("of g1 keeps"));
    assertThat(failoverMillis(cluster)).isGreaterThan(before);
  }

  private static GroupLayout withProfile(String profile) {
    var section = new GroupLayout.Section(profile, false, List.of(), List.of(), 0);
    return new GroupLayout(new TreeMap<>(Map.of(new GroupName("g1"), section)), GroupName.DEFAULT);
  }

  private static long failoverMillis(GroupCluster cluster) {
    Response shown = cluster.ask(Request.ofGroup(Command.GROUP_SHOW, "g1", null));
    return requireNonNull(shown.groups()).groups().getFirst().settings().failoverAfterMillis();
  }

  @Test
  void aNodeWhoseScriptsDifferFromTheMajorityIsNamed() {
    GroupCluster cluster = new GroupCluster(section("web"));
    GroupName web = new GroupName("web");
    SimNode b = cluster.node("b");
    ServiceSpec s = b.scripts().specs(web, "/etc/koi/groups/web").getFirst();
    Map<Action, Script> scripts = new EnumMap<>(s.scripts());
    scripts.computeIfPresent(
        Action.STOP, (_, old) -> new Script(old.path(), old.device(), old.inode(), "edited"));
    var edited = new ServiceSpec(s.name(), s.priority(), s.single(), s.folder(), scripts, false);

    b.tell(new Event.Found(web, List.of(edited), List.of(), List.of()));
    cluster.settle();

    assertThat(cluster.problems())
        .filteredOn(line -> line.contains("differs"))
        .singleElement()
        .asString()
        .startsWith("b: web: s/stop on b differs from ");
  }

  @Test
  void aNodeThatLacksAServiceIsNamedForThatGroupOnly() {
    GroupCluster cluster = new GroupCluster(section("web", "prefer a"));
    cluster.move("web", "a");

    cluster.node("b").tell(new Event.Found(new GroupName("web"), List.of(), List.of(), List.of()));
    cluster.settle();

    assertThat(cluster.problems())
        .filteredOn(line -> line.contains("it lacks"))
        .singleElement()
        .asString()
        .startsWith("b: it lacks s, which others have in web");
  }

  @Test
  void aSummaryOfManyGroupsOmitsCandidatesAndIdleServices() {
    GroupCluster cluster =
        new GroupCluster(
            IntStream.range(0, 9).mapToObj(i -> section("g" + i)).collect(Collectors.joining()));

    StatusView summary =
        requireNonNull(cluster.ask(Request.of(Command.STATUS).summarized()).status());

    assertThat(summary.verdict()).isEqualTo(Verdict.OK);
    assertThat(summary.groups())
        .hasSize(10)
        .allMatch(group ->
            group.phase() == Phase.PROMOTED && group.standbys() == 2 && group.since() != null)
        .allMatch(group -> group.candidates().isEmpty());
    assertThat(summary.nodes()).allMatch(node -> node.services().isEmpty());
    assertThat(cluster.status().nodes()).allMatch(node -> node.services().size() == 10);
  }

  @Test
  void anAnswerLargerThanAMessageIsJoinedByTheForwardingNodeAndByARemoteCaller() {
    GroupCluster cluster = new GroupCluster(4, true, _ -> "", UnaryOperator.identity());
    Random random = new Random(1);
    List<String> reasons = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      // Random ideographs: zlib cannot shrink them below a message.
      String reason =
          random
              .ints(460, 0x4E00, 0x9FA0)
              .mapToObj(Character::toString)
              .collect(Collectors.joining());
      reasons.add(reason);
      cluster.order(
          new Request(
              1, Command.ELECT, null, null, reason, false, false, 0, null, null, null, null));
    }
    cluster.settle();
    var all = new EventsRequest(EventsRequest.MOST, 0, null);
    Request events =
        new Request(1, Command.EVENTS, null, null, null, false, false, 0, null, null, all, null);

    Response firstPage = fromAfar(cluster, events);
    assertThat(firstPage.page()).isNotNull();
    assertThat(firstPage.refusal()).as("to a caller that joins no pages").isEqualTo(Refusal.FAILED);

    Response forwarded = cluster.await(cluster.send("d", events));
    Response remote = AnswerPages.fetch(events, request -> fromAfar(cluster, request));
    for (Response answer : List.of(forwarded, remote)) {
      assertThat(
              requireNonNull(answer.events(), answer.message()).events().stream()
                  .map(EventView::why)
                  .collect(Collectors.joining()))
          .contains(reasons);
    }

    cluster.world.pass(Duration.ofSeconds(11));
    String next = requireNonNull(requireNonNull(firstPage.page()).next());
    assertThat(fromAfar(cluster, events.atPage(next)).message()).contains("no longer kept");
  }

  private static Response fromAfar(GroupCluster cluster, Request request) {
    return GroupCluster.read(
        Distance.line(cluster.world.ask(request, List.of(cluster.world.address(3)))));
  }
}
