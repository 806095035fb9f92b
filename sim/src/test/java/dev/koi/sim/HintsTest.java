package dev.koi.sim;

import static dev.koi.sim.GroupCluster.section;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.WhyView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Answers name the nodes and groups that they are about, and the command that helps. */
class HintsTest {

  private final GroupCluster cluster = new GroupCluster(section("web", "prefer \"a, b, c\""));

  @Test
  void whyListsAnElectorThatWasStoppedInGoodOrder() {
    cluster.settle();
    cluster.node("c").tell(new Event.Stop("simulated SIGTERM"));
    cluster.settle();
    assertThat(cluster.status().nodes())
        .extracting(StatusView.Node::name)
        .containsExactly("a", "b");
    assertThat(why().nodes()).hasSize(3).endsWith(new WhyView.Node("c", false, "not heard"));
  }

  @Test
  void aGroupInPlaceOfANodeIsCalledAGroup() {
    Map.of(
            Command.STATUS, "`koi status --group web`",
            Command.EVENTS, "`koi events --group web`",
            Command.STOP, "`koi stop NODE --group web`",
            Command.PROMOTE, "`koi promote NODE --group web`",
            Command.DRAIN, "`koi move web NODE`")
        .forEach((command, hint) -> {
          Response answer = cluster.ask(Request.about(command, "web"));
          assertThat(answer.refusal()).as(answer.message()).isEqualTo(Refusal.UNKNOWN_NODE);
          assertThat(answer.message())
              .startsWith("no node web is known in this cluster: web is a group")
              .contains(hint);
        });
    assertThat(cluster.ask(Request.about(Command.DRAIN, "x")).message())
        .isEqualTo("no node x is known in this cluster");
  }

  @Test
  void aNodeInPlaceOfAGroupGetsTheHintForItsCommand() {
    Response answer = cluster.ask(Request.ofGroup(Command.WHY, "b", null));
    assertThat(answer.refusal()).isEqualTo(Refusal.UNKNOWN_GROUP);
    assertThat(answer.message()).contains("`koi status b`", "`koi why`").doesNotContain("move");
    assertThat(cluster.ask(Request.ofGroup(Command.MOVE, "b", "web")).message())
        .contains("`koi move web b`");
  }

  @Test
  void hintsNameTheNodeAndTheGroup() {
    cluster.settle();
    cluster.order(Request.about(Command.DRAIN, "c"));
    cluster.order(Request.ofGroup(Command.STOP, "web", "b"));
    List<String> hints = List.of("koi undrain c ", "koi start b --group web ");
    assertThat(why().nodes().toString()).contains(hints);
    assertThat(cluster.group("web").candidates().toString()).contains(hints);

    cluster.order(Request.ofGroup(Command.STOP, "web", "a"));
    cluster.settle();
    assertThat(why().blockers().toString()).contains("`koi group show web`");
    cluster.order(Request.ofGroup(Command.START, "web", "b"));
    cluster.settle();
    assertThat(why().master()).isEqualTo("b");
  }

  @Test
  void maintenanceIsNotCalledOverWhileAGroupIsInIt() {
    cluster.settle();
    cluster.order(Request.maintenance(true, "web", null, Duration.ZERO));
    String left = "\nstill in maintenance: group web\nnext: koi maintenance off --group web";
    assertThat(cluster.order(Request.maintenance(false)))
        .isEqualTo("the cluster as a whole is not in maintenance" + left);
    cluster.order(Request.maintenance(true));
    assertThat(cluster.order(Request.maintenance(false)))
        .isEqualTo("maintenance of the whole cluster is over" + left);
    assertThat(cluster.order(Request.maintenance(false, "web", null, Duration.ZERO)))
        .isEqualTo("maintenance of group web is over");
  }

  private WhyView.Group why() {
    return requireNonNull(cluster.ask(Request.ofGroup(Command.WHY, "web", null)).why())
        .groups()
        .getFirst();
  }
}
