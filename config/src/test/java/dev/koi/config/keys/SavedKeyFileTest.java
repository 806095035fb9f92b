package dev.koi.config.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key file after editors and clipboards. */
class SavedKeyFileTest {

  private static final String TEXT = KeyFile.generate(new byte[Key.LENGTH], "k1").text();

  @TempDir private Path folder;

  @Test
  void encodingsLineEndingsAndPastedSpacesGiveTheSameKey() throws IOException {
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE")) {
      assertThat(read("\uFEFF" + TEXT, charset)).as(charset).isEqualTo(TEXT);
    }
    for (String text :
        List.of(
            TEXT.replace("\n", "\r\n"),
            TEXT.replace('\n', '\r'),
            TEXT.strip(),
            TEXT.replace(' ', '\u00A0'),
            TEXT.replace("=", "=\u200B"))) {
      assertThat(read(text, "UTF-8")).isEqualTo(TEXT);
    }
  }

  @Test
  void whatIsNoKeyFileIsRefusedWithTheCause() {
    assertThatThrownBy(() -> KeyFile.read(folder))
        .hasMessage(folder + ": it is a directory, not a file");
    assertThatThrownBy(() -> read(TEXT.replace("k1", "k–1"), "UTF-8"))
        .hasMessageContaining("line 2: a typographic");
    assertThatThrownBy(() -> read(TEXT + " ".repeat(65_536), "UTF-8"))
        .hasMessageContaining("65536 bytes");
  }

  private String read(String text, String charset) throws IOException {
    Path file = Files.writeString(folder.resolve("key"), text, Charset.forName(charset));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    return KeyFile.read(file).text();
  }
}
