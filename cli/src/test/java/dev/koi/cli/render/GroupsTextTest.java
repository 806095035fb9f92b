package dev.koi.cli.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.NodeState;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.PackagesView;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupsTextTest {

  private static final Look PLAIN = Look.plain(Views.NOW);
  private static final Look WIDE = new Look(Views.NOW, 80, false, true);

  @Test
  void groupsAreListedAndShown() throws IOException {
    GroupsView view = GroupViews.groups();
    Golden.check(
        "groups.txt",
        String.join(
            "\n",
            GroupsText.list(view, PLAIN),
            GroupsText.list(view, WIDE),
            GroupsText.show(view, PLAIN)));
  }

  @Test
  void ofManyNodesOnlyElectorsAndThoseThatNeedAttentionAreListed() {
    StatusView few = GroupViews.cluster(20, 0);
    List<StatusView.Node> nodes = new ArrayList<>(few.nodes());
    for (int i = 0; i < 100; i++) {
      NodeState state = i == 70 ? NodeState.DISCONNECTED : NodeState.SLAVE;
      nodes.add(
          new StatusView.Node(
              "runner" + i,
              "id" + i,
              false,
              true,
              state,
              null,
              20L,
              60L,
              "0.1.0",
              List.of(),
              List.of(),
              List.of(),
              false,
              null,
              null,
              false));
    }
    StatusView many =
        new StatusView(
            1,
            13,
            "a",
            few.verdict(),
            "a",
            4,
            few.electors(),
            false,
            List.of(),
            few.groups(),
            nodes,
            2,
            null,
            null);

    assertThat(StatusText.render(many, PLAIN))
        .contains("103 nodes: 1 Disconnected, 2 Master, 100 Standby", "runner70", "(drained)")
        .doesNotContain("runner69");
    assertThat(StatusText.render(many, WIDE)).contains("runner69");
  }

  @Test
  void packagesAreListedAndCompared() throws IOException {
    PackagesView view = GroupViews.packages();
    Golden.check(
        "packages.txt",
        PackagesText.status(view, false, PLAIN) + "\n" + PackagesText.check(view, PLAIN));
  }

  @Test
  void upgradeStatusNamesTheNextStep() {
    assertThat(UpgradeText.render(GroupViews.upgrade(1, 1), PLAIN))
        .contains("not ready for level 2", "b supports only level 1.")
        .doesNotContain("finalize");
    assertThat(UpgradeText.render(GroupViews.upgrade(1, 2), PLAIN))
        .contains("Run 'koi upgrade finalize'");
    assertThat(UpgradeText.render(GroupViews.upgrade(2, 2), PLAIN))
        .startsWith("Feature level 2: the highest")
        .doesNotContain("PROBLEMS");
  }

  @Test
  void statusOfFewGroupsListsThemAll() throws IOException {
    Golden.check("few-groups.txt", StatusText.render(GroupViews.cluster(3, 0), PLAIN));
  }

  @Test
  void statusAndTreeOfManyGroupsShowWhatNeedsAttention() throws IOException {
    StatusView view = GroupViews.cluster(200, 2);
    Golden.check(
        "many-groups.txt", StatusText.render(view, PLAIN) + "\n" + TreeText.render(view, PLAIN));
    assertThat(StatusText.render(view, WIDE)).contains("\ng100 ", "g100/app");
    assertThat(TreeText.render(view, WIDE)).hasLineCount(1 + 3 + 600);
  }

  @Test
  void statusAndProgressStayShortWhenEverythingFails() {
    StatusView view = GroupViews.cluster(200, 200);
    String text = StatusText.render(view, PLAIN);
    assertThat(text).contains("200 groups: 200 Vacant", "and 188 more (-o wide shows all)");
    assertThat(text.lines()).hasSizeLessThan(60);
    assertThat(ProgressText.lines(view, null, Duration.ZERO))
        .hasSize(6)
        .last()
        .asString()
        .startsWith("and 395 more");
  }

  @Test
  void watchingAndOneNodeKeepDrainMaintenanceAndLevel() {
    StatusView view = GroupViews.cluster(3, 0);
    for (StatusView derived :
        Arrays.asList(Calm.of(Response.status(view)).status(), Part.of(view, "c"))) {
      assertThat(derived.level()).isEqualTo(2);
      assertThat(StatusText.render(derived, PLAIN)).contains("(drained)", "(maintenance for 2 h)");
    }
  }
}
