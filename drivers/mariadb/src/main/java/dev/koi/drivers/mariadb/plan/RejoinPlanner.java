package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.mariadb.facts.Gtid;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.LocalData;
import dev.koi.drivers.mariadb.facts.MasterFacts;
import java.util.ArrayList;
import java.util.List;

/** Decides whether a node's data is kept, recovered or replaced. SAFETY Q4, Q5 and Q7. */
public final class RejoinPlanner {
  private RejoinPlanner() {}

  /**
   * Plans the next step.
   *
   * @param keepData the master may lack acknowledged commits (SAFETY D9)
   */
  public static RejoinPlan plan(LocalData local, MasterFacts master, boolean keepData) {
    if (!local.is(LocalData.Trait.USED)) {
      return RejoinPlan.NO_DATA;
    }
    if (local.is(LocalData.Trait.HANDED_BACK)) {
      return RejoinPlan.HANDED_BACK;
    }
    RejoinPlan plan =
        local.is(LocalData.Trait.MEMBER)
            ? ofMember(local, master, keepData)
            : ofStranger(local, master);
    if (!local.is(LocalData.Trait.REINIT)) {
      return plan;
    }
    return switch (plan.step()) {
      case STREAM, RECOVER, REPLACE -> RejoinPlan.ORDERED;
      case PRESERVE, REFUSE -> RejoinPlan.ORDERED_WITH_WRITES;
    };
  }

  /** What the master lacks of a history that has parted from its own. */
  public static String lostWrites(GtidState local, GtidState master) {
    List<String> parts = new ArrayList<>();
    for (Gtid tip : local.tips().entries()) {
      long shared = 0;
      for (Gtid own : local.entries()) {
        for (Gtid theirs : master.entries()) {
          if (own.domain() == tip.domain() && new GtidState(List.of(own)).knowsWriter(theirs)) {
            shared = Math.max(shared, Math.min(own.sequence(), theirs.sequence()));
          }
        }
      }
      long count = tip.sequence() - shared;
      if (count > 0) {
        parts.add(
            "%d transaction%s, up to the GTID %s"
                .formatted(count, count == 1 ? "" : "s", new GtidState(List.of(tip)).text()));
      }
    }
    return String.join("; ", parts);
  }

  private static RejoinPlan ofMember(LocalData local, MasterFacts master, boolean keepData) {
    if (local.is(LocalData.Trait.ERRANT)) {
      return local.is(LocalData.Trait.ONLY_BY_RECOVERY)
          ? RejoinPlan.INTERRUPTED_DDL
          : RejoinPlan.ERRANT;
    }
    if (local.is(LocalData.Trait.HIDDEN_WRITES)) {
      return RejoinPlan.HIDDEN_WRITES;
    }
    if (local.state().isEmpty()) {
      return RejoinPlan.UNRELATED; // its first promotion was interrupted
    }
    boolean isWithin = master.state().includes(local.state());
    if (!isWithin && (keepData || HistoryRules.hasGapAfter(local.state(), master.state()))) {
      return RejoinPlan.GIVEN_UP;
    }
    if (HistoryRules.hasGapAfter(master.state(), local.state())) {
      return RejoinPlan.GAP;
    }
    if (local.is(LocalData.Trait.INCOMPLETE)) {
      return RejoinPlan.INCOMPLETE;
    }
    if (isWithin) {
      // A server converts system-versioned rows by its source's version, and not by the log's.
      return local.is(LocalData.Trait.SHORT_TIMESTAMPS) && lacksEarlierTerms(local, master)
          ? RejoinPlan.OLD_LOG
          : RejoinPlan.WITHIN_HISTORY;
    }
    return local.is(LocalData.Trait.UNRECOVERED) ? RejoinPlan.UNACKNOWLEDGED : RejoinPlan.AHEAD;
  }

  private static boolean lacksEarlierTerms(LocalData local, MasterFacts master) {
    List<Gtid> earlier =
        master.state().entries().stream().filter(one -> one.server() != master.serverId()).toList();
    return !local.state().reaches(new GtidState(earlier));
  }

  /** Unrelated servers often have the same server id, so their GTIDs alone prove nothing. */
  private static RejoinPlan ofStranger(LocalData local, MasterFacts master) {
    List<Gtid> tips = local.state().tips().entries();
    boolean related =
        local.is(LocalData.Trait.WAS_REPLICA) || master.replicated().entries().containsAll(tips);
    return related
            && !tips.isEmpty()
            && master.state().entries().containsAll(tips)
            && local.state().entries().stream().allMatch(master.state()::has)
        ? RejoinPlan.EXISTING_REPLICA
        : RejoinPlan.UNRELATED;
  }
}
