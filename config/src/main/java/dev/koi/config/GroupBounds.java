package dev.koi.config;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Outage;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The bounds of the named groups. Groups with the same bounds share an entry, so 200 stay readable.
 */
final class GroupBounds {

  private static final int WIDTH = 100;

  private GroupBounds() {}

  static List<String> describe(GroupsConfig groups, Duration election) {
    Map<String, List<GroupName>> byBounds = new LinkedHashMap<>();
    groups
        .sections()
        .forEach((name, group) -> {
          if (!name.equals(GroupName.DEFAULT)) {
            byBounds.computeIfAbsent(bounds(group, election), _ -> new ArrayList<>()).add(name);
          }
        });
    List<String> lines = new ArrayList<>();
    byBounds.forEach((bounds, names) -> {
      StringBuilder line = new StringBuilder(names.size() == 1 ? "group" : "groups");
      for (GroupName name : names) {
        if (line.length() + name.text().length() > WIDTH) {
          lines.add(line.toString());
          line = new StringBuilder("   ");
        }
        line.append(' ').append(name).append(name.equals(names.getLast()) ? ':' : ',');
      }
      lines.add(line + " " + bounds);
    });
    return lines;
  }

  private static String bounds(GroupConfig group, Duration election) {
    Timing lease = group.lease();
    String kind = "class " + lease.kind().word();
    if (group.leaseFromScript()) {
      return kind
          + "; the script's timeout and stop_timeout set the lease (`koi package status` shows it)";
    }
    Outage outage = Outage.of(lease, election);
    return "%s; a master elsewhere within %s + %s`promote`; `demote` may take %s on a lost lease%s"
        .formatted(
            kind,
            Durations.text(outage.silentLeader()),
            lease.kind() == GroupClass.FENCE ? "the fence agent's time + " : "",
            Durations.text(lease.demoteBound()),
            outage.isLeaderMissed(lease) ? "; a lost leader demotes it" : "");
  }
}
