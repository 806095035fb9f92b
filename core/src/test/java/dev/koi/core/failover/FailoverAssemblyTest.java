package dev.koi.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.event.Told;
import dev.koi.core.message.Failover;
import dev.koi.core.message.Happening;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The causes, steps and outages of "koi failovers" in docs/reference/failovers.md. */
class FailoverAssemblyTest {

  private static final String A_IS_MASTER = "0 a promoted 1 ran=pg/promote,1000,900\n";

  private static final String MOVE =
      """
      9990 order move db b
      10000 c recalled 1 a code=move
      10010 a demoting 1
      10110 a demoted 1 ran=pg/demote,101,95
      10120 c released 1 a
      10130 c granted 2 b
      10140 b promoting 2
      10340 b promoted 2 took=200 ran=pg/promote,201,190
      """;

  private static final String B_TAKES_OVER =
      """
      11000 c granted 2 b
      11010 b promoting 2
      11100 b promoted 2 took=90
      """;

  @Test
  void eachSuspensionIsAnEntryAndNoChangeOfMaster() {
    FailoverHistory history =
        FailoverHistory.EMPTY.with(
            assemble(A_IS_MASTER + "2000 a resumed 1 took=500\n4000 a resumed 1 took=700"));
    assertThat(history.entries())
        .extracting(FailoverAssemblyTest::summary)
        .containsExactly("suspended at 3300: a to a in 700", "suspended at 1500: a to a in 500");
    assertThat(history.entries()).extracting(Failover::digest).doesNotHaveDuplicates();
    assertThat(history.of(Cast.DB)).isEmpty();
    assertThat(history.promotion(Cast.DB, new Epoch(1))).isNull();
  }

  @Test
  void aFailoverCountsFromASuspensionUnlessTheMasterResumed() {
    String end = "10500 a demoting 1 code=lease-lost\n10900 c released 1 a\n" + B_TAKES_OVER;
    Failover failover = failover("2000 a suspended 1\n" + end);
    assertThat(summary(failover)).isEqualTo("lease-lost at 2000: a to b in 9100");
    assertThat(steps(failover)).startsWith("suspension a 0+8500 <suspended>");
    assertThat(summary(assemble("2000 a suspended 1\n3000 a resumed 1\n" + end).getFirst()))
        .isEqualTo("lease-lost at 10500: a to b in 600");
  }

  @Test
  void aSilenceBeforeTheMasterLastBeganToServeBelongsToAnEarlierOutage() {
    for (String serves : List.of("promoted", "resumed")) {
      String events =
          "1000 b leader-lost a\n5000 a "
              + serves
              + " 1\n"
              + "10000 c leader\n10900 c lapsed 1 a silence=900\n";
      assertThat(summary(assemble(events + B_TAKES_OVER).getFirst()))
          .isEqualTo("node-lost at 10000: a to b in at least 1100");
    }
  }

  @Test
  void aStallOfAllMachinesIsNotDatedFromAnEarlierSilence() {
    String stall = "10800 a paused silence=3000\n10900 c released 1 a code=daemon-lost\n";
    assertThat(summary(failover("1000 b leader-lost a\n" + stall + B_TAKES_OVER)))
        .isEqualTo("daemon-lost at 7800: a to b in 3300");
  }

  @Test
  void aMoveNamesItsOrderAndHasNoMasterFromTheDemotionOn() {
    Failover move = failover(MOVE);
    assertThat(summary(move)).isEqualTo("move at 10000: a to b in 330");
    assertThat(move.id()).isEqualTo("db-1");
    assertThat(move.planned()).isTrue();
    assertThat(move.why())
        .isEqualTo("The group was moved away from a by an order (koi move db b).");
    assertThat(List.of(move.by(), move.reason())).containsExactly("ann", "patch day");
    assertThat(steps(move))
        .containsExactly(
            "recall a 0+10 <recalled a>",
            "demotion a 10+100 <demoting>",
            "pg/demote a 10+95",
            "release a 110+10 <released a>",
            "grant b 130+10 <granted b>",
            "promotion b 140+200",
            "pg/promote b 140+190");
  }

  @Test
  void aTakedownByTheGuardsMayBeAPauseOfTheMachineAndNamesTheMoveThatItInterrupted() {
    String end = "10900 c released 1 a code=daemon-lost\n" + B_TAKES_OVER;
    String why = "The daemon on a died or hung, or its machine stood still.";
    assertThat(failover(end).why()).isEqualTo(why);
    Failover moved = failover("9990 order move db b\n10000 c recalled 1 a code=move\n" + end);
    assertThat(moved.cause()).isEqualTo("daemon-lost");
    assertThat(moved.why()).isEqualTo(why + " A move was under way (koi move db b).");
  }

  @Test
  void aCutThatWaitedForADiskNamesTheDiskWhoeverReleasesTheEpoch() {
    String cut =
        "2000 a suspended 1\n2700 a demoting 1 code=lease-lost\n10890 a cut 1 code=disk-stalled\n";
    for (String proof : List.of(" code=daemon-lost", "")) {
      Failover failover = failover(cut + "10900 c released 1 a" + proof + "\n" + B_TAKES_OVER);
      assertThat(summary(failover)).isEqualTo("disk-stalled at 2000: a to b in 9100");
      assertThat(failover.why()).startsWith("A disk on a stalled");
    }
    assertThat(failover("4000 c lapsed 1 a\n" + cut + B_TAKES_OVER).cause()).isEqualTo("node-lost");
  }

  @Test
  void anApplyThatStopsAMasterWithoutServicesIsNoOutage() {
    String apply = "9000 order apply, revision 1\n";
    String recall = "0 a promoted 1\n10000 c recalled 1 a code=demote\n";
    String demoted = recall + "10010 a demoted 1";
    assertThat(assemble(apply + recall)).isEmpty();
    assertThat(assemble(apply + demoted + "\n" + B_TAKES_OVER)).isEmpty();
    assertThat(assemble(demoted)).as("the order is forgotten").isEmpty();
    assertThat(assemble(apply + demoted + " ran=pg/demote,5,5")).hasSize(1);
    assertThat(assemble("9990 order demote --group db\n" + demoted)).hasSize(1);
  }

  @Test
  void aCutIsNoFailedStep() {
    Failover cut = failover("10400 a cut 1\n10900 c released 1 a\n" + B_TAKES_OVER);
    assertThat(cut.steps()).anyMatch(step -> step.name().equals("cut") && !step.failed());
  }

  @Test
  void theOutageOfALostNodeCountsFromItsLastRenewal() {
    Failover lost = failover("10400 b silent a\n10900 c lapsed 1 a silence=900\n" + B_TAKES_OVER);
    assertThat(summary(lost)).isEqualTo("node-lost at 10000: a to b in 1100");
    assertThat(lost.planned()).isFalse();
    assertThat(lost.why())
        .isEqualTo("a stopped renewing its lease: it crashed, hung or was cut off.");
    assertThat(steps(lost))
        .containsExactly(
            "detection b 0+400 <silent a>",
            "lease wait a 400+500 <lapsed a>",
            "grant b 1000+10 <granted b>",
            "promotion b 1010+90");
  }

  @Test
  void aLostLeaderIsFollowedByAnElectionAndCountsFromItsLastHeartbeat() {
    Failover lost =
        failover(
            "10200 b leader-lost a silence=200\n10300 c leader\n10900 c lapsed 1 a silence=590\n"
                + B_TAKES_OVER);
    assertThat(summary(lost)).isEqualTo("node-lost at 10000: a to b in 1100");
    assertThat(steps(lost))
        .startsWith(
            "detection b 0+200 <leader-lost a>",
            "lease wait a 200+700 <lapsed a>",
            "election c 200+100 <leader>");
  }

  @Test
  void anOutageWhoseStartNobodySawIsAMinimumFromTheElection() {
    Failover cut = failover("10000 c leader\n10900 c lapsed 1 a silence=900\n" + B_TAKES_OVER);
    assertThat(summary(cut)).isEqualTo("node-lost at 10000: a to b in at least 1100");
    assertThat(steps(cut)).startsWith("lease wait a 0+900 <lapsed a>", "election c 0+0 <leader>");
    assertThat(summary(failover("5000 c leader\n10900 c lapsed 1 a silence=900\n" + B_TAKES_OVER)))
        .as("this leader saw the last renewal")
        .isEqualTo("node-lost at 10000: a to b in 1100");
  }

  @Test
  void aSiteThatReturnsAfterATakeoverDoesNotTellItsOutage() {
    Failover late =
        failover(B_TAKES_OVER + "50000 c unconfirmed 1 a\n51000 c released 1 a code=daemon-lost");
    assertThat(summary(late)).isEqualTo("node-lost at 11000: a to b in at least 100");
    assertThat(steps(late)).containsExactly("grant b 0+10 <granted b>", "promotion b 10+90");
  }

  @Test
  void aMasterThatWasCutOffServedUntilItDemotedItself() {
    Failover cut =
        failover(
            "10500 a demoting 1 code=lease-lost\n10900 c lapsed 1 a silence=900\n" + B_TAKES_OVER);
    assertThat(summary(cut)).isEqualTo("node-lost at 10000: a to b in 600");
    assertThat(cut.why())
        .endsWith("cut off. It was running, but reached no quorum and demoted itself.");
    assertThat(failover("10500 a demoting 1 code=lease-lost\n10900 c released 1 a\n").why())
        .isEqualTo("a demoted itself because no quorum confirmed its lease in time.");
  }

  @Test
  void aDaemonThatHungDidNotServeUntilItsOwnDemotion() {
    String woke =
        """
        9200 b silent a silence=200
        10500 a demoting 1 code=lease-lost
        10700 c released 1 a code=daemon-lost
        """;
    assertThat(summary(failover(woke + B_TAKES_OVER)))
        .isEqualTo("daemon-lost at 9000: a to b in 2100");
  }

  @Test
  void aDeadDaemonCountsFromTheFirstNodeThatToldOfIt() {
    String released = "10300 c released 1 a code=daemon-lost\n" + B_TAKES_OVER;
    Failover died =
        failover("1000 b daemon-gone a\n10000 b daemon-gone a\n10020 c daemon-gone a\n" + released);
    assertThat(summary(died)).isEqualTo("daemon-lost at 10000: a to b in 1100");
    assertThat(steps(died))
        .startsWith("detection b 0+0 <daemon-gone a>", "release a 0+300 <released a>");
    assertThat(summary(failover("10200 b silent a silence=200\n10250 b silent d\n" + released)))
        .as("it hung")
        .isEqualTo("daemon-lost at 10000: a to b in 1100");
  }

  @Test
  void fencingFollowsTheLeaseWait() {
    String fencing = "10200 b silent a silence=200\n10700 c unconfirmed 1 a code=fencing\n";
    assertThat(summary(failover(fencing))).isEqualTo("node-lost at 10000: a to nobody");
    assertThat(steps(failover(fencing))).endsWith("fencing a 700+0 <unconfirmed a>");
    assertThat(steps(failover(fencing + "10950 c released 1 a code=node-lost\n")))
        .containsExactly(
            "detection b 0+200 <silent a>",
            "lease wait a 200+500 <unconfirmed a>",
            "fencing a 700+250 <released a>");
  }

  @Test
  void aFailedServiceIsQuotedAndCountsFromItsFailure() {
    Failover failed =
        failover(
            """
            9000 a service
            10000 a script-failed
            10020 b script-failed
            10050 a demoting 1 code=service-failed
            10400 a cut 1
            10900 c lapsed 1 a
            """
                + B_TAKES_OVER);
    assertThat(summary(failed)).isEqualTo("service-failed at 10000: a to b in 1100");
    assertThat(failed.why()).isEqualTo("A service failed on a: <script-failed>.");
    assertThat(steps(failed))
        .startsWith(
            "detection a 0+0 FAILED <script-failed>",
            "lease wait a 0+900 <lapsed a>",
            "demotion a 50+0 <demoting>",
            "cut a 400+0 <cut>");
  }

  @Test
  void aQuotedSentenceEndsWithOneFullStop() {
    String lines = "10000 a script-failed end=.\n10050 a demoting 1 code=service-failed\n";
    assertThat(failover(lines + "10900 c lapsed 1 a\n" + B_TAKES_OVER).why())
        .isEqualTo("A service failed on a: <script-failed>.");
  }

  @Test
  void aFailureLongBeforeOrBeforeThePromotionIsNotBlamed() {
    String demoting = "10000 a demoting 1 code=service-failed\n";
    assertThat(failover("4000 a script-failed\n" + demoting).why())
        .isEqualTo("A service failed on a.");
    assertThat(assemble("9000 a script-failed\n9500 a promoted 1\n" + demoting).getFirst().why())
        .isEqualTo("A service failed on a.");
  }

  @Test
  void theCauseIsFoundInWhicheverEventsArrived() {
    Map.of(
            "10 c released 1 a", "unknown",
            "10 c recalled 1 a", "move",
            "10 c recalled 1 a code=drain\n20 a demoting 1 code=stop", "drain",
            "10 c recalled 1 a code=of-a-later-version\n20 a demoting 1 code=stop", "stop",
            "10 c recalled 1 a code=move\n20 c lapsed 1 a", "node-lost",
            "10 c recalled 1 a code=move\n20 c released 1 a code=node-lost", "node-lost",
            "10 c recalled 1 a code=move\n20 c released 1 a code=daemon-lost", "daemon-lost",
            "10 a script-failed\n20 c released 1 a", "service-failed",
            "10 a script-failed\n20 a demoting 1", "unknown")
        .forEach(
            (events, cause) -> assertThat(failover(events).cause()).as(events).isEqualTo(cause));
  }

  @Test
  void theStartIsObservedIfAnyNodeSawASignOfIt() {
    for (String sign : List.of("10 a script-failed", "10 c recalled 1 a", "10 b silent a")) {
      assertThat(failover(sign + "\n20 c released 1 a").startUnobserved()).as(sign).isFalse();
    }
    assertThat(failover("10 b silent d\n20 c released 1 a").startUnobserved()).isTrue();
  }

  @Test
  void onlyAnOrderThatConcernsTheGroupOrItsMasterIsNamed() {
    String id = Cast.node("a").toString();
    Map.of(
            "move", List.of("move db b", "promote b --group db"),
            "demote", List.of("demote --group db"),
            "drain", List.of("drain a", "drain " + id),
            "stop", List.of("stop a", "stop a --group db", "package stop db"))
        .forEach((cause, orders) ->
            orders.forEach(o -> assertThat(by(cause, o)).as(o).isEqualTo("ann")));
    Map.of(
            "move",
                List.of("move web b", "promote b", "promote b --group web", "demote --group db"),
            "demote", List.of("demote", "demote --group", "elect --group db"),
            "drain", List.of("drain b", "undrain a"),
            "stop",
                List.of(
                    "stop b",
                    "stop a --group web",
                    "start a",
                    "package stop web",
                    "package run db"),
            "failback", List.of("move db b"))
        .forEach((cause, orders) -> orders.forEach(o -> assertThat(by(cause, o)).as(o).isNull()));
    String demoted = A_IS_MASTER + "5 order demote\n10 c recalled 1 a code=demote";
    assertThat(EventScript.assemble(GroupName.DEFAULT, demoted).getFirst().by()).isEqualTo("ann");
  }

  @Test
  void aRollOutIsNamedUnlessAnotherOrderExplainsIt() {
    String apply = "10 order apply, revision 1 (adds pg)\n";
    String demoted = "900000 c recalled 1 a code=demote";
    assertThat(failover(apply + demoted).cause()).isEqualTo("roll-out");
    assertThat(failover(apply + demoted).why())
        .isEqualTo("A roll-out stopped the group on a (koi apply, revision 1 (adds pg)).");
    for (String order : List.of("restart pg", "hand-back pg", "replica restore db --to latest")) {
      assertThat(by("demote", order)).as(order).isEqualTo("ann");
    }
    assertThat(by("demote", "replica restore web --to latest")).isNull();
    assertThat(failover(apply + "20 order demote --group db\n" + demoted).cause())
        .isEqualTo("demote");
    assertThat(
            failover("5 order demote --group db\n" + apply + "20 c recalled 1 a code=demote")
                .cause())
        .isEqualTo("demote");
    Failover moved = failover(apply + "900000 c recalled 1 a code=move");
    assertThat(List.of(moved.cause(), moved.by())).containsExactly("move", "ann");
  }

  @Test
  void aRollOutThatStopsAllServicesIsNoStopOfTheDaemon() {
    String apply = "10 order apply, revision 1 (adds pg)\n";
    String stopped = "5000 a demoting 1 code=stop\n5100 c released 1 a";
    assertThat(failover(apply + stopped).cause()).isEqualTo("roll-out");
    assertThat(failover(stopped).cause()).isEqualTo("stop");
    assertThat(failover(apply + "4000 a stops\n" + stopped).cause()).isEqualTo("stop");
    assertThat(failover(apply + stopped + " code=stop").cause()).isEqualTo("stop");
    assertThat(failover(apply + "4000 b stops\n" + stopped).cause()).isEqualTo("roll-out");
  }

  @Test
  void aPauseOfTheOldMastersDaemonIsNamed() {
    String lost = "10500 a demoting 1 code=lease-lost\n10900 c released 1 a\n";
    String named = " Its daemon did not run for 532 ms.";
    assertThat(failover("10490 a paused silence=532\n" + lost).why()).endsWith("in time." + named);
    assertThat(failover("10490 b paused silence=532\n" + lost).why()).endsWith("in time.");
    assertThat(failover("2000 a paused silence=532\n" + lost).why()).endsWith("in time.");
    assertThat(failover("12000 a paused silence=532\n" + lost).why()).endsWith("in time.");
    assertThat(failover("10490 a paused\n" + lost).why())
        .as("an earlier release does not tell the length")
        .endsWith("in time.");
    assertThat(failover("9990 a paused silence=532\n" + MOVE).why()).doesNotContain("paused");
    Failover before = failover("10900 c lapsed 1 a silence=900\n" + B_TAKES_OVER);
    Failover after =
        failover("10900 c lapsed 1 a silence=900\n40000 a paused silence=30000\n" + B_TAKES_OVER);
    assertThat(after.why()).contains("did not run for 30 s");
    assertThat(after.evidence()).isGreaterThan(before.evidence());
  }

  @Test
  void theOrderThatBroughtAGroupIsNotBlamedForItsNextMove() {
    String events = "5 order move db a\n10 order restart pg\n20 c recalled 1 a code=move";
    assertThat(failover(events).why()).contains("koi restart pg");
  }

  @Test
  void anOldOrderIsNamedOnlyIfItIsADrain() {
    assertThat(failover("10 order drain a\n900000 c recalled 1 a code=drain").by())
        .isEqualTo("ann");
    assertThat(failover("10 order move db b\n900000 c recalled 1 a code=move").by()).isNull();
    assertThat(failover("10 c recalled 1 a code=move\n60 order move db b").by()).isEqualTo("ann");
    assertThat(failover("10 c recalled 1 a code=move\n900 order move db b").by()).isNull();
  }

  @Test
  void aFailedPromotionIsAStepAndTheNextGrantFollows() {
    Failover twice =
        failover(
            """
            10000 c released 1 a
            10100 c granted 2 b code=replica
            10110 b promoting 2
            10200 b demoting 2 code=service-failed
            10300 c released 2 b
            10310 c no-master
            10400 c no-master
            10490 c data-loss-accepted 3 d
            10500 c granted 3 d code=replica
            10600 d promoted 3
            """);
    assertThat(twice.end()).isEqualTo(new Failover.End("d", new Epoch(3), Duration.ofMillis(600)));
    assertThat(steps(twice))
        .containsExactly(
            "release a 0+0 <released a>",
            "positions null 0+100",
            "grant b 100+10 <granted b>",
            "promotion b 110+90 FAILED <demoting>",
            "positions null 300+200",
            "blocked null 310+90 <no-master>",
            "blocked null 400+100 <no-master>",
            "data-loss-accepted d 490+0 FAILED <data-loss-accepted d>",
            "grant d 500+100 <granted d>",
            "promotion d 600+0");
  }

  @Test
  void anAttemptIsShownThoughSomeOfItsEventsAreMissing() {
    String released = "100 c released 1 a\n";
    assertThat(steps(failover(released + "110 b promoting 2\n150 b promoted 2 took=40")))
        .containsExactly("release a 0+0 <released a>", "promotion b 10+40");
    assertThat(steps(failover(released + "110 c granted 2 b\n150 c withdrawn 2 b")))
        .endsWith("grant b 10+0 <granted b>", "promotion b 10+40 FAILED <withdrawn b>");
  }

  @Test
  void onlyScriptsThatRanDuringTheFailoverAreListed() {
    Failover move =
        failover(
            """
            9000 a service ran=pg/status,10,5
            10000 c recalled 1 a code=move
            10100 a demoting 1 ran=pg/check,50,5
            10101 a service ran=pg/early,120,5
            10102 b service ran=pg/follow,12,5
            11150 a demoted 1 ran=pg/demote,1040,900
            12000 b service ran=pg/status,10,5
            """
                + B_TAKES_OVER);
    assertThat(steps(move))
        .filteredOn(step -> step.startsWith("pg/"))
        .containsExactly(
            "pg/early a 0+5", "pg/check a 50+5", "pg/follow b 90+5", "pg/demote a 110+900");
  }

  @Test
  void eachFailoverEndsWithTheNextPromotion() {
    String back = "20000 c recalled 2 b code=failback\n20100 c granted 3 a\n20200 a promoted 3\n";
    List<Failover> both = assemble(A_IS_MASTER + MOVE + back);
    assertThat(both)
        .extracting(FailoverAssemblyTest::summary)
        .containsExactly("move at 10000: a to b in 330", "failback at 20000: b to a in 200");
    assertThat(both.getFirst()).isEqualTo(failover(MOVE));
  }

  @Test
  void onlyTheEndOfAnEpochThatHadAMasterIsAFailover() {
    for (String events :
        List.of(
            "0 c granted 1 a\n10 a promoted 1",
            "0 c granted 1 a\n10 c lapsed 1 a",
            "0 a promoting 1\n10 c released 1 a",
            "0 a cut",
            A_IS_MASTER + "10 c recalled 1 a code=removed")) {
      assertThat(assemble(events)).as(events).isEmpty();
    }
    assertThat(assemble("10 c lapsed 1 a")).as("its beginning is not known").hasSize(1);
    assertThat(assemble("0 c granted 1 a\n900000 c lapsed 1 a")).as("held for long").hasSize(1);
  }

  @Test
  void anOpenFailoverIsCompletedAfterARestartOfTheDaemon() {
    Failover open = failover("10000 c recalled 1 a code=demote");
    String elected = "20000 c granted 2 b\n20100 b promoted 2 took=90 ran=pg/promote,80,70\n";
    Failover completed = assemble(elected, open).getFirst();
    assertThat(summary(completed)).isEqualTo("demote at 10000: a to b in 10100");
    assertThat(steps(completed))
        .containsExactly(
            "recall a 0+0 <recalled a>",
            "grant b 10000+100 <granted b>",
            "promotion b 10010+90",
            "pg/promote b 10020+70");
    assertThat(assemble("20000 c granted 2 b", open)).isEmpty();
    assertThat(assemble(elected, completed)).isEmpty();
    assertThat(assemble(A_IS_MASTER + MOVE, open)).as("its events are known").hasSize(1);
    assertThat(assemble("5 b promoted 2", open).getFirst().end().outage())
        .as("clock set back")
        .isZero();
  }

  @Test
  void aVersionFromAllEventsReplacesOneThatLacksAny() {
    Failover whole = failover(MOVE);
    for (String line : MOVE.lines().toList()) {
      Failover partial = failover(MOVE.replace(line + "\n", ""));
      assertThat(whole.isBetterThan(partial)).as(line).isTrue();
    }
    assertThat(failover(MOVE + "10300 b service ran=pg/sync,9,5").isBetterThan(whole)).isTrue();
  }

  @Test
  void theReasonOfAGrantComesFromItsEventOrElseFromTheHistory() {
    List<Failover> known = List.of(failover("10 c lapsed 1 a"), failover(MOVE));
    Epoch two = new Epoch(2);
    assertThat(FailoverAssembly.grantOf(two, EventScript.parse("5 c granted 2 d"), known))
        .isEqualTo("<granted d>");
    assertThat(FailoverAssembly.grantOf(two, List.of(), known)).isEqualTo("<granted b>");
    assertThat(FailoverAssembly.grantOf(two.next(), List.of(), known)).isNull();
  }

  @Test
  void aStepDoesNotRepeatTheGroupOrTheEpoch() {
    Told told = EventScript.parse("5 c granted 2 b").getFirst();
    Map.of(
            "db: granted to b (epoch 2): ready", "granted to b: ready",
            "db: epoch 2 is free: a released it", "the lease is free: a released it",
            "db: epoch 2 goes to b", "goes to b",
            "promoting, epoch 2", "promoting")
        .forEach((sentence, shown) -> {
          var happening = new Happening("granted", told.happening().subject(), null, sentence);
          Told worded = new Told(told.by(), 1, told.when(), told.late(), happening);
          assertThat(RecentEvents.textOf(worded)).isEqualTo(shown);
        });
  }

  private static @Nullable String by(String cause, String order) {
    return failover("5 order " + order + "\n10 c recalled 1 a code=" + cause).by();
  }

  private static List<Failover> assemble(String events, Failover... known) {
    return EventScript.assemble(Cast.DB, events, known);
  }

  /** The only failover of these events, before which a was master. */
  private static Failover failover(String events) {
    List<Failover> found = assemble(A_IS_MASTER + events);
    assertThat(found).hasSize(1);
    return found.getFirst();
  }

  private static String summary(Failover failover) {
    Failover.End end = failover.end();
    String in = failover.startUnobserved() ? " in at least " : " in ";
    String to = end == null ? "nobody" : end.to() + in + end.outage().toMillis();
    return failover.cause()
        + " at "
        + failover.began().toEpochMilli()
        + ": "
        + failover.from()
        + " to "
        + to;
  }

  /** Each as NAME NODE START+DURATION [FAILED] [TEXT]. */
  private static List<String> steps(Failover failover) {
    return failover.steps().stream()
        .map(step ->
            (step.service() == null ? "" : step.service() + "/")
                + (step.name() + " " + step.node() + " ")
                + (step.start().toMillis() + "+" + step.took().toMillis())
                + (step.failed() ? " FAILED" : "")
                + (step.output() == null ? "" : " " + step.output()))
        .toList();
  }
}
