package dev.koi.node.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.guard.Cells.Word;
import dev.koi.node.port.Guards.Earlier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which group gets which cell, on a node where groups come and go. */
class SeatsTest {

  private static final GroupName NEXT = new GroupName("n");

  private final Cells cells;
  private final Seats seats;

  SeatsTest(@TempDir Path runDir) throws IOException {
    cells = Cells.create(runDir, new byte[Cells.SIZE]);
    seats = new Seats(cells);
    for (int cell = 1; cell < Cells.COUNT; cell++) {
      assertThat(seats.of(group(cell))).isEqualTo(cell);
    }
  }

  @Test
  void noCellIsTakenFromAGroupThatUsesIt() {
    seats.vacate(group(7));
    seats.of(group(7));
    assertThat(seats.of(NEXT)).isEqualTo(Seats.NONE);
  }

  @Test
  void aVacatedCellGoesToTheNextGroupWithoutItsLatch() {
    cells.set(7, Word.LATCH, 99);
    seats.vacate(group(7));
    assertThat(seats.of(NEXT)).isEqualTo(7);
    assertThat(seats.find(group(7))).isEqualTo(Seats.NONE);
    assertThat(cells.get(7, Word.LATCH)).isZero();
    assertThat(new String(cells.copy(), Cells.groupAt(7), 4, StandardCharsets.UTF_8))
        .isEqualTo("n\0\0\0");
  }

  @Test
  void withoutTheEarlierCellsEveryHeldGroupCountsAsArmed() {
    Legacy legacy =
        Legacy.NONE.orUnconfirmed(
            new TreeMap<>(Map.of(group(1), new Epoch(4), group(2), new Epoch(9))));
    assertThat(legacy.groups())
        .containsExactly(
            new Earlier(group(1), new Epoch(4), Epoch.NONE, true, null),
            new Earlier(group(2), new Epoch(9), Epoch.NONE, true, null));
  }

  private static GroupName group(int number) {
    return new GroupName("group" + number);
  }
}
