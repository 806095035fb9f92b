package dev.koi.core.recovery;

import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/**
 * What the voters of a replaced store must remember once they have heard its successor (SAFETY D5).
 * Enough of them can return to have a quorum, and their replica sets lack the later writes.
 */
public final class LaterStores {

  private LaterStores() {}

  /**
   * The replicated groups that have a master of a later generation while a voter of another store
   * is heard, with these epochs. That master need not be an elector. A group that also has a master
   * in this store is left out: its data goes on here.
   *
   * @param home this node's store
   * @param seen the highest epoch of a group that this node knows
   */
  public static SortedMap<GroupName, Epoch> heldElsewhere(
      UUID home, Function<GroupName, Epoch> seen, Heard heard, Duration patience, Moment now) {
    SortedMap<GroupName, Epoch> later = new TreeMap<>();
    boolean anyStranger = false;
    for (Peer peer : heard.electors()) {
      anyStranger |= isStranger(peer, home);
    }
    if (!anyStranger) {
      return later;
    }
    for (GroupName group : heard.reportedGroups()) {
      Epoch elsewhere = Epoch.NONE;
      boolean heldHere = false;
      for (Peer peer : heard.freshReporting(group, now, patience)) {
        GroupReport report = peer.group(group);
        Held held = report == null || report.replica() == null ? null : report.held();
        if (held == null) {
          continue;
        }
        if (!home.equals(peer.home()) && isOfLaterGeneration(held.epoch(), seen.apply(group))) {
          elsewhere = elsewhere.max(held.epoch());
        } else {
          heldHere |= !isStranger(peer, home);
        }
      }
      if (!heldHere && !elsewhere.equals(Epoch.NONE)) {
        later.put(group, elsewhere);
      }
    }
    return later;
  }

  /** Every store begins a generation. False if {@code own} is no epoch. */
  public static boolean isOfLaterGeneration(Epoch other, Epoch own) {
    return !own.equals(Epoch.NONE) && other.generation() > own.generation();
  }

  private static boolean isStranger(Peer peer, UUID home) {
    return peer.home() != null && !home.equals(peer.home());
  }
}
