package dev.koi.node.admin;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.message.Message.Answer;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.port.Entropy;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.node.status.StatusBuilder;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Answers {@code koi local}. With a group it adds that group's lease, which {@code koi exec} asks
 * for. Only a request without a group and without {@code summary} waits for the {@link
 * LeaderNodeList}.
 */
public final class LocalHandler implements RequestHandler {

  private final ClusterView cluster;
  private final StatusBuilder status;
  private final Function<GroupName, LeaseView> leases;
  private final LeaderNodeList nodes;
  private final List<Reply> waiting = new ArrayList<>();

  public LocalHandler(
      ClusterView cluster,
      StatusBuilder status,
      Function<GroupName, LeaseView> leases,
      Post post,
      Entropy entropy) {
    this.cluster = cluster;
    this.status = status;
    this.leases = leases;
    this.nodes = new LeaderNodeList(cluster, post, entropy);
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.LOCAL);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    String name = request.group();
    if (name == null && request.summary()) {
      reply.with(Response.local(status.local(now)));
    } else if (name == null) {
      nodes.refresh(now);
      waiting.add(reply);
      step(now);
    } else if (isUnknown(new GroupName(name))) {
      reply.with(
          Response.refused(
              Refusal.UNKNOWN_GROUP,
              "No group "
                  + name
                  + " is known in this cluster: `koi group list` shows the groups."));
    } else {
      reply.with(Response.local(status.local(now).with(leases.apply(new GroupName(name)))));
    }
  }

  @Override
  public boolean answered(Answer answer, Moment now) {
    boolean mine = nodes.answered(answer);
    step(now);
    return mine;
  }

  @Override
  public void step(Moment now) {
    nodes.step(now);
    if (!waiting.isEmpty() && !nodes.isRefreshing()) {
      LocalView own = status.local(now);
      replyToAll(Response.local(own.withNodes(nodes.addedTo(own.nodes()))));
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    return nodes.nextWake(atLatest);
  }

  @Override
  public void close() {
    replyToAll(Outcomes.stopping());
  }

  private void replyToAll(Response response) {
    List<Reply> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(reply -> reply.with(response));
  }

  /**
   * A mistyped name must not look like a standby. A node that has heard no leader yet cannot tell.
   */
  private boolean isUnknown(GroupName group) {
    Agreed agreed = cluster.agreed();
    return agreed.revision() > 0
        && !agreed.spec().isDeclared(group)
        && !agreed.groups().containsKey(group)
        && !cluster.self().configuration().groups().sections().containsKey(group);
  }
}
