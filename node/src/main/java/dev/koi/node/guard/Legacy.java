package dev.koi.node.guard;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.guard.Cells.Head;
import dev.koi.node.guard.Cells.Word;
import dev.koi.node.port.Guards.Earlier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the guards of the run before left.
 *
 * @param trees where its processes were, null: nobody knows
 * @param last the watchdog device that they fed to the end
 */
record Legacy(@Nullable Trees trees, List<Earlier> groups, LastMeans last) {

  static final Legacy NONE = new Legacy(null, List.of(), LastMeans.NONE);

  Legacy {
    groups = List.copyOf(groups);
  }

  /**
   * The same, unless the cells of the run before are lost: then nothing shows that its guards demoted what
   * the node's state says it held, so those epochs count as armed and unconfirmed.
   *
   * @param held the epoch of each group
   */
  Legacy orUnconfirmed(SortedMap<GroupName, Epoch> held) {
    return trees != null || held.isEmpty() ? this : new Legacy(null, armed(held), last);
  }

  /**
   * The same with the trees that the state folder names, if the cells of the run before are lost. The epochs
   * that it held count as armed and unconfirmed, and so does every group with a frozen tree, also in
   * maintenance: nobody could thaw it, and it would freeze the next script (SAFETY S5).
   */
  Legacy orRecorded(TreeRecord record, SortedMap<GroupName, Epoch> held, Consumer<String> log) {
    try {
      Trees found = trees == null ? record.read() : null;
      if (found == null) {
        return this;
      }
      SortedMap<GroupName, Epoch> left = new TreeMap<>(held);
      for (GroupName group : TreeRecord.frozenGroups(found)) {
        left.putIfAbsent(group, Epoch.NONE.next()); // Any epoch will do, since all its trees are killed.
        log.accept(
            "The previous run left group %s suspended. Its frozen processes in %s/%s are killed."
                .formatted(group, found.folder(), group));
      }
      return new Legacy(found, armed(left), last);
    } catch (IOException e) {
      log.accept("Cannot look for the processes of the previous run: " + e);
      return this;
    }
  }

  private static List<Earlier> armed(SortedMap<GroupName, Epoch> epochs) {
    return epochs.entrySet().stream()
        .limit(Cells.COUNT - 1)
        .map(each -> new Earlier(each.getKey(), each.getValue(), Epoch.NONE, true, null))
        .toList();
  }

  /**
   * The cells of a new run: each latch goes on in a cell of its group, in the order of the list from cell 1
   * on, so that nothing is armed that has ended. What nobody has ended goes on too, until {@link
   * dev.koi.node.port.Guards#buried} says otherwise: the new run may die before it has looked for it. The
   * trees keep their name, and as long as something may be left their place, so that they are found again.
   */
  byte[] cells(RealGuards.Settings settings) {
    ByteBuffer cells = ByteBuffer.allocate(Cells.SIZE).order(ByteOrder.nativeOrder());
    cells.put(0, Cells.MAGIC.getBytes(StandardCharsets.US_ASCII));
    cells.putLong(Head.DAEMON.offset, ProcessHandle.current().pid());
    cells.putLong(Head.K.offset, settings.budget().toNanos());
    String name = trees == null ? settings.node() : trees.name();
    cells.put(Cells.NODE, name.getBytes(StandardCharsets.UTF_8));
    if (trees != null && !groups.stream().allMatch(Earlier::isEnded)) {
      cells.put(Cells.TREES, trees.folder().getBytes(StandardCharsets.UTF_8));
      cells.putLong(Head.FORMER.offset, trees.launcher());
    }
    for (int i = 0; i < groups.size(); i++) {
      Earlier earlier = groups.get(i);
      cells.put(Cells.groupAt(i + 1), earlier.group().text().getBytes(StandardCharsets.UTF_8));
      cells.putLong(Word.LATCH.of(i + 1), earlier.latch().number());
      if (!earlier.isEnded()) {
        cells.putLong(Word.LEFT.of(i + 1), earlier.epoch().number());
        cells.putLong(Word.LEFT_ARMED.of(i + 1), earlier.armed() ? 1 : 0);
      }
    }
    return cells.array();
  }
}
