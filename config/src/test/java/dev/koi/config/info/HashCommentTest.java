package dev.koi.config.info;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HashCommentTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "#",
        "# BEGIN ANSIBLE MANAGED BLOCK",
        "\t#port 1",
        "#!/usr/bin/koinode",
        "### it's \"open { C:\\path",
        "# }",
        "# include the web servers here",
        "# includes",
        "# Included by \"koi.conf\"",
        "##include \"absent\"",
        "# #include \"absent\"\r"
      })
  void aLineThatBeginsWithAHashIsAComment(String line) {
    Parsed parsed = InfoText.parse("t", line + "\na {\n" + line + "\nb #c\n}\n" + line);
    assertThat(parsed.mistakes()).isEmpty();
    assertThat(parsed.warnings()).isEmpty();
    assertThat(parsed.entries()).hasSize(1);
    assertThat(parsed.entries().getFirst().children())
        .extracting(Entry::value)
        .containsExactly("#c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"#include \"more\"", "  #  include \"more\" ; as before"})
  void anIncludeIsStillRead(String line, @TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("more"), "a b\n");
    assertThat(InfoText.parse(folder.resolve("t").toString(), line).entries()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "#inclde \"g\"",
        "#Include \"g\"",
        "#inlcude \"g\" ; groups",
        "#include\"g\"",
        "#includex\"g\"",
        "#include g",
        "#include",
        "# include groups.conf"
      })
  void aMistypedIncludeIsNoComment(String line) {
    assertThat(InfoText.parse("t", line).mistakes())
        .singleElement()
        .asString()
        .contains("#include \"file\"");
  }

  @Test
  void aCommentInsideAContinuedStringSurvivesAnEdit() {
    String text = "a \"x\" \\\n  # why\n  \"y\"\n# end\n";
    Entry entry = InfoText.parse("t", text).entries().getFirst();
    assertThat(entry.value()).isEqualTo("xy");
    assertThat(InfoEdit.replace(text, entry, "z")).isEqualTo("a \"z\"\n  # why\n  \n# end\n");
  }
}
