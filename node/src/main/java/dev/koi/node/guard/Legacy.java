package dev.koi.node.guard;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.guard.Cells.Head;
import dev.koi.node.guard.Cells.Word;
import dev.koi.node.port.Guards.Earlier;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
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
    if (trees != null || held.isEmpty()) {
      return this;
    }
    List<Earlier> armed = new ArrayList<>();
    held.forEach((group, epoch) -> armed.add(new Earlier(group, epoch, Epoch.NONE, true, null)));
    return new Legacy(null, armed.subList(0, Math.min(armed.size(), Cells.COUNT - 1)), last);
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
