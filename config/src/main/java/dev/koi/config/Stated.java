package dev.koi.config;

import dev.koi.core.lease.Profile;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What files say, key by key, to be compared with what they say later. By what is meant, not by how it
 * is written: 3s and 3000 are the same, and so are a default and the same value written down.
 */
public final class Stated {

  /** Of files that leave everything as it is by default. */
  public static final Stated NOTHING =
      new Stated(new Values(), new Values(), Map.of(), Map.of(), false, Review.NONE);

  private final Map<Setting<?>, @Nullable Object> meant = new LinkedHashMap<>();
  private final Map<NodeName, FenceAgent> agents;
  private final Map<GroupName, GroupConfig> groups;
  private final boolean device;
  private final Review review;

  /**
   * What is written.
   *
   * @param group that of the flat services folder
   * @param device whether the guards feed a watchdog device
   */
  Stated(
      Values values,
      Values group,
      Map<NodeName, FenceAgent> agents,
      Map<GroupName, GroupConfig> groups,
      boolean device,
      Review review) {
    this.review = review;
    this.groups = groups;
    this.device = device;
    this.agents = agents;
    for (Setting<?> setting : Settings.ALL) {
      Values where = setting.section().equals(Settings.GROUP) ? group : values;
      Object written = where.find(setting);
      meant.put(setting, written == null ? setting.preset() : written);
    }
    Profile profile = group.or(GroupKeys.PROFILE, values.get(TimeSettings.PROFILE));
    meant.put(ClassSettings.KIND, group.or(ClassSettings.KIND, profile.lease().kind()));
  }

  public Review review() {
    return review;
  }

  /** See {@code node.cluster_scripts}. */
  public boolean takesClusterScripts() {
    return Boolean.TRUE.equals(meant.get(NodeSettings.CLUSTER_SCRIPTS));
  }

  private static boolean isGateway(@Nullable Object value) {
    return value instanceof TiebreakChoice choice && choice.gateway() != null;
  }

  /** The keys that mean something else there, in the order of the reference. */
  public List<Changed> changesTo(Stated next) {
    List<Changed> changes = new ArrayList<>();
    meant.forEach(
        (setting, before) -> {
          if (!Objects.equals(before, next.meant.get(setting))) {
            boolean gateway = isGateway(before) || isGateway(next.meant.get(setting));
            changes.add(new Changed(setting.name(), gateway ? OnReload.RESTART : setting.reload()));
          }
        });
    if (!agents.equals(next.agents)) {
      changes.add(new Changed("fence.node", OnReload.IN_PLACE));
    }
    SortedSet<GroupName> names = new TreeSet<>(groups.keySet());
    names.addAll(next.groups.keySet());
    names.remove(GroupName.DEFAULT); // compared key by key above
    for (GroupName name : names) {
      if (!Objects.equals(groups.get(name), next.groups.get(name))) {
        changes.add(new Changed(Changed.GROUP_SECTION + name, OnReload.IN_PLACE));
      }
    }
    if (next.device && !device && changes.stream().noneMatch(c -> c.effect() == OnReload.RESTART)) {
      changes.add(new Changed(ClassSettings.DEVICE.name(), OnReload.RESTART)); // guards open it as they start
    }
    return changes;
  }
}
