package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.MembersView.Role;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code koi member}: what passes by itself is waited for, and nothing is refused for ever. */
class MemberOrdersTest {

  private static final long TICK = 20_000;

  @Test
  void aVoteWaitsUntilTheLearnerHasEverything() {
    Distance far = new Distance(2, true);
    SimNode node = far.nodes.stream().filter(each -> !Members.leads(each)).findFirst().orElseThrow();
    learner(far, node);
    far.cut(node, true);
    far.timeline.after(Duration.ofSeconds(3).toNanos(), () -> far.cut(node, false));
    Response promoted = others(far, node, Command.MEMBER_PROMOTE);
    assertThat(promoted.message()).isEqualTo(node.name() + " votes");
    assertThat(Members.named(far, node)).containsValue(Role.VOTER);
  }

  @Test
  void aVoteThatIsNotGivenInTimeSaysWhatIsMissing() {
    Distance far = new Distance(3, true);
    SimNode node = far.nodes.stream().filter(each -> !Members.leads(each)).findFirst().orElseThrow();
    learner(far, node);
    far.cut(node, true);
    far.pass(Duration.ofSeconds(1)); // it may have everything, and is silent by now
    Response late = others(far, node, Command.MEMBER_PROMOTE);
    assertThat(late.code()).isEqualTo(1);
    assertThat(late.message()).contains(node.name() + " neither had everything nor a vote");
  }

  private static void learner(Distance far, SimNode node) {
    assertThat(others(far, node, Command.MEMBER_REMOVE).code()).isZero();
    assertThat(others(far, node, Command.MEMBER_ADD).code()).isZero();
  }

  /** Asks the others about it. */
  private static Response others(Distance far, SimNode node, Command command) {
    var places = far.nodes.stream().filter(n -> n != node).map(n -> far.address(n.index())).toList();
    return Members.answer(far, Request.about(command, node.name()), places);
  }

  /** Who took over was gone before anybody heard of it. */
  @Test
  void whoLeadsAgainAfterAHandoverThatCameToNothingCanHandOver() {
    int again = 0;
    for (long seed = 0; seed < 12; seed++) {
      Distance far = new Distance(seed, true);
      SimNode leader = far.nodes.stream().filter(Members::leads).findFirst().orElseThrow();
      List<SimNode> others = far.nodes.stream().filter(node -> node != leader).toList();
      killWhenItStands(far, leader, others.getFirst());
      Response first = transfer(far, leader, others.getFirst());
      assertThat(first.code()).as("seed %d: %s", seed, first.message()).isEqualTo(1);
      far.pass(Duration.ofSeconds(2));
      if (Members.leads(leader)) {
        again++;
        assertThat(first.message()).as("seed " + seed).contains(leader.name() + " leads again");
        Response second = transfer(far, leader, others.getLast());
        assertThat(second.message()).as("seed " + seed).isEqualTo(others.getLast().name() + " leads");
      }
    }
    assertThat(again).as("it led again").isPositive();
  }

  /** The node that passed the order on knows the successor before it has the answer. */
  @Test
  void aHandoverToAnybodyHappensOnceThoughItsAnswerIsLate() {
    for (long seed = 0; seed < 3; seed++) {
      Distance far = new Distance(seed, true);
      SimNode leader = far.nodes.stream().filter(Members::leads).findFirst().orElseThrow();
      SimNode asked = far.nodes.get((leader.index() + 1) % far.nodes.size());
      far.network.slow(leader.index(), asked.index(), Duration.ofMillis(130).toNanos());
      long term = term(far);
      Response done =
          Members.answer(far, Request.of(Command.MEMBER_TRANSFER), List.of(far.address(asked.index())));
      far.pass(Duration.ofSeconds(2));
      SimNode next = far.nodes.stream().filter(Members::leads).findFirst().orElseThrow();
      assertThat(term(far)).as("seed " + seed).isEqualTo(term + 1);
      assertThat(done.message()).isEqualTo(next.name() + " leads");
    }
  }

  private static long term(Distance far) {
    return requireNonNull(Members.answer(far, Request.of(Command.STATUS)).status()).term();
  }

  private static Response transfer(Distance far, SimNode from, SimNode to) {
    Request request = Request.about(Command.MEMBER_TRANSFER, to.name());
    return Members.answer(far, request, List.of(far.address(from.index())));
  }

  private static void killWhenItStands(Distance far, SimNode leader, SimNode successor) {
    if (Members.leads(leader)) {
      far.timeline.after(TICK, () -> killWhenItStands(far, leader, successor));
    } else {
      successor.killDaemon();
    }
  }
}
