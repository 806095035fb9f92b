package dev.koi.drivers.mariadb.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.LogEvent;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogsTest {
  private static final int XID = 16;
  private static final int ROWS = 23;

  @TempDir Path data;

  private static byte[] event(int type, ByteBuffer body) {
    int length = LogEvent.HEADER_BYTES + body.position() + 4;
    ByteBuffer event = Packets.buffer(length).putInt(0).put((byte) type).putInt(7).putInt(length);
    event.position(LogEvent.HEADER_BYTES).put(body.flip());
    CRC32 checksum = new CRC32();
    checksum.update(event.slice(0, length - 4));
    return Packets.take(event.putInt((int) checksum.getValue()).flip(), length);
  }

  private static byte[] event(int type, int bytes) {
    return event(type, Packets.buffer(bytes).position(bytes));
  }

  private static byte[] format(int algorithm) {
    return event(15, Packets.buffer(20).position(19).put((byte) algorithm));
  }

  private static byte[] unchecked(byte[] event) {
    byte[] shorter = Arrays.copyOf(event, event.length - 4);
    return Packets.take(
        Packets.buffer(shorter.length).put(shorter).putInt(9, shorter.length).flip(),
        shorter.length);
  }

  private static byte[] begin(long sequence, int flags) {
    return event(162, Packets.buffer(19).putLong(sequence).putInt(0).put((byte) flags));
  }

  private static byte[] query(String text) {
    return event(2, Packets.buffer(99).position(14).put(text.getBytes(UTF_8)));
  }

  private static byte[] after(long sequence) {
    return event(163, Packets.buffer(20).putInt(1).putInt(0).putInt(7).putLong(sequence));
  }

  private Path write(String name, byte[]... events) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(new byte[4]);
    bytes.writeBytes(format(1));
    Arrays.stream(events).forEach(bytes::writeBytes);
    return Files.write(data.resolve(name), bytes.toByteArray());
  }

  private Logs.Received received(String applied) {
    return new Logs(data).received(GtidState.parse(applied), _ -> {});
  }

  @Test
  void onlyWholeTransactionsCountWhereverALogEnds() throws IOException {
    byte[] last = event(XID, 8);
    Path file = write("koi-bin.000002", after(4), begin(5, 1), query("DROP"), begin(6, 0), last);
    write("koi-bin.000001", after(3), begin(4, 0), query("INSERT"), query("COMMIT"));
    byte[] whole = Files.readAllBytes(file);
    int afterDrop = whole.length - last.length - begin(6, 0).length;
    for (int length :
        List.of(0, 3, 50, 95, afterDrop - 1, afterDrop, whole.length - 1, whole.length)) {
      Files.write(file, Arrays.copyOf(whole, length));
      long expected = length == whole.length ? 6 : length >= afterDrop ? 5 : 4;
      assertThat(new Logs(data).written().text()).isEqualTo("0-7-" + expected);
    }
  }

  @Test
  void aTransactionMaySpanRelayLogsAndHaveEventsOfAnySize() throws IOException {
    write("koi-relay.999999", begin(1, 0), event(XID, 8), begin(2, 0), event(ROWS, 3 << 20));
    write("koi-relay.1000000", event(XID, 8), begin(3, 0), query("COMMITTED"));
    Logs.Received received = received("0-7-1");
    assertThat(received.state().text()).isEqualTo("0-7-2");
    assertThat(received.firstUnapplied().orElseThrow().file()).isEqualTo("koi-relay.999999");
    assertThat(received("0-7-2").firstUnapplied()).isEmpty();
  }

  @Test
  void aTornEndIsCutOffButDamageIsNeverSkipped() throws IOException {
    byte[] wrong = event(ROWS, 30);
    wrong[25] = 1;
    Path file = write("koi-relay.000001", begin(1, 0), event(XID, 8), wrong);
    long size = Files.size(file);
    Files.createFile(data.resolve("koi-relay.000002"));
    new Logs(data).repairRelayLog();
    assertThat(file).hasSize(size - wrong.length);
    assertThat(data.resolve("koi-relay.index")).hasContent("./koi-relay.000001");

    write("koi-relay.000001", begin(1, 0), wrong, event(XID, 8));
    assertThatThrownBy(() -> new Logs(data).repairRelayLog()).hasMessageContaining("damaged");
    write("koi-relay.000001", begin(1, 0), wrong);
    write("koi-relay.000002", begin(2, 0), event(XID, 8));
    assertThatThrownBy(() -> received("")).hasMessageContaining("damaged");
  }

  @Test
  void eachDescriptionOfTheFormatSaysWhetherEventsHaveChecksums() throws IOException {
    byte[] stop = unchecked(event(3, 0));
    Path file =
        write(
            "koi-relay.000001",
            format(0),
            unchecked(begin(1, 0)),
            unchecked(query("COMMIT")),
            stop);
    long size = Files.size(file);
    new Logs(data).repairRelayLog();
    assertThat(file).hasSize(size);
    assertThat(received("").state().text()).isEqualTo("0-7-1");
    write("koi-relay.000002", format(0), stop, format(1), begin(2, 0), query("COMMIT"));
    assertThat(received("").state().text()).isEqualTo("0-7-2");
    write("koi-relay.000003", format(2));
    assertThatThrownBy(() -> received("")).hasMessageContaining("checksum algorithm 2");
  }

  @Test
  void theLogThatWasOpenedLastIsTheOneToRecoverWith() throws IOException {
    Logs logs = new Logs(data);
    ServerOptions options = new ServerOptions(Map.of("log_bin", data + "/logs/old.log"));
    assertThat(logs.isOwnLogLatest(options)).isFalse();
    Files.createDirectory(data.resolve("logs"));
    long time = 0;
    for (String name : List.of("koi-bin", "logs/old", "koi-bin", "host-bin", "koi-bin")) {
      time += 1000;
      Path index = Files.writeString(data.resolve(name + ".index"), "");
      Files.setLastModifiedTime(index, FileTime.fromMillis(time));
      assertThat(logs.isOwnLogLatest(options)).isEqualTo(name.equals("koi-bin"));
    }
  }

  @Test
  void anInterruptedInstallationEndsWithTheCopyInPlaceAndNothingLost() throws IOException {
    Instance db =
        new Instance(
            new Invocation("start", data, Map.of("MARIADB_DATA", data.toString())), _ -> {});
    for (String folder : List.of("mysql", ".koi/old-1/app", ".koi/new/mysql", ".koi/new/app")) {
      Path made = Files.createDirectories(data.resolve(folder));
      Files.writeString(made.resolve("of"), folder.contains("new") ? "copy" : "former");
    }
    db.store(Marker.INSTALLING, "new old-1");
    new DataDirectory(db).finishInstalling();
    for (String schema : List.of("mysql/of", "app/of")) {
      assertThat(data.resolve(schema)).hasContent("copy");
      assertThat(db.state("old-1").resolve(schema)).hasContent("former");
    }
    assertThat(Disk.names(db.state())).containsExactly("old-1");
  }
}
