package dev.koi.node.controller;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.message.Message.OfEpoch;
import dev.koi.core.message.Message.Released;
import dev.koi.core.message.Message.Unconfirmed;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a guard's RELEASED or UNCONFIRMED until it is agreed (SAFETY G4). The guard may reach only
 * this elector, while there is no leader or the group has a pending change. One notice is kept for
 * each group, that of the highest epoch. Running daemons repeat their notices themselves.
 */
final class PendingNotices {

  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  private final Post post;
  private final Duration firstPause;
  private final SortedMap<GroupName, Entry> entries = new TreeMap<>();

  /**
   * A notice, and when it was last forwarded.
   *
   * @param pause until it is forwarded again. It grows, because the notice may never be agreed
   */
  private record Entry(OfEpoch notice, @Nullable NodeId sentTo, Moment sentAt, Duration pause) {

    boolean isDue(NodeId leader, Moment now) {
      return !leader.equals(sentTo) || now.since(sentAt).compareTo(pause) >= 0;
    }

    Entry sent(NodeId leader, Duration firstPause, Moment now) {
      Duration twice = pause.multipliedBy(2);
      Duration longer = twice.compareTo(MAX_PAUSE) < 0 ? twice : MAX_PAUSE;
      return new Entry(notice, leader, now, leader.equals(sentTo) ? longer : firstPause);
    }
  }

  PendingNotices(Post post, Duration firstPause) {
    this.post = post;
    this.firstPause = firstPause;
  }

  /** Keeps a notice, which the caller passes on to the present leader. */
  void add(OfEpoch notice, @Nullable NodeId leader, Moment now) {
    Entry before = entries.get(notice.group());
    if (before == null || replaces(notice, before.notice())) {
      entries.put(notice.group(), new Entry(notice, leader, now, firstPause));
    }
  }

  private static boolean replaces(OfEpoch notice, OfEpoch before) {
    boolean ends = notice instanceof Released && before instanceof Unconfirmed;
    return notice.epoch().isAfter(before.epoch())
        || (ends && notice.epoch().equals(before.epoch()));
  }

  /** Forwards the open notices to the leader, or returns them if this node leads. */
  List<OfEpoch> step(ClusterState state, Moment now) {
    if (entries.isEmpty()) {
      return List.of();
    }
    entries.values().removeIf(entry -> isSettled(entry.notice(), state.agreed()));
    NodeId leader = state.leader();
    if (leader == null) {
      return List.of();
    }
    if (state.leads()) {
      return entries.values().stream().map(Entry::notice).toList();
    }
    for (Entry entry : List.copyOf(entries.values())) {
      if (entry.isDue(leader, now)) {
        entries.put(entry.notice().group(), entry.sent(leader, firstPause, now));
        post.to(leader, entry.notice(), now);
      }
    }
    return List.of();
  }

  private static boolean isSettled(OfEpoch notice, Agreed agreed) {
    GroupState group = agreed.group(notice.group());
    if (!group.epoch().equals(notice.epoch())) {
      return group.epoch().isAfter(notice.epoch());
    }
    return group.holder() == null
        || (notice instanceof Unconfirmed && group.unconfirmed())
        || !group.holder().incarnation().equals(notice.holder());
  }
}
