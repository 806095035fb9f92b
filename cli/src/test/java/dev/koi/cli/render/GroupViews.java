package dev.koi.cli.render;

import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceState;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.PackagesView;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.UpgradeView;
import dev.koi.wire.api.Verdict;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Views of clusters with several groups. */
public final class GroupViews {

  private GroupViews() {}

  static StatusView.Group group(
      String name, @Nullable String master, StatusView.@Nullable Maintenance maintenance) {
    Phase phase = master == null ? Phase.VACANT : Phase.PROMOTED;
    return new StatusView.Group(
        name,
        master,
        7L,
        phase,
        null,
        false,
        Views.NOW.minusSeconds(61),
        List.of(),
        maintenance,
        1,
        2,
        null,
        master);
  }

  /** Groups g0, g1 ... on nodes a, b and c. The first ones have no master; c is drained. */
  static StatusView cluster(int count, int vacant) {
    List<StatusView.Group> groups = new ArrayList<>();
    List<StatusView.Problem> problems = new ArrayList<>();
    var twoHours = new StatusView.Maintenance(Views.NOW.plusSeconds(7200));
    for (int i = 0; i < count; i++) {
      groups.add(
          group(
              "g" + i,
              i < vacant ? null : i % 2 == 0 ? "a" : "b",
              i == count - 1 ? twoHours : null));
      if (i < vacant) {
        problems.add(ProblemsText.of("g" + i + " has no master"));
      }
    }
    List<StatusView.Node> nodes = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      List<StatusView.Service> services = new ArrayList<>();
      for (StatusView.Group group : groups) {
        boolean failed = group.master() == null && name.equals("a");
        ServiceState well =
            name.equals(group.master()) ? ServiceState.PROMOTED : ServiceState.STARTED;
        services.add(
            new StatusView.Service(
                group.name(),
                "app",
                failed ? ServiceState.FAILED : well,
                null,
                failed,
                failed ? "start: exit code 1" : null,
                null));
      }
      boolean drained = name.equals("c");
      nodes.add(
          new StatusView.Node(
              name,
              "id-" + name,
              true,
              true,
              drained ? NodeState.SLAVE : NodeState.MASTER,
              null,
              20L,
              60L,
              "0.1.0",
              services,
              List.of(),
              List.of(),
              drained,
              null,
              null,
              false));
    }
    Verdict verdict = vacant == 0 ? Verdict.OK : Verdict.NO_MASTER;
    return new StatusView(
        1,
        13,
        "a",
        verdict,
        "a",
        4,
        new StatusView.Electors(3, 3),
        false,
        problems,
        groups,
        nodes,
        2,
        null,
        null);
  }

  /** A group with a master and a failed standby, and a removed package. */
  public static GroupsView groups() {
    var db =
        new GroupsView.Settings(
            "script",
            "file",
            "graceful",
            800,
            2046,
            List.of("a", "b"),
            List.of("a"),
            300_000L,
            List.of("10.0.0.9/24"),
            false,
            null);
    var web =
        new GroupsView.Settings(
            "package",
            "command",
            "graceful",
            30_000,
            62_000,
            List.of(),
            List.of(),
            null,
            List.of(),
            true,
            null);
    var promoted =
        new StatusView.Service("db", "pg", ServiceState.PROMOTED, "status", false, null, null);
    var failed =
        new StatusView.Service(
            "db", "pg", ServiceState.FAILED, null, true, "start: exit code 1", null);
    List<GroupsView.Runner> nodes =
        List.of(
            new GroupsView.Runner("a", NodeState.MASTER, true, "holds it", 0, List.of(promoted)),
            new GroupsView.Runner("b", NodeState.FAILED, false, "pg failed", 1, List.of(failed)));
    var problem =
        StatusView.Problem.of(ProblemKind.UNCLASSIFIED_PROBLEM, "pg failed", "b", "koi recover b")
            .withSince(Views.NOW.minusSeconds(5));
    return new GroupsView(
        1,
        "a",
        2,
        List.of(
            new GroupsView.Entry(group("db", "a", null), db, nodes, List.of(problem)),
            new GroupsView.Entry(group("web", null, null), web, List.of(), List.of())));
  }

  /** A package whose script differs on one node. */
  public static PackagesView packages() {
    List<PackagesView.Node> nodes =
        List.of(
            new PackagesView.Node("a", "owner", "0123456789abcdef"),
            new PackagesView.Node("b", "standby", "fedcba9876543210"),
            new PackagesView.Node("c", "unreachable", null));
    List<String> problems = List.of("The control script of web differs on b.");
    return new PackagesView(
        1, List.of(new PackagesView.Entry("web", "a", "running", 3L, 30_000, nodes, problems)));
  }

  /** A cluster at this level whose node b supports that one. */
  public static UpgradeView upgrade(int level, int ofB) {
    List<UpgradeView.Node> nodes =
        List.of(
            new UpgradeView.Node("a", "voter", "0.2.0", 2, true),
            new UpgradeView.Node("b", "voter", "0.1.0", ofB, true));
    return new UpgradeView(
        1, level, 2, nodes, ofB < 2 ? List.of("b supports only level 1.") : List.of());
  }
}
