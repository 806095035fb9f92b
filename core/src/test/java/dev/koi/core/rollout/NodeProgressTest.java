package dev.koi.core.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.message.NodeState;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeProgressTest {

  private static final NodeProgress DONE = NodeProgress.of(NodePlan.of(1, List.of())).asOfReport(5);

  private static Message.Report empty(long sequence) {
    return new Message.Report(sequence, List.of(), Safeguards.NONE);
  }

  private static Message.Report withGroup() {
    GroupReport group =
        new GroupReport(
            GroupName.DEFAULT,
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
            List.of(),
            List.of(),
            GroupDigests.NONE);
    return new Message.Report(1, List.of(group), Safeguards.NONE);
  }

  @Test
  void aNodeWithoutGroupsMayLackServicesUntilItsPlanAndItsReportSayOtherwise() {
    assertThat(NodeProgress.UNKNOWN.mayLackServices(null)).isTrue();
    assertThat(NodeProgress.UNKNOWN.mayLackServices(empty(1))).isTrue();
    assertThat(DONE.mayLackServices(empty(4))).isTrue();
    assertThat(DONE.mayLackServices(empty(5))).isFalse();
  }

  @Test
  void aNewLeaderTakesANodeWithGroupsAsCompleteUntilItHasAPlan() {
    GroupChange change = new GroupChange(new GroupName("pool"), List.of());

    assertThat(NodeProgress.UNKNOWN.mayLackServices(withGroup())).isFalse();
    assertThat(NodeProgress.of(NodePlan.of(1, List.of(change))).mayLackServices(withGroup()))
        .isTrue();
  }
}
