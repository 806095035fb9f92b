package dev.koi.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.collect.Bytes;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.TrackedAddresses;
import dev.koi.core.time.Moment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GroupConnectionsTest {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final List<String> ADDRESSES = List.of("192.0.2.10");

  private final Random random = new Random(1);
  private final Map<NodeId, Node> running = new LinkedHashMap<>();
  private final Node a = new Node("a");
  private final Node b = new Node("b");
  private final Node c = new Node("c");
  private Moment now = Moment.ofMillis(0);
  private int lossPercent;
  private int updates;
  private String outsider = "";

  private final class Node {
    final NodeId id;
    final GroupConnections group;
    final List<SocketOrder> orders = new ArrayList<>();

    Node(String name) {
      id = new NodeId(new UUID(1, name.charAt(0)));
      group = new GroupConnections(GroupName.DEFAULT, id, new NodeName(name), random.nextLong());
      running.put(id, this);
    }

    void lists(int page, int client) {
      group.listed(page, Bytes.wrap(ByteBuffer.allocate(1000).putInt(client).array()), now);
    }

    List<Integer> resets() {
      return orders.stream()
          .filter(SocketOrder.Reset.class::isInstance)
          .map(order -> ((SocketOrder.Reset) order).entries().view().getInt())
          .toList();
    }
  }

  private void promote(Node master) {
    for (Node node : running.values()) {
      var addresses = new TrackedAddresses(ADDRESSES, node.equals(master) ? 1 : 0, master.id);
      node.orders.addAll(node.group.update(addresses, now));
    }
  }

  private void run(long millis) {
    for (long i = 0; i < millis; i += 5) {
      now = now.plus(Duration.ofMillis(5));
      for (Node node : running.values()) {
        Moment due = node.group.due();
        if (due != null && !now.isBefore(due)) {
          var send = node.group.send(name -> !name.text().equals(outsider), INTERVAL, now);
          updates += send.message().update() == null ? 0 : 1;
          Node to = running.get(send.to());
          if (to != null && random.nextInt(100) >= lossPercent) {
            to.orders.addAll(to.group.received(node.id, send.message(), INTERVAL, now));
          }
        }
      }
    }
  }

  private void serveClientOnA() {
    promote(a);
    run(100);
    a.lists(0, 7);
    run(100);
  }

  @Test
  void onlyTheNextMasterResetsAndOnlyTheLatestPagesAlsoIfMessagesAreLost() {
    lossPercent = 30;
    promote(a);
    Map<Integer, Integer> latest = new LinkedHashMap<>();
    for (int client = 0; client < 500; client++) {
      int page = random.nextInt(128);
      latest.put(page, client);
      a.lists(page, client);
      run(5);
    }
    run(10_000);
    assertThat(b.orders).isEmpty();
    running.remove(a.id);
    promote(b);
    assertThat(b.resets()).containsExactlyInAnyOrderElementsOf(latest.values());
    assertThat(a.resets()).isEmpty();
    assertThat(c.orders).isEmpty();
  }

  @Test
  void aListOutlastsASecondFailover() {
    serveClientOnA();
    running.remove(a.id);
    promote(b);
    b.lists(0, 8);
    run(100);
    running.remove(b.id);
    promote(c);
    assertThat(c.resets()).containsExactly(7, 8);
  }

  @Test
  void aMasterThatRebootedGetsItsListBack() {
    serveClientOnA();
    Node rebooted = new Node("a");
    promote(rebooted);
    run(1_100);
    assertThat(rebooted.resets()).containsExactly(7);
  }

  @Test
  void aStandbyThatRestartedIgnoresPagesThatWouldLeaveAGap() {
    serveClientOnA();
    running.remove(c.id);
    Node restarted = new Node("b");
    a.lists(1, 8);
    run(100);
    promote(restarted);
    assertThat(restarted.resets()).containsExactly(7, 8);
  }

  @Test
  void theFinalListOfAMoveAddsToTheEarlierOne() {
    serveClientOnA();
    promote(b);
    assertThat(a.orders.getLast()).isInstanceOf(SocketOrder.ListFinally.class);
    a.lists(0, 8);
    run(100);
    assertThat(b.resets()).containsExactly(7, 8);
  }

  @Test
  void allNodesDropAListAfterItsResets() {
    serveClientOnA();
    promote(b);
    run(GroupConnections.RESETTING.toMillis() + 3_000);
    assertThat(running.values()).allMatch(node -> node.group.bytes() == 0);
  }

  @Test
  void manyMovesKeepTheNewestListsOnly() {
    for (int client = 0; client < 40; client++) {
      Node master = client % 2 == 0 ? a : b;
      promote(master);
      master.lists(0, client);
      run(100);
    }
    promote(c);
    assertThat(c.resets()).containsExactly(32, 33, 34, 35, 36, 37, 38, 39);
  }

  @Test
  void pagesAreNeitherRepeatedNorSentToASilentNodeForLong() {
    serveClientOnA();
    running.remove(c.id);
    a.lists(0, 8);
    run(2_000);
    updates = 0;
    a.lists(0, 9);
    run(5_000);
    assertThat(updates).isEqualTo(1);
  }

  @Test
  void aNodeOutsideTheGroupGetsNoPages() {
    outsider = "c";
    serveClientOnA();
    assertThat(b.group.bytes()).isPositive();
    assertThat(c.group.bytes()).isZero();
  }
}
