package dev.koi.cli.parse;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForeignCommandsTest {

  @Test
  void everySuggestionIsInTheGeneratedReferenceAndEveryWordHasOne() throws IOException {
    String reference =
        Files.readString(Path.of("../docs/reference/commands.md"))
            .replace("drain [NODE]", "drain NODE");
    assertThat(ForeignCommands.WORDS.keySet()).allMatch(ours -> reference.contains("koi " + ours));
    assertThat(ForeignCommands.WORDS.values().stream().flatMap(List::stream))
        .doesNotHaveDuplicates();
  }
}
