package dev.koi.services;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ImpliedLeftovers;
import dev.koi.core.service.ServiceOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds mounts of one node's groups that lie below each other. A demotion of the outer group would
 * unmount the inner one's disk, and a cut would kill its users.
 */
public final class NestedMounts {

  /** What resolves such a conflict. */
  public static final String ADVICE = "give one of them another mount point";

  private final Map<GroupName, List<Leftover>> groups = new TreeMap<>();

  /** The leftovers that koi.conf gives the group. */
  public static List<Leftover> declared(Configuration configuration, GroupName group) {
    GroupConfig section = configuration.groups().sections().get(group);
    if (section != null) {
      return section.leftovers();
    }
    return group.equals(GroupName.DEFAULT) ? configuration.node().guards().leftovers() : List.of();
  }

  /** The leftovers that a service names or implies. */
  public static List<Leftover> of(ServiceOptions options) {
    return Stream.concat(options.leftovers().stream(), ImpliedLeftovers.of(options).stream())
        .toList();
  }

  public void add(GroupName group, List<Leftover> leftovers) {
    groups.computeIfAbsent(group, _ -> new ArrayList<>()).addAll(leftovers);
  }

  public void forget(GroupName group) {
    groups.remove(group);
  }

  /** A sentence for each of these leftovers that lies below or above a mount of another group. */
  public List<String> conflicts(GroupName group, List<Leftover> leftovers) {
    List<String> found = new ArrayList<>();
    for (Leftover own : leftovers) {
      groups.forEach((other, theirs) -> {
        for (Leftover their : other.equals(group) ? List.<Leftover>of() : theirs) {
          if (own.isBelow(their)) {
            found.add(describe(own, group, their, other));
          } else if (their.isBelow(own)) {
            found.add(describe(their, other, own, group));
          }
        }
      });
    }
    return found.stream().distinct().toList();
  }

  private static String describe(Leftover inner, GroupName of, Leftover outer, GroupName owner) {
    return "%s of group %s lies below %s of group %s, whose demotion would unmount it"
        .formatted(inner, of, outer, owner);
  }
}
