package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one node's script {@code upgrade} says about an {@link Upgrade} before it begins.
 *
 * @param from the version that the node's data has
 * @param parameters those of the service that a conversion changes, each as {@code NAME=VALUE}
 * @param pauseSeconds how long writes will probably stop; null if it does not say
 * @param copySeconds how long the copy for a standby will probably take; null if it does not say
 */
public record UpgradeOffer(
    NodeName node,
    GroupName group,
    ServiceName service,
    Upgrade.Way way,
    String from,
    List<String> parameters,
    @Nullable Long pauseSeconds,
    @Nullable Long copySeconds) {

  public UpgradeOffer {
    parameters = List.copyOf(parameters);
  }
}
