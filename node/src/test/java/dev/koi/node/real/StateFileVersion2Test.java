package dev.koi.node.real;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.GroupRun;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Traces;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.node.port.DamagedFile;
import dev.koi.wire.journal.Scan;
import dev.koi.wire.state.StateCodec;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state file with many groups: what a save appends, and what a power loss or damage leaves. */
class StateFileVersion2Test {

  private static final int PAGE = 4096;
  private static final UUID NODE = new UUID(1, 2);
  private static final Incarnation RUN = new Incarnation(new NodeId(NODE), new UUID(3, 4), 5);

  @TempDir Path folder;

  @Test
  void aSaveOfOneGroupAmong200AppendsOnePage() throws Exception {
    try (VersionFile file = new VersionFile(path())) {
      save(file, state(200, 0));
      Object inode = Files.getAttribute(path(), "unix:ino");
      int before = written();
      assertThat(before).isGreaterThan(4 * PAGE);
      save(file, state(200, 1));
      assertThat(written()).isEqualTo(before + PAGE);
      assertThat(Files.getAttribute(path(), "unix:ino")).isEqualTo(inode);
      assertThat(latest()).isEqualTo(state(200, 1));
    }
  }

  @Test
  void groupsComeChangeAndGoAndTheFileStaysBounded() throws Exception {
    Random random = new Random(1);
    try (VersionFile file = new VersionFile(path())) {
      for (int i = 0; i < 60; i++) {
        DurableState state = state(random.nextInt(256), random.nextInt(256));
        save(file, state);
        assertThat(latest()).isEqualTo(state);
        assertThat(Files.size(path())).isLessThanOrEqualTo(75L * PAGE);
      }
    }
  }

  @Test
  void aSaveOfWhichAnyPageIsMissingOrCutWasNeverSaved() throws Exception {
    int begin = saveThreePages();
    byte[] whole = Files.readAllBytes(path());
    int[] kept = {PAGE, 0, 512};
    for (int way = 1; way < 27; way++) {
      byte[] torn = whole.clone();
      for (int page = 0, rest = way; page < 3; page++, rest /= 3) {
        int place = begin + page * PAGE;
        Arrays.fill(torn, place + kept[rest % 3], place + PAGE, (byte) 0);
      }
      Files.write(path(), torn);
      assertThat(latest()).as("way " + way).isEqualTo(state(100, 1));
    }
  }

  @Test
  void aMissingPageOfAnEarlierSaveIsDamage() throws Exception {
    int begin;
    try (VersionFile file = new VersionFile(path())) {
      save(file, state(100, 0));
      begin = written();
      save(file, state(100, 1));
      save(file, state(100, 100));
      save(file, state(100, 99));
    }
    byte[] whole = Files.readAllBytes(path());
    for (int place = begin; place < written(whole) - PAGE; place += PAGE) {
      byte[] damaged = whole.clone();
      Arrays.fill(damaged, place, place + PAGE, (byte) 0);
      Files.write(path(), damaged);
      assertThatThrownBy(this::latest)
          .isInstanceOf(DamagedFile.class)
          .hasMessageContaining("incomplete");
    }
  }

  @Test
  void aFlippedBitOrAShorterFileIsDamage() throws Exception {
    saveThreePages();
    byte[] whole = Files.readAllBytes(path());
    for (int at = 8; at < written(whole); at += 211) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 1;
      Files.write(path(), damaged);
      assertThatThrownBy(this::latest).as("byte " + at).isInstanceOf(DamagedFile.class);
    }
    Files.write(path(), Arrays.copyOf(whole, whole.length - PAGE));
    assertThatThrownBy(this::latest)
        .isInstanceOf(DamagedFile.class)
        .hasMessageContaining("end is missing");
  }

  @Test
  void theMigrationReplacesTheFileAndKeepsWhatVersion1Held() throws Exception {
    DurableState first = ofDefault(1);
    try (VersionFile file = new VersionFile(path())) {
      save(file, first);
      assertThat(StateCodec.isVersion2(requireNonNull(VersionFile.latest(path())))).isFalse();
      Object inode = Files.getAttribute(path(), "unix:ino");
      Files.writeString(folder.resolve("state.new"), "a migration that a crash interrupted");
      assertThat(latest()).isEqualTo(first);
      save(file, ofDefault(2));
      assertThat(Files.getAttribute(path(), "unix:ino")).isNotEqualTo(inode);
      assertThat(latest()).isEqualTo(ofDefault(2));
    }
  }

  /**
   * A level 1 program takes the last record for the state, and must not take it for one of its own.
   */
  @Test
  void everyRecordSaysVersion2() throws Exception {
    saveThreePages();
    ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(path()));
    Scan.Sound scan = (Scan.Sound) Scan.of(file, file.getLong(8), true);
    assertThat(scan.payloads())
        .hasSize(5)
        .allSatisfy(payload ->
            assertThat(StateCodec.bodyOfVersion2(VersionFile.version(path(), payload)))
                .isNotEmpty());
  }

  /** Returns where the three pages begin. */
  private int saveThreePages() throws Exception {
    try (VersionFile file = new VersionFile(path())) {
      save(file, state(100, 0));
      save(file, state(100, 1));
      int begin = written();
      save(file, state(100, 100));
      assertThat(written()).isEqualTo(begin + 3 * PAGE);
      assertThat(latest()).isEqualTo(state(100, 100));
      return begin;
    }
  }

  /** So many groups, of which the first ones hold an epoch. */
  private static DurableState state(int groups, int held) {
    SortedMap<GroupName, Marks> marks = new TreeMap<>();
    SortedMap<GroupName, GroupRun> runs = new TreeMap<>();
    for (int i = 0; i < groups; i++) {
      GroupName name = new GroupName("group" + i);
      marks.put(name, new Marks(new Epoch(7), new Epoch(6), i < held ? new Epoch(7) : Epoch.NONE));
      Traces traces =
          new Traces(
              Set.of("10.0.0." + i),
              Set.of(new ServiceName("db")),
              "/etc/koi/" + name,
              GroupSpec.Type.SCRIPT);
      runs.put(name, new GroupRun(RUN, traces));
    }
    HighWater high = new HighWater(new Epoch(7), Duration.ofSeconds(2), 2);
    return new DurableState(
        NODE,
        groups % 2 == 0,
        null,
        Traces.NONE,
        high,
        false,
        marks,
        new TreeMap<>(),
        runs,
        new TreeSet<>(),
        ClusterSpec.INITIAL);
  }

  private static DurableState ofDefault(int level) {
    SortedMap<GroupName, Marks> marks = new TreeMap<>();
    marks.put(GroupName.DEFAULT, new Marks(new Epoch(7), new Epoch(6), new Epoch(7)));
    Traces traces = new Traces(Set.of("10.0.0.1"), Set.of(new ServiceName("db")));
    HighWater high = new HighWater(new Epoch(7), Duration.ofSeconds(2), level);
    return new DurableState(NODE, false, RUN, traces, high, true, marks, new TreeMap<>());
  }

  private Path path() {
    return folder.resolve("state");
  }

  private static void save(VersionFile file, DurableState state) throws Exception {
    file.save(StateCodec.encode(state));
  }

  private DurableState latest() throws Exception {
    return StateCodec.decode(requireNonNull(VersionFile.latest(path())));
  }

  private int written() throws Exception {
    return written(Files.readAllBytes(path()));
  }

  private static int written(byte[] content) {
    int end = content.length;
    while (content[end - 1] == 0) {
      end--;
    }
    return end;
  }
}
