package dev.koi.node.guard;

import static dev.koi.node.compat.Fixtures.LEVEL1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.guard.Cells.Head;
import dev.koi.node.guard.Cells.Vital;
import dev.koi.node.guard.Cells.Word;
import dev.koi.node.port.Guards.Datagram;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The run folder of the release, which a new daemon finds when it starts after an old one. */
class Level1CellsTest {

  private static byte[] cells(String node) throws IOException {
    assumeTrue(
        ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "the frozen cells are little-endian");
    return LEVEL1.read(node + "/run/cells");
  }

  private static EarlierCells.Sound parse(String node) throws IOException {
    EarlierCells parsed = EarlierCells.parse(cells(node));
    assertThat(parsed).isInstanceOf(EarlierCells.Sound.class);
    return (EarlierCells.Sound) parsed;
  }

  @Test
  void everyWordOfAKilledMasterIsInItsPlace(@TempDir Path runDir) throws IOException {
    Cells cells = Cells.create(runDir, cells("bully-killed/a"));
    assertThat(cells.get(Head.DAEMON)).isEqualTo(24831);
    assertThat(cells.get(Head.K)).isEqualTo(2_000_000_000L);
    assertThat(cells.get(Head.LAUNCHER)).isEqualTo(25720);
    assertThat(cells.get(Head.MODE)).isEqualTo(2);
    assertThat(cells.get(Vital.PID.of(0))).isEqualTo(25693);
    assertThat(cells.get(Vital.BEAT.of(0))).isEqualTo(869_153_069_901L);
    assertThat(cells.get(Vital.LATE.of(0))).isEqualTo(5_359_296);
    assertThat(cells.get(Vital.PID.of(1))).isEqualTo(25703);
    assertThat(cells.get(Vital.BEAT.of(1))).isEqualTo(869_153_031_484L);
    assertThat(cells.get(Vital.LATE.of(1))).isEqualTo(4_902_466);
    assertThat(cells.get(Cells.promotesAt(1))).isEqualTo(5_694_160_896L);
    assertThat(cells.get(1, Word.EPOCH)).isEqualTo(2);
    assertThat(cells.get(1, Word.T0_BOOT)).isEqualTo(869_019_185_418L);
    assertThat(cells.get(1, Word.T0_RAW)).isEqualTo(868_698_519_990L);
    assertThat(cells.get(1, Word.SOFT)).isEqualTo(4_000_000_000L);
    assertThat(cells.get(1, Word.HARD)).isEqualTo(6_000_000_000L);
    assertThat(cells.get(1, Word.CUT)).isEqualTo(8_000_000_000L);
    assertThat(cells.get(1, Word.W)).isEqualTo(8_167_000_000L);
    assertThat(cells.get(1, Word.CLASS)).isEqualTo(1);
    assertThat(cells.get(1, Word.RETRY)).isEqualTo(1_000_000_000L);
    assertThat(cells.get(1, Word.LATCH)).isZero();
    assertThat(cells.get(1, Word.PHASE)).isEqualTo(1);
    assertThat(cells.get(1, Word.OWNER)).isZero();
    assertThat(cells.armed(1, 0)).isEqualTo(2);
    assertThat(cells.armed(1, 1)).isEqualTo(2);
  }

  @Test
  void aKilledMasterLeavesItsEpochArmed() throws IOException {
    EarlierCells.Sound cells = parse("bully-killed/a");
    assertThat(cells.trees().name()).isEqualTo("b934257f-b4dc-11e6-c7c0-38c85dbcf357");
    assertThat(cells.trees().folder()).isEmpty();
    assertThat(cells.trees().launcher()).isEqualTo(25720);
    assertThat(cells.pids()).containsExactly(25693L, 25703L);
    assertThat(cells.groups()).hasSize(1);
    EarlierCells.OfGroup group = cells.groups().getFirst();
    assertThat(group.epoch()).isEqualTo(new Epoch(2));
    assertThat(group.latch()).isEqualTo(Epoch.NONE);
    assertThat(group.armed()).isTrue();
    assertThat(group.phase()).isNull();
    assertThat(group.inherited()).isFalse();
    assertThat(cells.longestCut()).isEqualTo(Duration.ofSeconds(8));
  }

  @ParameterizedTest
  @CsvSource({"store-killed, a", "store-stopped, none", "bully-killed, a", "bully-stopped, none"})
  void onlyAKilledMasterHasADemotionPending(String scenario, String master) throws IOException {
    for (String node : List.of("a", "b", "c")) {
      EarlierCells.Sound cells = parse(scenario + "/" + node);
      assertThat(cells.complaints()).as(node).isEmpty();
      assertThat(cells.groups())
          .extracting(EarlierCells.OfGroup::group)
          .containsExactly(new GroupName("default"));
      assertThat(cells.isSettled()).as(node).isEqualTo(!node.equals(master));
    }
  }

  @Test
  void theArmingFileOfAGroupHasItsProgramsAndDatagrams() throws IOException {
    byte[] frozen = LEVEL1.read("bully-killed/a/run/arm.1");
    StringBuilder kinds = new StringBuilder();
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    for (Frame frame : frames(frozen)) {
      kinds.append(frame.kind());
      frame.writeTo(written);
    }
    assertThat(kinds).hasToString("DSTLRRUU");
    assertThat(written.toByteArray()).isEqualTo(frozen);
  }

  @Test
  void theArmingFileOfTheNodeIsEncodedAsBefore() throws IOException {
    byte[] frozen = LEVEL1.read("bully-killed/a/run/arm.0");
    List<Datagram> datagrams = new ArrayList<>();
    for (Frame frame : frames(frozen)) {
      byte[] body = frame.body();
      InetAddress address = InetAddress.getByAddress(Arrays.copyOfRange(body, 8, 12));
      int port = Short.toUnsignedInt(ByteBuffer.wrap(body).getShort(2));
      datagrams.add(
          new Datagram(
              new InetSocketAddress(address, port), Arrays.copyOfRange(body, 24, body.length)));
    }
    assertThat(datagrams)
        .extracting(datagram -> datagram.to().toString())
        .containsExactlyInAnyOrder("/10.9.0.2:42012", "/10.9.0.3:42012");
    assertThat(ArmFile.write(datagrams)).isEqualTo(frozen);
  }

  private static List<Frame> frames(byte[] file) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(file));
    List<Frame> frames = new ArrayList<>();
    for (Frame frame = Frame.readFrom(in); frame != null; frame = Frame.readFrom(in)) {
      frames.add(frame);
    }
    return frames;
  }
}
