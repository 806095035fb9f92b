package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Orders that are given on the leader, which passes the lead on before they are done. */
class RepeatedOrdersTest {

  private final GroupCluster cluster = new GroupCluster(section("web"));

  private String leader() {
    return requireNonNull(cluster.status().leader());
  }

  private Response askAcrossElection(Request request, Duration delay) {
    String leader = leader();
    String next = leader.equals("a") ? "c" : "a";
    long sent = cluster.send(leader, request);
    cluster.world.pass(delay);
    cluster.send(leader, Request.about(Command.MEMBER_TRANSFER, next));
    return cluster.await(sent);
  }

  private void orderAcrossElection(Request request) {
    String before = leader();
    Response response = askAcrossElection(request, Duration.ZERO);
    assertThat(response.code()).as(request.command() + ": " + response.message()).isZero();
    assertThat(leader()).isNotEqualTo(before);
  }

  @Test
  void aDrainEndsWhenTheGroupIsPromotedElsewhere() {
    for (int millis = 0; millis <= 300; millis += 30) {
      cluster.move("web", "b");
      Response response =
          askAcrossElection(Request.about(Command.DRAIN, "b"), Duration.ofMillis(millis));
      assertThat(response.code()).as(millis + " ms: " + response.message()).isZero();
      assertThat(cluster.masters("web")).as(millis + " ms").hasSize(1).doesNotContain("b");
      cluster.order(Request.about(Command.UNDRAIN, "b"));
      cluster.world.pass(Duration.ofSeconds(1));
    }
  }

  /** Each order replaces the one before, so the one that succeeds was given during the move. */
  @Test
  void aRepeatedDrainWaitsForTheGroupThatHasJustLeft() {
    String leader = leader();
    for (int round = 0; round < 5; round++) {
      cluster.move("web", "b");
      long sent;
      int orders = 0;
      do {
        sent = cluster.send(leader, Request.about(Command.DRAIN, "b"));
        cluster.world.pass(Duration.ofMillis(10));
      } while (!cluster.isAnswered(sent) && ++orders < 500);
      assertThat(cluster.await(sent).message()).contains("b is drained", "moved to", "web");
      cluster.order(Request.about(Command.UNDRAIN, "b"));
      cluster.settle();
    }
  }

  @Test
  void ordersThatNameAStateAreAnsweredByTheNextLeader() {
    orderAcrossElection(Request.ofGroup(Command.DEMOTE, "web", null));
    assertThat(cluster.masters("web")).isEmpty();
    orderAcrossElection(Request.ofGroup(Command.ELECT, "web", null));
    assertThat(cluster.masters("web")).hasSize(1);
    Stream.of(
            Request.about(Command.STOP, "b"),
            Request.about(Command.START, "b"),
            Request.maintenance(true),
            Request.maintenance(false))
        .forEach(this::orderAcrossElection);
  }

  @Test
  void anOrderThatArrivesWhileTheLeadIsPassedOnTakesEffect() {
    cluster.order(Request.about(Command.DRAIN, "b"));
    String leader = leader();
    cluster.send(leader, Request.about(Command.MEMBER_TRANSFER, leader.equals("a") ? "c" : "a"));
    long sent = cluster.send(leader, Request.about(Command.UNDRAIN, "b"));
    assertThat(cluster.await(sent).code()).isZero();
    cluster.move("web", "b");
  }

  @Test
  void aRecoveryIsNotOrderedTwice() {
    cluster.order(Request.about(Command.STOP, "b"));
    cluster.send("a", Request.about(Command.START, "b"));
    Response response = askAcrossElection(Request.about(Command.RECOVER, "b"), Duration.ZERO);
    assertThat(response.refusal()).isEqualTo(Refusal.NO_LEADER);
  }
}
