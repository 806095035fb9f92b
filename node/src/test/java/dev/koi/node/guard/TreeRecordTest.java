package dev.koi.node.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.port.Guards.Earlier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a daemon without cells concludes from its state folder. Plain folders play the cgroups. */
class TreeRecordTest {

  private static final GroupName HELD = new GroupName("held");

  private final Path top;
  private final Path state;
  private final Path trees;
  private final List<String> log = new ArrayList<>();

  TreeRecordTest(@TempDir Path top) throws IOException {
    this.top = top;
    state = Files.createDirectory(top.resolve("state"));
    trees = Files.createDirectory(top.resolve("koi-name"));
    Files.createFile(trees.resolve("cgroup.kill"));
    addTree("held/e4", false);
    addTree("standby/base", false);
    addTree("frozen/base", true);
    new TreeRecord(state).update(trees);
  }

  private void addTree(String path, boolean frozen) throws IOException {
    Path tree = Files.createDirectories(trees.resolve(path));
    Files.writeString(tree.resolve("cgroup.freeze"), frozen ? "1\n" : "0\n");
  }

  private Legacy recover(Legacy fromCells, Path stateDir) {
    return fromCells.orRecorded(
        new TreeRecord(stateDir), new TreeMap<>(Map.of(HELD, new Epoch(4))), log::add);
  }

  @Test
  void heldAndFrozenGroupsAreKilledInTheRecordedTrees() {
    Legacy legacy = recover(Legacy.NONE, state);
    assertThat(legacy.trees()).isEqualTo(new Trees("name", trees.toString(), 0));
    assertThat(legacy.groups())
        .containsExactly(
            new Earlier(new GroupName("frozen"), new Epoch(1), Epoch.NONE, true, null),
            new Earlier(HELD, new Epoch(4), Epoch.NONE, true, null));
    assertThat(log).singleElement().asString().contains(trees + "/frozen");
  }

  @Test
  void readableCellsTakePrecedence() {
    Legacy fromCells = new Legacy(new Trees("other", "", 0), List.of(), LastMeans.NONE);
    assertThat(recover(fromCells, state)).isEqualTo(fromCells);
  }

  @Test
  void aCopyOfTheStateFolderLeadsToNoProcess() throws IOException {
    Path copy = Files.createDirectory(top.resolve("copy"));
    Files.copy(state.resolve("cgroup"), copy.resolve("cgroup"));
    assertThat(recover(Legacy.NONE, copy)).isEqualTo(Legacy.NONE);
  }

  @Test
  void treesFromBeforeARebootAreIgnored() throws IOException {
    Files.move(trees, top.resolve("gone"));
    assertThat(recover(Legacy.NONE, state)).isEqualTo(Legacy.NONE);
  }
}
