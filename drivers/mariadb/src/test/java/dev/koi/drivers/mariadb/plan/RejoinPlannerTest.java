package dev.koi.drivers.mariadb.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.mariadb.facts.Gtid;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.LocalData;
import dev.koi.drivers.mariadb.facts.MasterFacts;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RejoinPlannerTest {
  private static final String MASTER = "0-1-100,0-7-120,0-8-150";

  private record Case(RejoinPlan plan, String state, boolean keepData, String traits) {}

  private static RejoinPlan plan(Case given, String replicated) {
    Set<LocalData.Trait> traits =
        Text.words(given.traits).stream().map(LocalData.Trait::valueOf).collect(Collectors.toSet());
    return RejoinPlanner.plan(
        new LocalData(GtidState.parse(given.state), traits),
        new MasterFacts(8, GtidState.parse(MASTER), GtidState.parse(replicated), false),
        given.keepData);
  }

  @Test
  void lostWritesAreCountedFromTheLastSharedTransaction() {
    GtidState master = GtidState.parse(MASTER);
    assertThat(RejoinPlanner.lostWrites(GtidState.parse("0-1-100,0-7-121"), master))
        .isEqualTo("1 transaction, up to the GTID 0-7-121");
    assertThat(RejoinPlanner.lostWrites(GtidState.parse("0-1-100,0-7-125,0-9-130,5-7-2"), master))
        .isEqualTo("10 transactions, up to the GTID 0-9-130; 2 transactions, up to the GTID 5-7-2");
  }

  @Test
  void eachCaseHasItsPlan() {
    List<Case> cases =
        List.of(
            new Case(RejoinPlan.NO_DATA, "", true, ""),
            new Case(RejoinPlan.WITHIN_HISTORY, "0-1-100,0-7-110", true, "USED MEMBER"),
            new Case(RejoinPlan.WITHIN_HISTORY, "0-7-120", false, "USED MEMBER UNRECOVERED"),
            new Case(RejoinPlan.OLD_LOG, "0-1-100,0-7-119", false, "USED MEMBER SHORT_TIMESTAMPS"),
            new Case(RejoinPlan.WITHIN_HISTORY, "0-7-120", false, "USED MEMBER SHORT_TIMESTAMPS"),
            new Case(RejoinPlan.UNACKNOWLEDGED, "0-7-121", false, "USED MEMBER UNRECOVERED"),
            new Case(RejoinPlan.GIVEN_UP, "0-7-121", true, "USED MEMBER UNRECOVERED"),
            new Case(RejoinPlan.AHEAD, "0-7-121", false, "USED MEMBER"),
            new Case(RejoinPlan.AHEAD, "0-9-130", false, "USED MEMBER"),
            new Case(RejoinPlan.GIVEN_UP, "0-7-110,5-7-1", true, "USED MEMBER"),
            new Case(RejoinPlan.UNRELATED, "", false, "USED MEMBER"),
            new Case(RejoinPlan.ERRANT, "0-7-110,5-5-1", false, "USED MEMBER ERRANT"),
            new Case(
                RejoinPlan.INTERRUPTED_DDL,
                "0-7-110,5-6-1",
                false,
                "USED MEMBER ERRANT ONLY_BY_RECOVERY"),
            new Case(RejoinPlan.INCOMPLETE, "0-7-110", false, "USED MEMBER INCOMPLETE"),
            new Case(RejoinPlan.GIVEN_UP, "0-7-121", true, "USED MEMBER INCOMPLETE"),
            new Case(RejoinPlan.HIDDEN_WRITES, "0-7-110", false, "USED MEMBER HIDDEN_WRITES"),
            new Case(RejoinPlan.ORDERED, "0-7-110", false, "USED MEMBER REINIT"),
            new Case(RejoinPlan.ORDERED_WITH_WRITES, "0-7-110", false, "USED MEMBER ERRANT REINIT"),
            new Case(RejoinPlan.ORDERED_WITH_WRITES, "0-7-121", true, "USED MEMBER REINIT"),
            new Case(RejoinPlan.ORDERED_WITH_WRITES, "", false, "USED MEMBER REINIT"),
            new Case(RejoinPlan.EXISTING_REPLICA, "0-1-100", true, "USED WAS_REPLICA"),
            new Case(RejoinPlan.HANDED_BACK, "0-1-100", true, "USED WAS_REPLICA HANDED_BACK"),
            new Case(RejoinPlan.HANDED_BACK, "0-7-120", false, "USED MEMBER HANDED_BACK"),
            new Case(RejoinPlan.UNRELATED, "0-1-99", false, "USED WAS_REPLICA"),
            new Case(RejoinPlan.UNRELATED, "0-2-90,0-1-100", false, "USED WAS_REPLICA"),
            new Case(RejoinPlan.UNRELATED, "0-1-100", false, "USED"),
            new Case(RejoinPlan.UNRELATED, "", false, "USED WAS_REPLICA"));
    for (Case one : cases) {
      assertThat(plan(one, "0-7-120")).as(one.toString()).isEqualTo(one.plan);
    }
  }

  @Test
  void anAdoptedPrimaryFollowsItsOwnReplica() {
    Case primary = new Case(RejoinPlan.EXISTING_REPLICA, "0-1-100", true, "USED");
    assertThat(plan(primary, "0-1-100")).isEqualTo(primary.plan);
  }

  /** Every commit is unique here, so the test knows what the planner must infer from GTIDs. */
  @Test
  void inGeneratedHistoriesOnlyAPrefixStreamsAndNoCommitIsGivenUpWithoutProof() {
    Set<RejoinPlan> seen = EnumSet.noneOf(RejoinPlan.class);
    for (int seed = 0; seed < 40; seed++) {
      Random random = new Random(seed);
      List<List<Gtid>> copies = new ArrayList<>(List.of(List.of(new Gtid(0, 1, 1))));
      for (int promotion = 0; promotion < 8; promotion++) {
        List<Gtid> source = copies.get(random.nextInt(copies.size()));
        List<Gtid> log = new ArrayList<>(source.subList(0, 1 + random.nextInt(source.size())));
        long id = Identities.primaryId(new GtidState(log), random::nextLong);
        for (int writes = random.nextInt(4); writes > 0; writes--) {
          long domain = random.nextInt(5) / 4;
          log.add(new Gtid(domain, id, new GtidState(log).sequenceIn(domain) + 1));
          copies.add(List.copyOf(log));
        }
      }
      for (List<Gtid> master : copies) {
        copies.forEach(local -> seen.add(checked(local, master, random.nextBoolean())));
      }
    }
    assertThat(seen)
        .containsExactlyInAnyOrder(
            RejoinPlan.WITHIN_HISTORY, RejoinPlan.UNACKNOWLEDGED, RejoinPlan.GIVEN_UP);
  }

  private static RejoinPlan checked(List<Gtid> local, List<Gtid> master, boolean keepData) {
    GtidState state = new GtidState(local);
    GtidState history = new GtidState(master);
    MasterFacts facts = new MasterFacts(0, history, GtidState.EMPTY, false);
    Set<LocalData.Trait> traits = EnumSet.of(LocalData.Trait.USED, LocalData.Trait.MEMBER);
    RejoinPlan recovered = RejoinPlanner.plan(new LocalData(state, traits), facts, keepData);
    assertThat(recovered.step()).isNotEqualTo(RejoinPlan.Step.RECOVER);
    traits.add(LocalData.Trait.UNRECOVERED);
    RejoinPlan plan = RejoinPlanner.plan(new LocalData(state, traits), facts, keepData);
    assertThat(state.position()).isEqualTo(local.size() + 1);
    if (master.containsAll(local)) {
      assertThat(plan.step()).isEqualTo(RejoinPlan.Step.STREAM);
      assertThat(history.upTo(state.tips())).isEqualTo(state);
    } else {
      assertThat(plan.step())
          .isEqualTo(keepData ? RejoinPlan.Step.PRESERVE : RejoinPlan.Step.RECOVER);
    }
    return plan;
  }
}
