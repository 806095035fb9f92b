package dev.koi.core.elector;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.RankingCheck;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The ranking checks of one group that do not pass on one node. A node of an earlier version
 * reports none: there a failing check fails its service.
 *
 * @param interval the longest of the failing ones
 */
public record RankingResults(
    List<ServiceName> failing, List<ServiceName> pending, int suspect, Duration interval) {

  /** By the node's last report. */
  public static RankingResults of(Peer peer, GroupName group) {
    GroupReport report = peer.group(group);
    List<ServiceName> failing = new ArrayList<>();
    List<ServiceName> pending = new ArrayList<>();
    int suspect = 0;
    Duration interval = Duration.ZERO;
    for (ServiceReport service : report == null ? List.<ServiceReport>of() : report.services()) {
      RankingCheck check = service.ranking();
      if (check == null) {
        continue;
      }
      switch (check.result()) {
        case FAILING -> {
          failing.add(service.name());
          interval = check.interval().compareTo(interval) > 0 ? check.interval() : interval;
        }
        case PENDING -> pending.add(service.name());
        case SUSPECT -> suspect++;
        case PASSING -> {}
      }
    }
    return new RankingResults(failing, pending, suspect, interval);
  }

  /** What candidates are compared by, the lowest first. A check without a result counts. */
  public int penalty() {
    return failing.size() + pending.size();
  }

  /** Whether fewer checks fail here than on the master, however the undecided ones turn out. */
  boolean isBetterThan(RankingResults master) {
    return penalty() + suspect < master.failing.size();
  }
}
