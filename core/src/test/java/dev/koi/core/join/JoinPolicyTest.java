package dev.koi.core.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.join.JoinPolicy.Applicant;
import dev.koi.core.join.JoinPolicy.Verdict;
import dev.koi.core.name.NodeName;
import dev.koi.core.store.Store;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class JoinPolicyTest {

  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final NodeName SILENT = new NodeName("silent");
  private static final JoinedNode NODE = new JoinedNode(B, true, "10.0.0.2:42012");

  private final Store store = new Store();
  private final JoinRecords records = new JoinRecords(store);

  private Verdict decide(JoinedNode node, String token, String attempt, boolean replace, long now) {
    JoinPolicy.Cluster cluster =
        new JoinPolicy.Cluster(records, Set.of(A, SILENT), Set.of(A), Set.of("10.0.0.1:42012"));
    return JoinPolicy.decide(new Applicant(node, token, attempt, 100, replace), cluster, now);
  }

  private void admit() {
    store.apply(new Store.Request(new UUID(1, 1), 1, JoinRecords.admit(NODE, "t1", "first")), 1);
  }

  @Test
  void aTokenIsValidUntilItExpires() {
    assertThat(decide(NODE, "t1", "first", false, 99)).isEqualTo(new Verdict.Admit());
    assertThat(decide(NODE, "t1", "first", false, 100)).isEqualTo(new Verdict.Expired());
  }

  @Test
  void aSpentTokenServesOnlyTheJoinerThatSpentIt() {
    admit();
    assertThat(records.nodes()).containsExactly(NODE);
    assertThat(records.pending()).containsExactly(B);
    assertThat(decide(NODE, "t1", "first", false, 0)).isEqualTo(new Verdict.Repeat());
    assertThat(decide(NODE, "t1", "other", true, 0)).isEqualTo(new Verdict.Used(B));
    JoinedNode renamed = new JoinedNode(new NodeName("c"), true, NODE.address());
    assertThat(decide(renamed, "t1", "first", false, 0)).isEqualTo(new Verdict.Used(B));
  }

  @Test
  void nothingTakesTheNameOrTheAddressOfARunningNode() {
    assertThat(decide(new JoinedNode(A, true, "10.0.0.9:1"), "t", "x", true, 0))
        .isEqualTo(new Verdict.NameRunning());
    assertThat(decide(new JoinedNode(B, true, "10.0.0.1:42012"), "t", "x", true, 0))
        .isEqualTo(new Verdict.AddressTaken());
  }

  @Test
  void aReplacementUnderAnUnknownNameIsToldTheSilentMembers() {
    assertThat(meant(B, true)).containsExactly(SILENT);
    assertThat(meant(B, false)).isEmpty();
    assertThat(meant(SILENT, true)).isEmpty();
    admit();
    assertThat(meant(B, true)).isEmpty();
  }

  private List<NodeName> meant(NodeName name, boolean replace) {
    return JoinPolicy.meantToReplace(
        new Applicant(new JoinedNode(name, true, "10.0.0.9:42012"), "t", "x", 100, replace),
        new JoinPolicy.Cluster(records, Set.of(A, SILENT), Set.of(A), Set.of()));
  }

  @Test
  void aKnownNameNeedsReplaceUnlessTheAddressIsTheSame() {
    admit();
    assertThat(decide(NODE, "t2", "x", false, 0)).isEqualTo(new Verdict.Admit());
    for (NodeName name : List.of(B, SILENT)) {
      JoinedNode elsewhere = new JoinedNode(name, true, "10.0.0.9:42012");
      assertThat(decide(elsewhere, "t2", "x", false, 0)).isEqualTo(new Verdict.NameKnown());
      assertThat(decide(elsewhere, "t2", "x", true, 0)).isEqualTo(new Verdict.Admit());
    }
  }
}
