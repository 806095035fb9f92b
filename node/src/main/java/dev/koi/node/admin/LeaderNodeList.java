package dev.koi.node.admin;

import dev.koi.core.message.Message.Answer;
import dev.koi.core.message.Message.Ask;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.port.Entropy;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The names of the nodes that the leader knows, for {@code koi local} on a runner that does not
 * hear them all. That command must work without a leader, so the last list is used if no answer
 * comes soon.
 */
final class LeaderNodeList {

  private static final Duration RESEND = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofMillis(200);

  private final ClusterView cluster;
  private final Post post;
  private final Entropy entropy;
  private List<String> names = List.of();
  private @Nullable Query query;

  private record Query(long id, Moment resendAt, Moment until) {}

  LeaderNodeList(ClusterView cluster, Post post, Entropy entropy) {
    this.cluster = cluster;
    this.post = post;
    this.entropy = entropy;
  }

  /** Asks the leader, if that can add names and no query is under way. */
  void refresh(Moment now) {
    if (query == null && cluster.mayMissRunners() && cluster.hearsLeader(now)) {
      query = new Query(entropy.draw(), now, now.plus(TIMEOUT));
      step(now);
    }
  }

  boolean isRefreshing() {
    return query != null;
  }

  /** Returns whether it answers the query. */
  boolean answered(Answer answer) {
    if (query == null || query.id() != answer.id()) {
      return false;
    }
    query = null;
    try {
      LocalView leaders = ApiJson.response(answer.response()).local();
      names = leaders == null ? names : leaders.nodes();
    } catch (MalformedResponse _) {
      // The leader runs a version whose answer this one cannot read: as if it had not answered.
    }
    return true;
  }

  void step(Moment now) {
    Query open = query;
    if (open == null || now.isBefore(open.resendAt())) {
      return;
    }
    NodeId leader = cluster.leader();
    if (leader == null || !now.isBefore(open.until())) {
      query = null;
      return;
    }
    post.to(leader, new Ask(open.id(), ApiJson.write(Request.of(Command.LOCAL))), now);
    query = new Query(open.id(), now.plus(RESEND).min(open.until()), open.until());
  }

  Moment nextWake(Moment atLatest) {
    return query == null ? atLatest : atLatest.min(query.resendAt());
  }

  /** These names and the leader's, sorted. */
  List<String> addedTo(List<String> heard) {
    if (!cluster.mayMissRunners()) {
      return heard;
    }
    Set<String> own = new HashSet<>(heard);
    List<String> all = new ArrayList<>(heard);
    names.stream().filter(name -> !own.contains(name)).forEach(all::add);
    return all.stream().sorted().toList();
  }
}
