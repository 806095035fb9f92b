package dev.koi.node.status;

import dev.koi.core.message.Failover;
import dev.koi.core.name.GroupName;
import dev.koi.core.status.Groups;
import dev.koi.node.events.FailoverRecorder;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.FailoversView;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.function.Predicate;

/** Answers {@code koi failovers} from this node's history. */
public record FailoverList(ClusterView cluster, FailoverRecorder recorder) {

  private static final Duration ONE_LOSS = Duration.ofSeconds(2);

  public Response response(Request request) {
    Integer last = request.explain() == null ? null : request.explain().last();
    int limit = last == null ? ExplainRequest.USUAL : last;
    List<Failover> found =
        recorder.history().entries().stream()
            .filter(
                entry -> request.group() == null || entry.group().text().equals(request.group()))
            .toList();
    List<FailoversView.Failover> failovers =
        databaseFirst(
                found.stream().filter(entry -> !entry.isSuspension()).toList(),
                group -> cluster.agreed().group(group).replicas() != null)
            .stream()
            .limit(limit)
            .map(this::failover)
            .toList();
    List<FailoversView.Suspension> suspensions =
        found.stream()
            .filter(Failover::isSuspension)
            .limit(limit)
            .map(FailoverList::suspension)
            .toList();
    Response unknown = found.isEmpty() ? GroupNames.unknown(cluster, request) : null;
    return unknown == null
        ? Response.failovers(new FailoversView(FailoversView.VERSION, failovers, suspensions))
        : unknown;
  }

  /** A lost node ends all its groups at once, and of those the database's is the one to explain. */
  static List<Failover> databaseFirst(
      List<Failover> newestFirst, Predicate<GroupName> hasDatabase) {
    List<Failover> ordered = new ArrayList<>(newestFirst);
    for (Failover each : newestFirst) {
      Failover latest = newestFirst.getFirst();
      if (hasDatabase.test(each.group())
          && Objects.equals(each.from(), latest.from())
          && each.cause().equals(latest.cause())
          && Duration.between(each.began(), latest.began()).abs().compareTo(ONE_LOSS) < 0) {
        ordered.remove(each);
        ordered.addFirst(each);
        break;
      }
    }
    return ordered;
  }

  private static FailoversView.Suspension suspension(Failover entry) {
    Failover.End end = entry.end();
    return new FailoversView.Suspension(
        entry.id(),
        entry.group().text(),
        entry.from(),
        entry.began(),
        end == null ? 0 : end.outage().toMillis());
  }

  private FailoversView.Failover failover(Failover failover) {
    Failover.End end = failover.end();
    return new FailoversView.Failover(
        failover.id(),
        failover.group().text(),
        failover.from(),
        end == null ? null : end.to(),
        end == null ? null : (Long) end.epoch().number(),
        failover.began(),
        end == null ? null : (Long) end.outage().toMillis(),
        failover.cause(),
        failover.planned(),
        failover.why(),
        failover.by(),
        failover.reason(),
        failover.steps().stream().map(FailoverList::view).toList(),
        failover.startUnobserved(),
        end == null && (failover.removedAfter() != null || isUnused(failover.group())));
  }

  /** Beside named groups, default ends when it has no services, but some nodes still report it. */
  private boolean isUnused(GroupName group) {
    SortedSet<GroupName> used = Groups.inUse(cluster.agreed(), cluster.heard());
    return !used.contains(group)
        || (group.equals(GroupName.DEFAULT)
            && used.size() > 1
            && cluster.heard().reporting(group).stream()
                .map(peer -> peer.group(group))
                .allMatch(report -> report == null || report.services().isEmpty()));
  }

  private static FailoversView.Step view(Failover.Step step) {
    return new FailoversView.Step(
        step.name(),
        step.node(),
        step.service(),
        step.start().toMillis(),
        step.took().toMillis(),
        step.failed(),
        step.output());
  }
}
