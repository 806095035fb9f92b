package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutdatedFilesTest {

  @TempDir Path folder;

  private static Definition with(String settings) {
    String text = "service db { template postgresql  settings { " + settings + " } }";
    return DefinitionParser.parse("", text).definition();
  }

  private static boolean undoes(String wanted) {
    return DefinitionDiff.undoesBesideOtherChanges(
        with("jit off"), with("jit off  work_mem 8MB"), with(wanted));
  }

  @Test
  void aFileThatLacksTheLatestChangeAndHasAnotherIsOutdated() {
    assertThat(undoes("jit on")).isTrue();
    assertThat(undoes("jit on  work_mem 8MB")).isFalse();
    assertThat(undoes("jit off  work_mem 9MB")).as("a correction").isFalse();
    assertThat(undoes("jit off")).as("only the way back").isFalse();
  }

  @Test
  void aFileBesideADefinitionThatHasAnotherTextForItIsNamed() throws IOException {
    String name = folder.resolve("cluster.conf").toString();
    String text = "service db { template postgresql  file notes { text \"one\" } }";

    Files.writeString(folder.resolve("notes"), "one");
    assertThat(DefinitionParser.parse(name, text).warnings()).isEmpty();

    Files.writeString(folder.resolve("notes"), "two");
    assertThat(DefinitionParser.parse(name, text).warnings())
        .singleElement()
        .asString()
        .contains("notes differs from the text here, and is not used");
  }
}
