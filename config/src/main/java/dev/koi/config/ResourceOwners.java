package dev.koi.config;

import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether koi.conf gives an address, mount or unit to something other than a group's
 * services.
 */
public final class ResourceOwners {

  private ResourceOwners() {}

  /** The endpoint's address, as {@link Leftover#key} spells it. */
  public static String key(Configuration.Endpoint endpoint) {
    return Leftover.named(endpoint.host().replaceFirst("%.*", "")).key();
  }

  /**
   * What else has the resource, as a clause such as "is a leftover of group web"; null if nothing
   * has.
   *
   * @param resource as {@link Leftover#key} spells it
   */
  public static @Nullable String otherUse(
      Configuration configuration, GroupName group, String resource) {
    for (Configuration.Endpoint endpoint : configuration.cluster().transport()) {
      if (key(endpoint).equals(resource)) {
        return "is a node's own address in cluster.transport";
      }
    }
    if (resource.equals(configuration.cluster().gateway())) {
      return "is the gateway of cluster.tiebreak";
    }
    Map<GroupName, List<Leftover>> leftovers = new TreeMap<>();
    leftovers.put(GroupName.DEFAULT, configuration.node().guards().leftovers());
    configuration
        .groups()
        .sections()
        .forEach((name, section) -> leftovers.put(name, section.leftovers()));
    leftovers.remove(group);
    for (Map.Entry<GroupName, List<Leftover>> other : leftovers.entrySet()) {
      if (other.getValue().stream().anyMatch(leftover -> leftover.key().equals(resource))) {
        return "is a leftover of group " + other.getKey();
      }
    }
    return null;
  }
}
