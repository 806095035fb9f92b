package dev.koi.cli.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.cli.definition.Input;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ExportFileTest {

  private static final String ONE = "{\"key\":\"a\",\"value\":\"Zürich\"}";
  private static final String TWO = "{\"key\":\"b\",\"value\":\"\uFEFF“x”\"}";

  @Test
  void encodingsAndLineEndingsGiveTheSameValues() throws IOException {
    Map<String, String> expected = Map.of("a", "Zürich", "b", "\uFEFF“x”");
    for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
      for (String bom : List.of("", "\uFEFF")) {
        byte[] bytes = (bom + ONE + "\r\n\r\n" + bom + TWO).getBytes(Charset.forName(charset));
        assertThat(read(bytes)).as(charset).isEqualTo(expected);
      }
    }
  }

  @Test
  void otherFormsAreRefusedWithLineAndCause() {
    Map.of(
            "[" + TWO + "]",
            "a JSON array",
            "{\n\"key\":\"b\"",
            "an object on several lines",
            TWO + "\r" + TWO,
            "lines end with a carriage return",
            "{“key”:“b”,“value”:“1”}",
            "a typographic quote",
            "\u00A0" + TWO,
            "a non-breaking space",
            "b=1",
            "a JSON object expected, such as {\"key\"")
        .forEach((line, cause) ->
            assertThatThrownBy(() -> read((ONE + "\n" + line).getBytes(UTF_8)))
                .hasMessageStartingWith("f, line 2: " + cause));
    assertThatThrownBy(() -> read(("\n" + ONE).getBytes(ISO_8859_1)))
        .hasMessageStartingWith("f, line 2: the text is not UTF-8");
  }

  @Test
  void exactlyAFullStoreIsAcceptedAndOneMoreKeyIsNot() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < 32_768; i++) { // 512 bytes each, with the 256 that a key counts more
      text.append("{\"key\":\"")
          .append(100_000 + i)
          .append("\",\"value\":\"")
          .append("x".repeat(250))
          .append("\"}\n");
    }
    assertThat(read(text.toString().getBytes(UTF_8)).size()).isEqualTo(32_768);
    assertThatThrownBy(() -> read((text + ONE).getBytes(UTF_8)))
        .hasMessageContaining("line 32769: the store is full")
        .hasMessageContaining("16 MiB");
  }

  @Test
  void endlessInputIsRefused() {
    assertThatThrownBy(() -> ExportFile.read(endless("\0"), "f"))
        .hasMessageContaining("1048576 characters");
    assertThatThrownBy(() -> ExportFile.read(endless(" ".repeat(4095) + "\n"), "f"))
        .hasMessageContaining("134217728 characters");
    assertThatThrownBy(() -> new Input(endless("y\n"), () -> false).value())
        .hasMessageContaining("32 KiB");
  }

  @Test
  void theLongestValueOnStandardInputMayEndWithANewline() throws IOException {
    String value = "x".repeat(32 * 1024);
    assertThat(
            new Input(new ByteArrayInputStream((value + "\n").getBytes(UTF_8)), () -> false)
                .value())
        .isEqualTo(value);
  }

  @Test
  void aKeyThatIsAlsoAFolderIsFoundPastItsNeighbours() {
    String text =
        ONE + "\n" + ONE.replace("\"a\"", "\"a-b\"") + "\n" + ONE.replace("\"a\"", "\"a/b/c\"");
    assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
        .hasMessageContaining("a would be a key and a folder");
  }

  private static Map<String, String> read(byte[] bytes) throws IOException {
    return ExportFile.read(new ByteArrayInputStream(bytes), "f").values();
  }

  private static InputStream endless(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return new InputStream() {
      @Override
      public int read() {
        return bytes[0];
      }

      @Override
      public int read(byte[] into, int offset, int length) {
        int count = Math.min(length, bytes.length);
        System.arraycopy(bytes, 0, into, offset, count);
        return count;
      }
    };
  }
}
