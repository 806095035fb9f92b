package dev.koi.core.declare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupSpec.Origin;
import dev.koi.core.lease.Profile;
import dev.koi.core.message.Declarations;
import dev.koi.core.message.Declarations.Definition;
import dev.koi.core.message.Declarations.Purpose;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeclarationPlannerTest {

  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName WITNESS = new NodeName("w");
  private static final GroupName WEB = new GroupName("web");
  private static final GroupSpec PLAIN = GroupSpec.of(Profile.NORMAL.lease());
  private static final GroupSpec PACKAGE = spec(GroupSpec.Type.PACKAGE, Origin.FILE, List.of());
  private static final GroupSpec INITED = spec(GroupSpec.Type.PACKAGE, Origin.COMMAND, List.of());

  private Agreed agreed = Agreed.EMPTY.replay(new Change.LevelRaised(FeatureLevel.GROUPS));
  private final Map<NodeName, KnownNodes.Node> nodes = new LinkedHashMap<>();
  private boolean store = true;

  DeclarationPlannerTest() {
    nodes.put(A, new KnownNodes.Node(true, true, Set.of()));
    nodes.put(B, new KnownNodes.Node(true, true, Set.of()));
    nodes.put(WITNESS, new KnownNodes.Node(false, true, Set.of()));
  }

  @Test
  void levelOneRefuses() {
    agreed = Agreed.EMPTY;
    assertRefused(send(Purpose.PACKAGE_INIT, Map.of("web", INITED)), "koi upgrade finalize");
  }

  @Test
  void aPreferredZoneIsNotStoredBelowItsFeatureLevel() {
    GroupSpec zoned = PLAIN.preferring(new ZoneName("east"));
    assertRefused(send(Purpose.RECONFIGURE, Map.of("web", zoned)), "feature level 5");
    send(Purpose.AUTOMATIC, Map.of("web", zoned));
    assertThat(agreed.spec().group(WEB)).isEqualTo(PLAIN);
  }

  @Test
  void aPreferredZoneNeedsANode() {
    agreed = agreed.replay(new Change.LevelRaised(FeatureLevel.ZONES));
    GroupSpec zoned = PLAIN.preferring(new ZoneName("east"));
    assertRefused(send(Purpose.RECONFIGURE, Map.of("web", zoned)), "unknown zone east");
    nodes.put(B, new KnownNodes.Node(true, true, Set.of(), new ZoneName("east")));
    send(Purpose.RECONFIGURE, Map.of("web", zoned));
    assertThat(agreed.spec().group(WEB)).isEqualTo(zoned);
  }

  @Test
  void automaticallyOnlyNewGroupsAreAdded() {
    send(Purpose.AUTOMATIC, Map.of("web", PLAIN, "old", PLAIN));
    send(Purpose.RECONFIGURE, Map.of("web", PLAIN), "old");
    DeclarationPlan plan = send(Purpose.AUTOMATIC, Map.of("web", on(A), "old", PLAIN, "db", PLAIN));
    assertThat(plan.notes()).containsExactly("group db: added");
    assertThat(agreed.spec().group(WEB)).isEqualTo(PLAIN);
  }

  @Test
  void aReloadSaysWhatItAddsChangesAndRemoves() {
    send(Purpose.AUTOMATIC, Map.of("web", PLAIN, "old", PLAIN, "same", PLAIN));
    DeclarationPlan plan =
        send(Purpose.RECONFIGURE, Map.of("web", on(B), "db", PLAIN, "same", PLAIN), "old");
    assertThat(plan.notes())
        .containsExactly("group db: added", "group old: removed", "group web: changed runners");
    assertThat(plan.changes()).hasSize(3);
  }

  @Test
  void aGroupThatThisFileLacksStaysWhileANodeMayHaveIt() {
    send(Purpose.AUTOMATIC, Map.of("web", PLAIN));
    send(Purpose.PACKAGE_INIT, Map.of("pkg", INITED));
    nodes.put(B, new KnownNodes.Node(true, true, Set.of(WEB)));
    assertThat(send(Purpose.RECONFIGURE, Map.of(), "pkg").changes()).isEmpty();
    nodes.put(B, KnownNodes.Node.UNHEARD);
    assertThat(send(Purpose.RECONFIGURE, Map.of()).changes()).isEmpty();
    nodes.put(B, new KnownNodes.Node(true, true, Set.of()));
    assertThat(send(Purpose.RECONFIGURE, Map.of()).notes()).containsExactly("group web: removed");
  }

  @Test
  void aResourceOfDefaultThatNoFileHasIsFreedAsAdvised() {
    GroupSpec address = spec(GroupSpec.Type.SCRIPT, Origin.FILE, List.of(), "10.0.0.9");
    send(Purpose.AUTOMATIC, Map.of("default", address));
    nodes.put(B, new KnownNodes.Node(true, true, Set.of(GroupName.DEFAULT)));
    assertThat(send(Purpose.RECONFIGURE, Map.of("db", address)).errors().getFirst())
        .contains("add a section `group default`");
    assertThat(send(Purpose.RECONFIGURE, Map.of("db", address, "default", PLAIN)).errors())
        .isEmpty();
  }

  @Test
  void aResourceBelongsToOneGroupButMayMoveInOneReload() {
    GroupSpec address = spec(GroupSpec.Type.SCRIPT, Origin.FILE, List.of(), "10.0.0.9");
    send(Purpose.AUTOMATIC, Map.of("web", address));
    nodes.put(B, new KnownNodes.Node(true, true, Set.of(WEB)));
    assertRefused(
        send(Purpose.RECONFIGURE, Map.of("db", address, "fine", PLAIN)),
        "Group db cannot have 10.0.0.9, which belongs to group web.");
    DeclarationPlan partly = send(Purpose.AUTOMATIC, Map.of("db", address, "fine", PLAIN));
    assertThat(partly.errors()).hasSize(1);
    assertThat(partly.notes()).containsExactly("group fine: added");
    assertThat(send(Purpose.RECONFIGURE, Map.of("db", address, "web", PLAIN)).errors()).isEmpty();
  }

  @Test
  void aReloadChecksTheNodes() {
    GroupSpec typo = on(new NodeName("x"));
    assertRefused(send(Purpose.RECONFIGURE, Map.of("web", typo)), "unknown node x");
    assertRefused(send(Purpose.RECONFIGURE, Map.of("web", on(WITNESS))), "no eligible runner");
    assertThat(send(Purpose.AUTOMATIC, Map.of("web", typo)).errors()).isEmpty();
  }

  @Test
  void theLimitsHold() {
    assertRefused(send(Purpose.RECONFIGURE, many(256)), "a node runs at most 255 groups");
    store = false;
    assertRefused(send(Purpose.RECONFIGURE, many(17)), "at most 16 groups");
    assertThat(send(Purpose.RECONFIGURE, many(16)).changes()).hasSize(16);
    store = true;
    assertThat(send(Purpose.RECONFIGURE, many(255)).errors()).isEmpty();
  }

  @Test
  void aNodeWithoutTheScriptKeepsWhatTheScriptSaid() {
    var definition = new Definition(PACKAGE, true, true);
    var request =
        new Declarations(
            Purpose.RECONFIGURE, new TreeMap<>(Map.of(WEB, definition)), new TreeSet<>());
    assertThat(apply(request).changes()).isEmpty();
    send(Purpose.AUTOMATIC, Map.of("web", PACKAGE.with(Profile.RELAXED.lease(), List.of(B))));
    assertThat(apply(request).changes()).isEmpty();
  }

  @Test
  void initTakesNoOtherGroupsName() {
    send(Purpose.AUTOMATIC, Map.of("web", PLAIN, "nfs", PACKAGE));
    assertRefused(send(Purpose.PACKAGE_INIT, Map.of("web", INITED)), "web is a group of services");
    assertRefused(
        send(Purpose.PACKAGE_INIT, Map.of("default", INITED)), "default is a group of services");
    assertThat(send(Purpose.PACKAGE_INIT, Map.of("nfs", INITED)).changes()).isEmpty();
    send(Purpose.PACKAGE_INIT, Map.of("vm", INITED));
    assertRefused(send(Purpose.RECONFIGURE, Map.of("vm", PLAIN)), "koi package remove vm");
  }

  private static void assertRefused(DeclarationPlan plan, String text) {
    assertThat(plan.errors()).singleElement().asString().contains(text);
    assertThat(plan.changes()).isEmpty();
  }

  private DeclarationPlan send(Purpose purpose, Map<String, GroupSpec> groups, String... dropped) {
    TreeMap<GroupName, Definition> definitions = new TreeMap<>();
    groups.forEach((name, spec) -> definitions.put(new GroupName(name), new Definition(spec)));
    return apply(
        new Declarations(
            purpose, definitions, new TreeSet<>(Stream.of(dropped).map(GroupName::new).toList())));
  }

  private DeclarationPlan apply(Declarations request) {
    DeclarationPlan plan =
        DeclarationPlanner.plan(agreed, new KnownNodes(nodes), A, request, store);
    agreed = agreed.replay(plan.changes());
    return plan;
  }

  private static Map<String, GroupSpec> many(int count) {
    Map<String, GroupSpec> groups = new HashMap<>();
    for (int i = 0; i < count; i++) {
      groups.put("g" + i, PLAIN);
    }
    return groups;
  }

  private static GroupSpec on(NodeName runner) {
    return spec(GroupSpec.Type.SCRIPT, Origin.FILE, List.of(runner));
  }

  private static GroupSpec spec(
      GroupSpec.Type type, Origin origin, List<NodeName> runners, String... resources) {
    return new GroupSpec(
        type,
        origin,
        Profile.NORMAL.lease(),
        runners,
        List.of(),
        null,
        new TreeSet<>(List.of(resources)),
        false);
  }
}
