package dev.koi.node.admin;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.node.status.StatusBuilder;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Set;
import java.util.function.Function;

/**
 * Answers {@code koi local}. With a group it adds that group's lease, which {@code koi exec} asks
 * for.
 */
public final class LocalHandler implements RequestHandler {

  private final ClusterView cluster;
  private final StatusBuilder status;
  private final Function<GroupName, LeaseView> leases;

  public LocalHandler(
      ClusterView cluster, StatusBuilder status, Function<GroupName, LeaseView> leases) {
    this.cluster = cluster;
    this.status = status;
    this.leases = leases;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.LOCAL);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    String name = request.group();
    if (name == null) {
      reply.with(Response.local(status.local(now)));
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
