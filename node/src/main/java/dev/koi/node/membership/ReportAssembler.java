package dev.koi.node.membership;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.ReportSeen;
import dev.koi.core.message.ReportSync;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns report deltas into whole reports. Nothing of a delta is visible before all of it has
 * arrived.
 */
public final class ReportAssembler {

  private final MessageSender sender;

  /** The parts that have arrived of each node's incomplete delta, in order; never an empty list. */
  private final Map<NodeId, List<ReportSync.Delta>> incomplete = new HashMap<>();

  public ReportAssembler(MessageSender sender) {
    this.sender = sender;
  }

  /**
   * Takes a part, and asks for the next one if there is one.
   *
   * @return the peer's new report, which the caller records and acknowledges; null if there is none
   *     yet
   */
  public @Nullable Report receive(Peer from, ReportSync.Delta part, Moment now) {
    if (part.start() != from.card().incarnation().start()) {
      return null;
    }
    Report known = from.report();
    long sequence = known == null ? 0 : known.sequence();
    if (sequence >= part.changed().sequence() || sequence < part.base()) {
      sender.send(
          from.id(), sequence < part.base() ? ReportSeen.NONE : new ReportSeen(sequence), now);
      return null;
    }
    List<ReportSync.Delta> parts = incomplete.get(from.id());
    if (parts == null
        || parts.getFirst().start() != part.start()
        || parts.getFirst().transfer() < part.transfer()) {
      parts = new ArrayList<>();
    } else if (parts.getFirst().transfer() > part.transfer()) {
      return null;
    }
    if (part.index() == parts.size()) {
      parts.add(part);
      incomplete.put(from.id(), parts);
    }
    if (parts.size() < part.count()) {
      sender.send(from.id(), new ReportSync.Next(part.transfer(), parts.size()), now);
      return null;
    }
    incomplete.remove(from.id());
    return merge(from, parts, now);
  }

  private static Report merge(Peer from, List<ReportSync.Delta> parts, Moment now) {
    Map<GroupName, GroupReport> groups = new TreeMap<>();
    Report known = from.report();
    if (known != null && parts.getFirst().base() != 0) {
      for (GroupReport group : known.groups()) {
        // The age of a failure counts from the arrival of the report, which is now another one.
        Duration age = group.sinceFailure() == null ? null : from.sinceFailure(group.group(), now);
        groups.put(group.group(), age == null ? group : group.since(age));
      }
    }
    for (ReportSync.Delta part : parts) {
      part.removed().forEach(groups::remove);
      part.changed().groups().forEach(group -> groups.put(group.group(), group));
    }
    Report head = parts.getFirst().changed();
    return new Report(head.sequence(), List.copyOf(groups.values()), head.guards(), head.health());
  }
}
