package dev.koi.node.membership;

import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.ReportSync;
import dev.koi.core.name.GroupName;
import dev.koi.wire.datagram.SyncFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** This node's latest report, and the sequence number at which each group in it last changed. */
public final class ReportLog {

  /**
   * The groups in one part of a delta. A single group may be larger, and then has a part to itself.
   */
  static final int PART_BYTES = 8 * 1024;

  private static final int TAG_AND_LENGTH = 4;

  private Report latest = new Report(1, List.of(), Safeguards.NONE);
  private List<GroupReport> given = List.of();
  private long decisive;

  /** Includes the groups that are no longer reported. */
  private final SortedMap<GroupName, Long> changedAt = new TreeMap<>();

  /** Before the first update: continues behind a predecessor's last sequence number. */
  public void resume(long sequence) {
    latest = new Report(sequence + 1, List.of(), Safeguards.NONE);
  }

  public Report latest() {
    return latest;
  }

  /** The last sequence number at which something changed that electors decide by. */
  long decisive() {
    return decisive;
  }

  /**
   * Takes the present state. The sequence number rises unless only the ages of failures have
   * changed.
   */
  @SuppressWarnings(
      "ReferenceEquality") // what is unchanged keeps its identity, and is skipped unread
  public Report update(List<GroupReport> groups, Safeguards guards) {
    boolean matters = !guards.equals(latest.guards());
    boolean same = groups == given || groups.equals(given);
    given = groups;
    if (!matters && same) {
      return latest;
    }
    Report next = new Report(latest.sequence() + 1, groups, guards, latest.health());
    boolean changed = matters;
    int kept = 0;
    for (GroupReport group : next.groups()) {
      GroupReport before = latest.group(group.group());
      kept += before == null ? 0 : 1;
      if (before == null || (before != group && !ageless(before).equals(ageless(group)))) {
        changedAt.put(group.group(), next.sequence());
        changed = true;
        matters |=
            before == null
                || !ageless(before).withoutDetails().equals(ageless(group).withoutDetails());
      }
    }
    if (kept < latest.groups().size()) {
      changed = true;
      matters = true;
      for (GroupReport before : latest.groups()) {
        if (next.group(before.group()) == null) {
          changedAt.put(before.group(), next.sequence());
        }
      }
    }
    latest = changed ? next : new Report(latest.sequence(), groups, guards, latest.health());
    decisive = matters ? latest.sequence() : decisive;
    return latest;
  }

  /** The node's own problems go with the next report; no failover waits for them. */
  public void update(NodeHealth health) {
    if (!health.equals(latest.health())) {
      latest = new Report(latest.sequence() + 1, latest.groups(), latest.guards(), health);
    }
  }

  boolean hasNamedGroups() {
    return latest.groups().size() > (latest.group(GroupName.DEFAULT) == null ? 0 : 1);
  }

  /**
   * The report that a level 1 elector may see: it would grant any other group as if it were
   * default.
   */
  Report ofDefault() {
    if (!hasNamedGroups()) {
      return latest;
    }
    GroupReport group = latest.group(GroupName.DEFAULT);
    return new Report(
        latest.sequence(),
        group == null ? List.of() : List.of(group),
        latest.guards(),
        latest.health());
  }

  /** What has changed after report {@code base}, in one part or more; everything if that is 0. */
  List<ReportSync.Delta> delta(long start, long transfer, long base) {
    List<Part> parts = new ArrayList<>(List.of(new Part()));
    int used = 0;
    for (Map.Entry<GroupName, Long> entry : changedAt.entrySet()) {
      if (entry.getValue() <= base) {
        continue;
      }
      GroupReport group = latest.group(entry.getKey());
      if (group == null && base == 0) {
        continue;
      }
      int size =
          TAG_AND_LENGTH
              + (group == null ? entry.getKey().text().length() : SyncFields.size(group));
      if (used > 0 && used + size > PART_BYTES) {
        parts.add(new Part());
        used = 0;
      }
      used += size;
      if (group == null) {
        parts.getLast().removed.add(entry.getKey());
      } else {
        parts.getLast().groups.add(group);
      }
    }
    List<ReportSync.Delta> messages = new ArrayList<>();
    for (Part part : parts) {
      Report changed = new Report(latest.sequence(), part.groups, latest.guards(), latest.health());
      messages.add(
          new ReportSync.Delta(
              start, transfer, base, messages.size(), parts.size(), changed, part.removed));
    }
    return messages;
  }

  private static final class Part {
    private final List<GroupReport> groups = new ArrayList<>();
    private final List<GroupName> removed = new ArrayList<>();
  }

  /** The time since a failure grows by itself: the elector adds the age of the report. */
  private static GroupReport ageless(GroupReport group) {
    return group.sinceFailure() == null ? group : group.since(Duration.ZERO);
  }
}
