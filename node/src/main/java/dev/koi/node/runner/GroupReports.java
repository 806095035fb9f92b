package dev.koi.node.runner;

import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest report of each group on this node. The list of them is rebuilt only after a change.
 */
final class GroupReports {

  /** With several groups, a new age is worth a new list only this often. */
  private static final Duration AGE_RESOLUTION = Duration.ofMillis(100);

  private final SortedMap<GroupName, GroupReport> reports = new TreeMap<>();
  private final SortedMap<GroupName, String> folderFailures = new TreeMap<>();

  /** The workers whose report has the age of a failure, which grows without an event. */
  private final Map<GroupName, GroupWorker> ageing = new LinkedHashMap<>();

  private @Nullable List<GroupReport> all;
  private @Nullable Moment aged;

  /** Sets the report of a group that has no worker; null removes it. */
  void put(GroupName group, @Nullable GroupReport report) {
    folderFailures.remove(group);
    ageing.remove(group);
    store(group, report);
  }

  /** Sets a worker's report; null: it reports nothing now. */
  void update(GroupWorker worker, @Nullable GroupReport report) {
    put(worker.group(), report);
    String failure = worker.folderFailure();
    if (failure != null) {
      folderFailures.put(worker.group(), failure);
    }
    if (report != null && report.sinceFailure() != null) {
      ageing.put(worker.group(), worker);
    }
  }

  private void store(GroupName group, @Nullable GroupReport report) {
    if (!Objects.equals(report, reports.get(group))) {
      reports.compute(group, (_, _) -> report);
      all = null;
    }
  }

  List<GroupReport> all(Moment now) {
    if (reports.size() == 1 || aged == null || now.since(aged).compareTo(AGE_RESOLUTION) >= 0) {
      age(now);
    }
    if (all == null) {
      all = List.copyOf(reports.values());
    }
    return all;
  }

  private void age(Moment now) {
    aged = now;
    for (GroupWorker worker : ageing.values()) {
      GroupReport report = reports.get(worker.group());
      Duration age = worker.reporter().sinceFailure(now);
      if (report != null && !Objects.equals(age, report.sinceFailure())) {
        store(worker.group(), report.since(age));
      }
    }
  }

  /** Another group whose services have this resource on this node; null if there is none. */
  @Nullable GroupName otherUser(String resource, GroupName asking) {
    for (GroupReport report : reports.values()) {
      if (!report.group().equals(asking) && report.resources().contains(resource)) {
        return report.group();
      }
    }
    return null;
  }

  List<String> folderFailures() {
    return List.copyOf(folderFailures.values());
  }
}
