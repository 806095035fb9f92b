package dev.koi.config.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TextInputTest {

  @Test
  void linesCrossBuffersAndTheLastNeedsNoNewline() throws IOException {
    String longest = "€".repeat(10_000);
    BoundedLines lines = lines((longest + "\n\nend").getBytes(UTF_8));
    assertThat(lines.next()).isEqualTo(longest);
    assertThat(lines.next()).isEmpty();
    assertThat(lines.next()).isEqualTo("end");
    assertThat(lines.next()).isNull();
    assertThatThrownBy(lines((longest + "x\n").getBytes(UTF_8))::next)
        .hasMessageContaining("10000 characters");
  }

  @Test
  void invalidAndTruncatedBytesAreReportedInTheirLine() throws IOException {
    for (String text : new String[] {"a\nZürich\nb\n", "a\nâ"}) {
      BoundedLines lines = lines(text.getBytes(ISO_8859_1));
      assertThat(lines.next()).isEqualTo("a");
      assertThatThrownBy(lines::next).isInstanceOf(BoundedLines.BadEncoding.class);
    }
  }

  @Test
  void undecodableArgumentIsNamedByItsPosition() {
    String line = "java\0Koi\0set\0\0Zürich\0";
    assertThat(Arguments.problem(line.getBytes(ISO_8859_1), 3, UTF_8))
        .startsWith("argument 3 is not valid UTF-8");
    assertThat(Arguments.problem(line.getBytes(UTF_8), 3, US_ASCII))
        .contains("installed UTF-8 locale");
    assertThat(Arguments.problem((line + "\uFFFD\0").getBytes(UTF_8), 4, UTF_8)).isNull();
  }

  @Test
  void utf8IsRecognizedInASingleByteLocaleOnly() {
    String misread = new String("Zürich €".getBytes(UTF_8), ISO_8859_1);
    assertThat(Arguments.text(misread, ISO_8859_1)).isEqualTo("Zürich €");
    assertThat(Arguments.text("Zürich", ISO_8859_1)).isEqualTo("Zürich");
    assertThat(Arguments.text(misread, UTF_8)).isEqualTo(misread);
  }

  private static BoundedLines lines(byte[] bytes) {
    return new BoundedLines(new ByteArrayInputStream(bytes), UTF_8, 10_000);
  }
}
