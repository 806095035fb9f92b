package dev.koi.core.runner;

import dev.koi.core.name.NodeId;
import dev.koi.core.service.ServiceType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The virtual IPs of a group whose connections are reset after a change of master.
 *
 * @param promoted how many of them this node has added
 * @param holder null if the group has none
 */
public record TrackedAddresses(List<String> all, int promoted, @Nullable NodeId holder) {

  public static final TrackedAddresses NONE = new TrackedAddresses(List.of(), 0, null);

  public TrackedAddresses {
    all = List.copyOf(all);
  }

  public static TrackedAddresses of(RunnerState state, @Nullable NodeId holder) {
    List<String> all = new ArrayList<>();
    int promoted = 0;
    for (ServiceRun service : state.services().values()) {
      if (service.spec().options().type() instanceof ServiceType.Vip vip
          && vip.resetsConnections()) {
        vip.addresses().forEach(each -> all.add(each.address()));
        promoted += service.phase() instanceof Phase.Promoted ? vip.addresses().size() : 0;
      }
    }
    return all.isEmpty() ? NONE : new TrackedAddresses(all, promoted, holder);
  }
}
