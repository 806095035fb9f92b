package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.message.Card;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.time.Moment;

/**
 * A fence by SCSI reservation leaves the machine running, so it stops only the writes to the disk.
 * Everything else must end as it does without a fence (SAFETY E13).
 */
final class DiskFence {

  private DiskFence() {}

  /** Whether nothing but its access to the disk can be left of the group's epoch. */
  static boolean wouldEnd(Situation at, GroupName name) {
    GroupState group = at.agreed().group(name);
    Holder holder = group.holder();
    Desk desk = at.leadership().desk(name, group);
    if (holder == null || desk == null || at.agreed().maintenance(name)) {
      return false;
    }
    Moment sign = new Elector(at).lastSign(name, desk);
    if (group.unconfirmed() || Ground.of(at).isPinned(name, group, desk)) {
      return new Homecoming(at, name, desk).hasRebooted(holder, sign);
    }
    return at.now().waitedSince(sign).compareTo(holder.timing().electorWait()) > 0;
  }

  /**
   * Whether this target could do its own fence as the leader. With any other agent it would switch
   * itself off.
   */
  static boolean canFenceEarlierBoot(Agreed agreed, Card target) {
    Incarnation running = target.incarnation();
    return target.diskFence()
        && agreed.groups().values().stream()
            .filter(GroupState::fencing)
            .map(GroupState::holder)
            .anyMatch(holder ->
                holder != null
                    && holder.node().equals(running.node())
                    && !holder.incarnation().boot().equals(running.boot()));
  }
}
