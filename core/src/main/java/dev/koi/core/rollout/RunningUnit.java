package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import java.util.List;

/**
 * A systemd unit that runs on a node without koi, and that a change gives to a service.
 *
 * @param names the active ones among that unit, its triggers and its parts; at least one
 * @param masterOnly whether the service has the role master
 */
public record RunningUnit(
    GroupName group, ServiceName service, NodeName node, List<String> names, boolean masterOnly) {

  public RunningUnit {
    names = List.copyOf(names);
  }

  String name() {
    return names.getFirst();
  }

  String startAdvice() {
    return "run `systemctl start %s` on %s".formatted(String.join(" ", names), node);
  }

  String startAdviceAfterRemoval() {
    return startAdvice() + " once it runs nowhere";
  }
}
