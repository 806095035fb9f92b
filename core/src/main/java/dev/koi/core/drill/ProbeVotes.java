package dev.koi.core.drill;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Forecast;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Whether a master that its peers cannot use is moved. The nodes report that as a finding. */
public final class ProbeVotes {

  /** Longer than a node takes to notice that the master works again. */
  public static final Duration CONFIRMATION = Duration.ofSeconds(15);

  private static final String MOVES = "koi moves the group if the other nodes fail too";

  private ProbeVotes() {}

  /** What a node reports; {@code votes}: it asks for another master. */
  public static Finding finding(GroupName group, NodeName master, String why, boolean votes) {
    String next =
        "check the firewalls and the service; `koi move " + group + " NODE` tries another master";
    String text = "cannot use the master %s of %s: %s".formatted(master, group, why);
    return ProblemKind.MASTER_UNUSABLE
        .of(text, votes ? MOVES : next)
        .inGroup(group)
        .about(master)
        .askingForMove(votes);
  }

  /** Whether any node asks for a move. It is cheap enough to be asked all the time. */
  public static boolean hasAny(Situation at) {
    return at.heard().peers().values().stream().anyMatch(peer -> votes(peer, _ -> true));
  }

  /** The standby that should take over; null if the group stays. */
  public static @Nullable Peer successor(Situation at, GroupName group) {
    GroupState state = at.agreed().group(group);
    Peer master = state.holder() == null ? null : at.heard().peer(state.holder().node());
    GroupReport report = master == null ? null : master.group(group);
    Held held = report == null ? null : report.held();
    if (master == null
        || held == null
        || held.phase() != Held.Phase.PROMOTED
        || isDisturbed(at, group)
        || (report != null && report.hasWaitingService()) // it would wait on any node
        || state.manual()
        || state.target() != null
        || at.agreed().maintenance(group)) {
      return null;
    }
    Predicate<Finding> subject = each -> each.isAbout(group) && each.isAbout(master.card().name());
    List<Peer> standbys =
        Forecast.successors(at, group).stream()
            .filter(peer -> !peer.id().equals(master.id()))
            .toList();
    long voters =
        at.heard().freshReporting(group, at.now(), at.settings().patience()).stream()
            .filter(peer -> votes(peer, subject))
            .count();
    return voters >= 2
            && !standbys.isEmpty()
            && standbys.stream().allMatch(peer -> votes(peer, subject))
        ? standbys.getFirst()
        : null;
  }

  /**
   * Whether the master is silent, suspended or just back. The votes say nothing then: its lease
   * decides whether it outlasts a disturbance.
   */
  public static boolean isDisturbed(Situation at, GroupName group) {
    Holder holder = at.agreed().group(group).holder();
    Peer master = holder == null ? null : at.heard().peer(holder.node());
    GroupReport report = master == null ? null : master.group(group);
    Held held = report == null ? null : report.held();
    return master != null
        && held != null
        && (held.continuity() != Held.Continuity.STEADY
            || !master.isFresh(at.now(), at.settings().patience()));
  }

  private static boolean votes(Peer peer, Predicate<Finding> subject) {
    Message.Report report = peer.report();
    return report != null
        && report.health().findings().stream()
            .anyMatch(each -> each.asksForMove() && subject.test(each));
  }
}
