package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.node.port.DamagedFile;
import dev.koi.wire.journal.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a crash, a failing disk and people do to a file that is written to for months. */
class VersionFileTest {

  @TempDir Path folder;
  private Path path = Path.of("");

  @BeforeEach
  void name() {
    path = folder.resolve("state");
  }

  @Test
  void theLatestVersionCountsHoweverManyThereWere() throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      for (int i = 0; i < 300; i++) {
        file.save(bytes("version " + i + " " + "x".repeat(i * 7)));
        assertThat(latest()).startsWith("version " + i + " ");
      }
    }
    assertThat(Files.size(path)).isLessThan(300_000);
    assertThat(folder.toFile().list()).containsExactly("state");
  }

  /** A page is there or it is not; of two, the second alone may be. */
  @Test
  void whatIsAppendedIsOnePage() throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      file.save(bytes("one"));
      for (int length : List.of(1, 700, 4_079)) {
        int before = written();
        file.save(bytes("x".repeat(length)));
        assertThat(before % 4096).isZero();
        assertThat(written()).isEqualTo(before + 4096);
      }
      Object inode = Files.getAttribute(path, "unix:ino");
      file.save(bytes("x".repeat(4_080)));
      assertThat(Files.getAttribute(path, "unix:ino")).as("another file").isNotEqualTo(inode);
      assertThat(latest()).hasSize(4_080);
    }
  }

  /** So no flush waits for anything but these bytes. */
  @Test
  void theNextVersionNeitherMakesAFileNorChangesItsLength() throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      file.save(bytes("one"));
      Object inode = Files.getAttribute(path, "unix:ino");
      long length = Files.size(path);
      file.save(bytes("another"));
      assertThat(Files.getAttribute(path, "unix:ino")).isEqualTo(inode);
      assertThat(Files.size(path)).isEqualTo(length);
    }
  }

  /** The machine stopped while the second was written: wherever that was, the first is there. */
  @Test
  void aVersionThatWasCutOffWasNeverSaved() throws IOException {
    save("first");
    int begin = written();
    try (VersionFile file = new VersionFile(path)) {
      file.save(bytes("first"));
      file.save(bytes("second"));
    }
    byte[] both = Files.readAllBytes(path);
    for (int end = begin; end < written(both); end += 7) {
      byte[] torn = both.clone();
      Arrays.fill(torn, end, torn.length, (byte) 0);
      Files.write(path, torn);
      assertThat(latest()).as("cut off at " + end).isEqualTo("first");
    }
  }

  @Test
  void aBitThatTurnedIsDamageAndNotAnEarlierVersion() throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      file.save(bytes("first"));
      file.save(bytes("second"));
    }
    byte[] sound = Files.readAllBytes(path);
    int step = Boolean.getBoolean("koi.quick") ? 31 : 3;
    for (int at = 8, end = written(sound); at < end; at += step) { // before, it would be another kind of file
      byte[] damaged = sound.clone();
      damaged[at] ^= 1;
      Files.write(path, damaged);
      assertThatThrownBy(this::latest)
          .as("byte " + at)
          .isInstanceOf(DamagedFile.class)
          .hasMessageContaining(path + " at byte ");
    }
  }

  @Test
  void aCopyThatWasInterruptedIsDamageAndNotAnEarlierVersion() throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      file.save(bytes("first"));
      file.save(bytes("second"));
    }
    byte[] whole = Files.readAllBytes(path);
    for (int length : List.of(4_096, 5_000, whole.length - 1)) {
      Files.write(path, Arrays.copyOf(whole, length));
      assertThatThrownBy(this::latest).isInstanceOf(DamagedFile.class).hasMessageContaining("end is missing");
    }
  }

  /** The store's journal has the same format. */
  @Test
  void whatHoldsSomethingElseIsDamage() throws IOException {
    byte[] tooShort = {0, 0, 0, 2, 1};
    for (byte[] payload : List.of(new byte[0], bytes("xyz"), bytes("no length"), tooShort)) {
      byte[] head = Segment.head(1);
      byte[] record = Segment.record(1, head.length, payload);
      Files.write(path, ByteBuffer.allocate(300_000).put(head).put(record).array());
      assertThatThrownBy(this::latest).isInstanceOf(DamagedFile.class);
    }
  }

  @Test
  void whoeverRemovesItWhileItIsInUseHasItBackWithTheNextVersion() throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      file.save(bytes("one"));
      Files.delete(path);
      file.save(bytes("two"));
      assertThat(latest()).isEqualTo("two");
      Files.delete(path);
      Files.writeString(path, "something else");
      file.save(bytes("three"));
      assertThat(latest()).isEqualTo("three");
    }
  }

  /** As the shell does with "> state"; behind a hole nobody would find what is said to be saved. */
  @Test
  void whoeverEmptiesItInPlaceHasItBackWithTheNextVersion() throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      for (int left : List.of(0, 1, 4_096, 8_192, 100_000)) {
        file.save(bytes("one"));
        file.save(bytes("two"));
        try (FileChannel other = FileChannel.open(path, StandardOpenOption.WRITE)) {
          other.truncate(left);
        }
        file.save(bytes("three"));
        assertThat(latest()).as("cut to " + left).isEqualTo("three");
      }
    }
  }

  @Test
  void whatAnEarlierKoiSavedIsReadAsItIs() throws IOException {
    assertThat(latest()).isNull();
    Files.writeString(path, "KOIS and so on");
    assertThat(latest()).isEqualTo("KOIS and so on");
  }

  private void save(String version) throws IOException {
    try (VersionFile file = new VersionFile(path)) {
      file.save(bytes(version));
    }
  }

  private @Nullable String latest() throws IOException {
    byte[] found = VersionFile.latest(path);
    return found == null ? null : new String(found, StandardCharsets.UTF_8);
  }

  private int written() throws IOException {
    return written(Files.readAllBytes(path));
  }

  /** Behind the last byte that is not zero. */
  private static int written(byte[] content) {
    int end = content.length;
    while (content[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
