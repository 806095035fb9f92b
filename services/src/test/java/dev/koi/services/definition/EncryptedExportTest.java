package dev.koi.services.definition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class EncryptedExportTest {

  private static final String FIRST_LINE = "koi-encrypted-export 1\n";

  /** Made from the description of the format, with Python's hashlib and cryptography. */
  private static final String FORMAT_1 =
      FIRST_LINE
          + """
          AAAD6NzPTzR0uooJZ1LJq3E5qYj309CWukc0UsF7zPvKN5kmSXGv2c2RzlyXspX7A73k1dSIGmbD
          7vSgJ60x78+ObwWOCpNmVGeEi+IE67uqGIMRo4jxJ7n3Pn66uHZ85/0=
          """;

  private static final String PASSPHRASE = "caf\u00e9 au lait, please";

  private static EncryptedExport parse(String file) throws IOException {
    return EncryptedExport.parse(file.getBytes(UTF_8));
  }

  @Test
  void format1OpensWhateverBecameOfItsWhiteSpaceAndAccents() throws IOException {
    for (String space : new String[] {"\n", "\r\n", " ", "\n  "}) {
      assertThat(parse(space + FORMAT_1.replace("\n", space)).decrypt(PASSPHRASE))
          .isEqualTo("group default { }\n");
    }
    assertThat(parse(FORMAT_1).decrypt(PASSPHRASE.replace("\u00e9", "e\u0301"))).isNotEmpty();
  }

  @Test
  void theLargestDefinitionFitsAndNoTwoFilesAreEqual() throws IOException {
    String text = "x".repeat(Definition.MAX_BYTES + 100);
    String file = EncryptedExport.encrypt(text, PASSPHRASE, 1);
    assertThat(file.length()).isLessThan(EncryptedExport.MAX_BYTES);
    assertThat(parse(file).decrypt(PASSPHRASE)).isEqualTo(text);
    assertThat(EncryptedExport.encrypt("", PASSPHRASE, 1))
        .isNotEqualTo(EncryptedExport.encrypt("", PASSPHRASE, 1));
  }

  @Test
  void aWrongPassphraseIsToldFromDamage() {
    for (String wrong : new String[] {"", PASSPHRASE + " "}) {
      assertThatThrownBy(() -> parse(FORMAT_1).decrypt(wrong))
          .hasMessage("the passphrase is wrong");
    }
    for (int at = FIRST_LINE.length(); at < FORMAT_1.indexOf('=') - 1; at++) {
      String start = FORMAT_1.substring(0, at);
      String changed =
          start + (FORMAT_1.charAt(at) == 'A' ? 'B' : 'A') + FORMAT_1.substring(at + 1);
      assertThatThrownBy(() -> parse(start)).hasMessageContaining("damaged");
      assertThatThrownBy(() -> parse(changed)).hasMessageContaining("damaged");
    }
  }

  @Test
  void aChangeWithAFittingChecksumOpensNothing() throws Exception {
    byte[] bytes = Base64.getMimeDecoder().decode(FORMAT_1.substring(FIRST_LINE.length()));
    for (int at : new int[] {3, 4, 20, 32, bytes.length - 33}) {
      byte[] changed = bytes.clone();
      changed[at] ^= 1;
      EncryptedExport export = parse(withChecksum(changed));
      assertThatThrownBy(() -> export.decrypt(PASSPHRASE)).isInstanceOf(IOException.class);
    }
    for (int iterations : new int[] {-1, 0, Integer.MAX_VALUE}) {
      String file = withChecksum(ByteBuffer.wrap(bytes).putInt(iterations).array());
      assertThatThrownBy(() -> parse(file)).hasMessageContaining("damaged");
    }
  }

  private static String withChecksum(byte[] bytes) throws Exception {
    byte[] body = Arrays.copyOf(bytes, bytes.length - 32);
    ByteBuffer.wrap(bytes).put(body.length, MessageDigest.getInstance("SHA-256").digest(body));
    return FIRST_LINE + Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void anotherFileOrFormatIsNamed() {
    assertThatThrownBy(() -> parse("revision 1")).hasMessageContaining("not a file of");
    assertThatThrownBy(() -> parse(FORMAT_1.replace("export 1", "export 2")))
        .hasMessageContaining("format 2")
        .hasMessageContaining("newer koi");
  }
}
