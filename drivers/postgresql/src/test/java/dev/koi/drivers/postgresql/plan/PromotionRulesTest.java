package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PromotionRulesTest {

  @ParameterizedTest
  @CsvSource({
    "a, no recovery target specified, true, HARMLESS",
    "a, no recovery target specified, false, UNPROTECTED",
    "b, no recovery target specified, true, DIVERGED",
    "b, no recovery target specified, false, INDEPENDENT",
    "b, at restore point good, false, HARMLESS"
  })
  void aPrimaryThatKoiDidNotMake(
      String node, String reason, boolean managed, PromotionPlanner.ForeignPrimary verdict) {
    TimelineHistory.Origin origin =
        Examples.history(3, "1 0/1 x;# promoted in epoch 1 on koi_a;2 0/8 " + reason).origin();
    assertThat(PromotionPlanner.foreignPrimary(origin, node, Standbys.NONE.setting(), managed))
        .isEqualTo(verdict);
    assertThat(PromotionPlanner.divergedPosition(origin)).isEqualTo(new Position(2, 9));
  }

  @ParameterizedTest
  @CsvSource({
    "false, 17, false, true, UNCHANGED",
    "true, 17, false, true, KEPT_FOR_SUMMARIZER",
    "true, 15, true, false, LOWERED_BY_RESTART",
    "true, 16, true, false, KEPT_FOR_LOGICAL_SLOT"
  })
  void limits(
      boolean due, long version, boolean slot, boolean summaries, PromotionPlanner.Limits limits) {
    assertThat(PromotionPlanner.limits(due, version, slot, summaries)).isEqualTo(limits);
  }

  @ParameterizedTest
  @CsvSource({
    "0, b, ''",
    "1, '', ANY 1 (koi)",
    "2, db-1, ANY 2 (koi_db_1)",
    "1, A, ANY 1 (koi__559aead08264d5795d390971)"
  })
  void synchronousStandbys(int count, String node, String setting) {
    assertThat(
            Standbys.requested(
                    Examples.call(
                        "sync", "KOI_SYNC_REPLICAS=" + count + " KOI_SYNC_STANDBYS=" + node))
                .setting())
        .isEqualTo(setting);
  }

  @ParameterizedTest
  @CsvSource({"1:3, 1:4 2:5", "9:9, 1:3 1:4 2:5", "2:5, ''"})
  void aNewMasterOffersOnlyWholeSegmentsOfItsHistory(String archived, String offered) {
    assertThat(
            WalRules.toOffer(
                Examples.files("1:3 1:4 1:5 2:5 3:6"),
                Examples.files(archived).getFirst(),
                Examples.history(2, "1 0/550 x"),
                Examples.SEGMENTS))
        .isEqualTo(Examples.files(offered));
  }

  @ParameterizedTest
  @CsvSource({
    "000000010000000000000005.partial 000000020000000000000005, true",
    "000000010000000000000004 000000010000000000000005.partial, false",
    "000000010000000000000005.partial 00000002.history, false",
    "000000020000000000000005.00000028.backup, false"
  })
  void onlyAPartialSegmentThatIsNextMayBeSkipped(String names, boolean isSkipped) {
    List<String> waiting = List.of(names.split(" ", -1));
    assertThat(WalRules.nextIfOptional(waiting).orElse(null))
        .isEqualTo(isSkipped ? waiting.getFirst() : null);
  }

  @Test
  void aFormerMasterKeepsACompleteSegmentThatHasNoMarker() {
    List<String> files = Examples.files("1:1 1:2 2:3 2:4 2:5");
    assertThat(
            WalRules.unarchived(
                files,
                Set.of(files.get(0) + ".ready", files.get(2) + ".done"),
                new Position(2, 0x550),
                Examples.SEGMENTS))
        .isEqualTo(Examples.files("1:1 2:4"));
  }

  @ParameterizedTest
  @CsvSource({
    "0x750, 1:1 1:2 1:3 1:4 1:5 1:6, 0x600",
    "0x750, 1:1 1:2 2:3 1:4 1:5 1:6, 0",
    "0x450, 1:1 1:2 1:3, 0",
    "0, 1:1, 0"
  })
  void onlyALongBacklogWithoutAGapIsSkipped(long received, String files, long start) {
    assertThat(
            WalRules.shortcut(
                    new Position(1, 0x150),
                    received,
                    Set.copyOf(Examples.files(files)),
                    Examples.SEGMENTS)
                .map(Position::lsn)
                .orElse(0L))
        .isEqualTo(start);
  }

  @Test
  void aNewMasterHasSlotsForAllReplicasAndForTheSetFirst() {
    var call = Examples.call("promote", "KOI_SYNC_STANDBYS=y KOI_SET_MEMBERS=z KOI_REPLICAS=d");
    assertThat(Standbys.wantedSlots(call)).containsExactly("koi_y", "koi_z", "koi_d");
  }

  @Test
  void aCrashedServerNamesItsRecoveryUnlessItMayHaveCommitsOfItsOwn() {
    Position end = new Position(3, 900);
    assertThat(WalRules.recoveryStart(40, end, false)).contains(new Position(3, 40));
    assertThat(WalRules.recoveryStart(40, end, true)).isEmpty();
  }
}
