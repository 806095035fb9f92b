package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A services folder that cannot be read, as on a file server that does not answer, is no empty one. */
class UnreadFolderTest {

  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Event.Unread STALE = new Event.Unread(GroupName.DEFAULT, "a stale file handle", false);

  @Test
  void itsMasterGoesOn() {
    Distance far = new Distance(1);
    SimNode master = far.master();
    master.tell(STALE);
    far.said.clear();
    far.pass(SOON);
    assertThat(master.scripts().isMaster()).isTrue();
    assertThat(far.said).noneMatch(line -> line.startsWith("s demote") || line.startsWith("s stop"));
  }

  /** The leader answers, and cannot know it: who looks for the reason does so on the broken machine. */
  @Test
  void statusSaysSoWhoeverOfTheNodesIsAsked() throws MalformedResponse {
    Distance far = new Distance(1);
    for (SimNode node : far.nodes) {
      node.tell(STALE);
      far.pass(Duration.ofSeconds(1));
      assertThat(problems(far, node))
          .filteredOn(problem -> node.name().equals(problem.node()))
          .anyMatch(problem -> problem.text().contains("a stale file handle"));
    }
  }

  /** A folder that was not copied fails nowhere: it must be seen before that node is master. */
  @Test
  void statusNamesWhoLacksAService() throws MalformedResponse {
    Distance far = new Distance(1);
    SimNode master = far.master();
    SimNode bare = far.nodes.stream().filter(node -> node != master).findFirst().orElseThrow();
    assertThat(problems(far, master)).noneMatch(problem -> problem.text().contains("lacks"));
    bare.tell(new Event.Found(GroupName.DEFAULT, List.of(), List.of(), List.of()));
    far.pass(SOON);
    assertThat(problems(far, master))
        .anyMatch(p -> bare.name().equals(p.node()) && p.text().startsWith("it lacks s, which others have"));
  }

  /** Nor does it wait for services that it has never seen when it is to end. */
  @Test
  void aNodeThatNeverReadItIsNoCandidate() {
    Distance far = new Distance(1);
    SimNode master = far.master();
    SimNode blind = far.nodes.stream().filter(node -> node != master).findFirst().orElseThrow();
    blind.killDaemon();
    blind.folder = STALE;
    blind.startDaemon();
    far.pass(SOON);
    for (SimNode node : far.nodes) {
      if (node != blind) {
        far.ask(Request.about(Command.STOP, node.name()), List.of(far.address(node.index())));
      }
    }
    far.pass(SOON);
    assertThat(far.said).noneMatch(line -> line.contains("granted to " + blind.name()));
    blind.tell(new Event.Stop("its machine is shut down"));
    far.pass(SOON);
    assertThat(blind.inspect()).as("it ended").isNull();
  }

  private static List<StatusView.Problem> problems(Distance far, SimNode asked) throws MalformedResponse {
    String line = Distance.line(far.ask(Request.of(Command.STATUS), List.of(far.address(asked.index()))));
    return requireNonNull(ApiJson.response(line).status()).problems();
  }
}
