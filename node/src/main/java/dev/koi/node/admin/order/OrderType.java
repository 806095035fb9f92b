package dev.koi.node.admin.order;

import dev.koi.config.Configuration;
import dev.koi.core.elector.Situation;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A family of orders that act on the same thing. {@link Plans} lists the families. */
public interface OrderType {

  Set<Command> commands();

  /**
   * What the order changes, or why it is refused.
   *
   * @param group the group that the request names, which is known to exist; null if it names none
   */
  Plan plan(Request request, @Nullable GroupName group, Situation at);

  /** The time-outs of the scripts that the order waits for, added up. */
  default Duration scriptBudget(Command command, Configuration.Service service) {
    return Duration.ZERO;
  }

  /** Whether a later order of this family makes an unfinished one pointless. */
  default boolean replaces(Plan.Accepted later, Plan.Accepted earlier) {
    return false;
  }

  /** False for an order that neither replaces another nor is replaced. */
  default boolean canConflict(Command command) {
    return true;
  }

  /** Whether its orders are taken while the cluster or their group is in maintenance. */
  default boolean isAllowedInMaintenance() {
    return false;
  }

  /** The order as it is typed, for the log. {@code FailoverAssembly} reads this form in events. */
  default String describe(Request request) {
    String node = request.node() == null ? "" : " " + request.node();
    String group = request.group() == null ? "" : " " + request.group();
    String arguments =
        request.command().needsGroup()
            ? group + node
            : node + (group.isEmpty() ? "" : " --group" + group);
    return request.command().word()
        + arguments
        + (request.zone() == null ? "" : " --zone " + request.zone())
        + (request.acceptDataLoss() ? " --accept-data-loss" : "");
  }
}
