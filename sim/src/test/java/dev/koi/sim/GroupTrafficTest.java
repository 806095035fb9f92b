package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.GroupsConfig;
import dev.koi.config.Loader;
import dev.koi.core.message.Action;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.core.message.ReportSync;
import dev.koi.core.message.StateSync;
import dev.koi.core.name.GroupName;
import dev.koi.node.base.Settings;
import dev.koi.wire.frame.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What three electors and a runner send with 200 groups. {@link Distance#pass} fails on two
 * masters.
 */
class GroupTrafficTest {

  private static final int GROUPS = 200;

  private final MessageTap tap = new MessageTap();
  private final List<GroupName> names = new ArrayList<>();

  @Test
  @Tag("slow")
  void messagesStayBoundedThroughAFailoverAndTheReturnOfARunner() {
    Distance far = cluster();
    awaitMasters(far, far.nodes);
    SimNode runner = far.nodes.getLast();
    assertThat(names).anyMatch(runner.scripts()::isMaster);

    runner.crash();
    awaitMasters(far, far.nodes.subList(0, 3));
    runner.powerOn();
    runner.startDaemon();
    far.pass(Duration.ofSeconds(2));
    assertThat(runner.inspect().agreed()).isEqualTo(far.nodes.getFirst().inspect().agreed());

    assertThat(tap.of(StateSync.Page.class)).hasSizeGreaterThan(1);
    for (MessageTap.Sent sent : tap.sent) {
      assertThat(sent.bytes())
          .as(sent.message().getClass().getName())
          .isLessThanOrEqualTo(limit(sent));
    }
    assertNewsIsRarelyRepeated();

    tap.sent.clear();
    far.pass(Duration.ofSeconds(1));
    assertThat(tap.of(Message.Sync.class)).as("deltas of a quiet cluster").isEmpty();

    assertUnansweredRenewalsAreSpacedOut(far);
  }

  /** With 200 groups in the cluster a node repeats three times in an interval, not every 10 ms. */
  private void assertUnansweredRenewalsAreSpacedOut(Distance far) {
    SimNode follower =
        far.nodes.stream()
            .filter(node -> node.inspect().claim() instanceof Claim.Following)
            .findFirst()
            .get();
    GroupName group = names.stream().filter(follower.scripts()::isMaster).findFirst().get();
    far.nodes.forEach(other -> far.network.cut(follower.index(), other.index(), 0, true));
    far.pass(Duration.ofMillis(150));
    tap.sent.clear();
    far.pass(Duration.ofMillis(100));
    long nonces =
        tap.of(Message.RenewalBatch.class).stream()
            .flatMap(sent -> ((Message.RenewalBatch) sent.message()).entries().stream())
            .filter(renew -> renew.group().equals(group))
            .distinct()
            .count();
    assertThat(nonces).isBetween(1L, 4L);
  }

  private static int limit(MessageTap.Sent sent) {
    Message message = sent.message();
    if (message instanceof Message.Letter) {
      return Frame.MAX_MESSAGE; // the log has its own limit and window
    }
    if (message instanceof StateSync
        || message instanceof ReportSync
        || message instanceof Message.News) {
      return 9 * 1024;
    }
    if (message instanceof Message.Declare) {
      return 16 * 1024;
    }
    return message instanceof Message.Heartbeat ? 600 : Frame.MAX_WHOLE;
  }

  private void assertNewsIsRarelyRepeated() {
    Set<List<Object>> distinct = new HashSet<>();
    int items = 0;
    for (MessageTap.Sent sent : tap.of(Message.News.class)) {
      Message.News news = (Message.News) sent.message();
      for (int i = 0; i < news.items().size(); i++) {
        distinct.add(List.of(news.start(), sent.to(), news.first() + i));
        items++;
      }
    }
    assertThat(distinct).hasSizeGreaterThan(GROUPS);
    assertThat(items).isLessThan(2 * distinct.size());
  }

  private void awaitMasters(Distance far, List<SimNode> nodes) {
    for (int i = 0; i < 100 && !haveMasters(nodes); i++) {
      far.pass(Duration.ofMillis(200));
    }
    assertThat(haveMasters(nodes)).as("every group has a master").isTrue();
  }

  private boolean haveMasters(List<SimNode> nodes) {
    return names.stream()
        .allMatch(group -> nodes.stream().anyMatch(node -> node.scripts().isMaster(group)));
  }

  private Distance cluster() {
    StringBuilder text =
        new StringBuilder("cluster {\n password secret-enough\n electors \"a, b, c\"\n}\n");
    for (int i = 0; i < GROUPS; i++) {
      names.add(new GroupName("group-" + i));
      text.append("group ").append(names.getLast()).append(" {\n profile normal\n}\n");
    }
    GroupsConfig groups = Loader.parse("koi.conf", text.toString()).configuration().groups();
    var services = List.of(Distance.service("s", null, EnumSet.of(Action.PROMOTE, Action.DEMOTE)));
    Distance far = new Distance(1, new Site(4, 3, services, true, false, true, false, 0), null);
    far.configures = settings -> with(settings, groups);
    far.gives = tap::attach;
    far.nodes.forEach(SimNode::killDaemon);
    far.nodes.forEach(SimNode::startDaemon);
    return far;
  }

  private static Settings with(Settings s, GroupsConfig groups) {
    Configuration c = s.configuration();
    Configuration next =
        new Configuration(c.node(), c.cluster(), c.service(), c.time(), c.fence(), groups);
    return new Settings(
        next, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }
}
