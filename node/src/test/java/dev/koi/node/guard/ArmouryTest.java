package dev.koi.node.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Suspension;
import dev.koi.core.lease.Suspension.Scope;
import dev.koi.node.guard.Cells.Word;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArmouryTest {

  /** The cell is not armed, as in a maintenance, but its epoch may be armed again. */
  @Test
  void aPredecessorsWordKeepsItsPermitButExcusesNoWait(@TempDir Path runDir) throws IOException {
    Cells cells = Cells.create(runDir, new byte[Cells.SIZE]);
    Suspension left = Suspension.NONE.withoutCommands().requested(Scope.LOCAL_DATABASES, false);
    cells.set(1, Word.SUSPENSION, left.word());

    new Armoury(cells, new Seats(cells), runDir, Duration.ofSeconds(1), _ -> {})
        .inherit(new TreeMap<>());

    assertThat(new Suspension(cells.get(1, Word.SUSPENSION)))
        .isEqualTo(Suspension.NONE.requested(Scope.BASE_TREE, false));
  }
}
