package dev.koi.core.message;

import dev.koi.core.name.GroupName;
import java.util.List;

/** How a node with named groups reports to an elector that supports level 2. */
public sealed interface ReportSync extends Message.Sync {

  /**
   * One part of the difference between two reports. The receiver applies all parts together or
   * none.
   *
   * @param start of the sender's incarnation
   * @param transfer the same in all parts of one difference; grows with each difference
   * @param base the difference applies to this report and to every later one; 0: it is the whole
   *     report
   * @param index of this part among {@code count}
   * @param changed the new sequence number, the node's guards and health, and some of the changed
   *     groups
   * @param removed some of the groups that are no longer reported
   */
  record Delta(
      long start,
      long transfer,
      long base,
      int index,
      int count,
      Message.Report changed,
      List<GroupName> removed)
      implements ReportSync {

    public Delta {
      removed = List.copyOf(removed);
      if (index < 0 || index >= count) {
        throw new IllegalArgumentException("the index of a part is below the number of parts");
      }
    }
  }

  /**
   * Asks for the next part of a transfer. The last one is answered with {@link Message.ReportSeen}.
   */
  record Next(long transfer, int index) implements ReportSync {}
}
