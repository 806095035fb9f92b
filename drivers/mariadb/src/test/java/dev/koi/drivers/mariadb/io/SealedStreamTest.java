package dev.koi.drivers.mariadb.io;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SealedStreamTest {
  /** The text "rows" and the end, as release 0.3.0 sends them. */
  private static final byte[] RELEASED =
      HexFormat.of()
          .parseHex(
              "00000015370361d5ef1eb8acba818b134db4dde2a841aec17f"
                  + "00000011ac5876402a37ddb1a49227840100bcc7e4");

  private static final int SECOND_FRAME = 25;

  static List<FrameCipher> ciphers() {
    return List.of(FrameCipher.fastest(), new FrameCipher.OfRuntime());
  }

  private static DataInputStream from(byte[] bytes, int offset) {
    return new DataInputStream(new ByteArrayInputStream(bytes, offset, bytes.length));
  }

  @ParameterizedTest
  @MethodSource("ciphers")
  void theFramesAreThoseOfTheLastRelease(FrameCipher cipher) throws IOException {
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    SealedStream sender = new SealedStream("secret", "1", cipher);
    sender.send(sent, SealedStream.Kind.DATA, "rows".getBytes(UTF_8), 4);
    sender.send(sent, SealedStream.Kind.END, new byte[0], 0);
    assertThat(sent.toByteArray()).isEqualTo(RELEASED);

    SealedStream receiver = new SealedStream("secret", "1", cipher);
    DataInputStream in = from(RELEASED, 0);
    assertThat(UTF_8.decode(receiver.receive(in).bytes()).toString()).isEqualTo("rows");
    assertThat(receiver.receive(in).kind()).isEqualTo(SealedStream.Kind.END);
  }

  @ParameterizedTest
  @MethodSource("ciphers")
  void aCopyOpensOnlyUnchangedInOrderAndWithItsKey(FrameCipher cipher) {
    assertThatThrownBy(
            () -> new SealedStream("secret", "1", cipher).receive(from(RELEASED, SECOND_FRAME)))
        .hasMessageContaining("was changed");
    assertThatThrownBy(() -> new SealedStream("secret", "2", cipher).receive(from(RELEASED, 0)))
        .hasMessageContaining("another key");
    for (int at = 0; at < SECOND_FRAME; at++) {
      byte[] changed = RELEASED.clone();
      changed[at] ^= (byte) 1;
      assertThatThrownBy(() -> new SealedStream("secret", "1", cipher).receive(from(changed, 0)))
          .isInstanceOf(IOException.class);
    }
  }

  /** Sends the first frame in a JVM of its own, because libcrypto reads its configuration once. */
  static final class Sender {
    public static void main(String[] arguments) throws IOException {
      new SealedStream("secret", "1")
          .send(System.out, SealedStream.Kind.DATA, "rows".getBytes(UTF_8), 4);
    }
  }

  @Test
  void aLibcryptoThatIsConfiguredWithoutCiphersIsNotUsed(@TempDir Path folder) throws IOException {
    String onlyBase = "openssl_conf=a\n[a]\nproviders=b\n[b]\nbase=c\n[c]\nactivate=1\n";
    ProcessBuilder sender =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Sender.class.getName());
    sender
        .environment()
        .put("OPENSSL_CONF", Files.writeString(folder.resolve("cnf"), onlyBase).toString());
    assertThat(sender.start().getInputStream())
        .hasBinaryContent(Arrays.copyOf(RELEASED, SECOND_FRAME));
  }

  @Test
  void aNodeWithoutLibcryptoReadsManyFramesOfOneWithIt() throws IOException {
    assumeTrue(OpensslCipher.find().isPresent(), "libcrypto 3 is missing");
    assertThat(FrameCipher.fastest()).isInstanceOf(OpensslCipher.class);
    byte[] copy = new byte[200_001];
    new Random(1).nextBytes(copy);
    ByteArrayOutputStream sent = new ByteArrayOutputStream();
    new SealedStream("secret", "1").sendAll(new ByteArrayInputStream(copy), sent);

    for (FrameCipher cipher : ciphers()) {
      SealedStream receiver = new SealedStream("secret", "1", cipher);
      ByteArrayOutputStream received = new ByteArrayOutputStream();
      for (DataInputStream in = from(sent.toByteArray(), 0); in.available() > 0; ) {
        SealedStream.Frame frame = receiver.receive(in);
        received.write(Packets.take(frame.bytes(), frame.bytes().remaining()));
      }
      assertThat(received.toByteArray()).isEqualTo(copy);
    }
  }
}
