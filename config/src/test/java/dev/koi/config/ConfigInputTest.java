package dev.koi.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.config.info.InfoText;
import dev.koi.config.info.Mistake;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of koi.conf, and the forms in which editors save it. */
class ConfigInputTest {

  private static final String VALID =
      "cluster {\n  password \"Zürich horse battery\"\n}\nnode {\n  name a\n}\n";

  @TempDir private Path folder;

  @Test
  void ninetyThousandUnknownKeysGiveABoundedListOfWarnings() throws IOException {
    String keys =
        IntStream.range(0, 90_000).mapToObj(i -> "k" + i + " 1\n").collect(Collectors.joining());
    Loaded loaded = Loader.load(List.of(write("koi.conf", VALID + "node {\n" + keys + "}\n")));
    assertThat(loaded.configuration()).isNotNull();
    assertThat(loaded.problems().size()).isEqualTo(1001);
    assertThat(loaded.problems().getLast().text())
        .matches("890\\d\\d more are not listed: the limit is 1000");
  }

  @Test
  void anErrorBehindManyWarningsIsListed() {
    Loaded loaded = Loader.parse("f", VALID + "node {\n" + "port 1\n".repeat(2000) + "port x\n}\n");
    assertThat(loaded.configuration()).isNull();
    assertThat(loaded.problems()).anyMatch(problem -> problem.text().endsWith("not 'x'"));
  }

  @Test
  void keysAreLimitedOverAllIncludedFiles() throws IOException {
    write("half", "a\n".repeat(50_000));
    String twice = "#include \"half\"\n".repeat(2);
    assertThat(mistakes(twice)).isEmpty();
    assertThat(mistakes("x {\n" + twice + twice + "}\n"))
        .containsExactly(
            "more than 100000 keys and continued lines, which is the limit; the rest is not read");
  }

  @Test
  void includedBytesAreLimited() throws IOException {
    write("comment", ";".repeat(InfoText.MAX_FILE_BYTES));
    assertThat(mistakes("#include \"comment\"\n".repeat(15))).isEmpty();
    assertThat(mistakes("#include \"comment\"\n".repeat(17)))
        .singleElement()
        .asString()
        .contains("16777216 bytes");
  }

  @Test
  void readingEndsAtAnEndlessFileAndAfterAThousandErrors() throws IOException {
    assertThat(mistakes("#include \"/dev/zero\"\n".repeat(3)))
        .singleElement()
        .asString()
        .contains("/dev/zero");
    assertThat(mistakes("{".repeat(5000)))
        .hasSize(1001)
        .last()
        .isEqualTo("1000 errors; the rest is not read");
  }

  @Test
  void longValuesAreRead() {
    String continued = "a " + "\"xy\" \\\n".repeat(90_000) + "\"z\"";
    assertThat(InfoText.parse("f", continued).entries().getFirst().value())
        .isEqualTo("xy".repeat(90_000) + "z");
    assertThat(new Kind.Lasting().read("/a".repeat(100_000) + "/")).isInstanceOf(Reading.Bad.class);
  }

  @Test
  void anEditThatWouldExceedTheSizeLimitIsRefused() throws IOException {
    Path file =
        write(
            "koi.conf", VALID + ";".repeat(InfoText.MAX_FILE_BYTES - VALID.getBytes(UTF_8).length));
    assertThatThrownBy(() -> KeyBook.read(List.of(file)).set("node.name", "ab"))
        .hasMessageContaining("1048576 bytes");
  }

  @Test
  void unicodeEncodingsAreReadAndKeptByAnEdit() throws Exception {
    for (String name : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
      Charset charset = Charset.forName(name);
      String text = "\uFEFF" + VALID.replace("\n", "\r\n");
      KeyBook book =
          KeyBook.read(List.of(Files.writeString(folder.resolve("koi.conf"), text, charset)));
      assertThat(book.row("cluster.password").value()).as(name).isEqualTo("Zürich horse battery");
      KeyChange change = book.set("node.name", "b");
      assertThat(change.text().getBytes(change.charset()))
          .isEqualTo(text.replace("name a", "name b").getBytes(charset));
    }
  }

  @Test
  void lookAlikeCharactersAreNamed() {
    Map.of(
            "name\u00A0a", "non-breaking space (U+00A0)",
            "\u200Bname a", "invisible character (U+200B)",
            "state_dir “/var/koi”", "typographic quote (U+201C)",
            "state_dir '/var/koi'", "single quote",
            "name \"db–1\"", "typographic dash (U+2013)",
            "name = a", "'=' is read as a word",
            "state_dir \"/fÃ¼r\"", "mixes encodings")
        .forEach((line, cause) ->
            assertThat(Loader.parse("f", "node {\n" + line + "\n}\n").problems())
                .as(line)
                .anyMatch(problem -> problem.line() == 2 && problem.text().contains(cause)));
    assertThat(Loader.parse("f", ("; comment\n" + VALID).replace('\n', '\r')).problems())
        .anyMatch(problem -> problem.text().contains("carriage return"));
    assertThat(InfoText.parse("f", "a \"“x”\u00A0y\" ; “z”\nb Zürich\n").warnings()).isEmpty();
  }

  @Test
  void listingKeysNamesTheCauseOfASyntaxError() throws IOException {
    assertThat(KeyBook.read(List.of(write("koi.conf", "node\u00A0{\n}\n"))).mistakes())
        .anyMatch(mistake -> mistake.contains("non-breaking space"));
  }

  private List<String> mistakes(String text) throws IOException {
    return InfoText.read(write("main", text)).mistakes().stream().map(Mistake::text).toList();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }
}
