package dev.koi.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The OpenAPI file says what the routes do. With {@code -Dkoi.rewrite=true} it is written anew. */
class OpenApiTest {

  private static final Path FILE = Path.of("src/main/resources/dev/koi/node/http/openapi.json");

  /** These stay on the local socket, as every step does. */
  private static final List<String> NOT_OVER_HTTP = List.of("handover", "handover status");

  @Test
  void theFileMatchesTheRoutesAndTheirViews() throws IOException {
    String wanted = new OpenApi().text();
    if (Boolean.getBoolean("koi.rewrite")) {
      Files.writeString(FILE, wanted);
    }
    assertThat(Files.readString(FILE).equals(wanted))
        .as("run this test with -Dkoi.rewrite=true")
        .isTrue();
  }

  @Test
  void eachOperationHasItsOwnIdAndSaysWhatItNeeds() {
    String text = new OpenApi().text();
    assertThat(
            Pattern.compile("\"operationId\":\"(\\w+)\"")
                .matcher(text)
                .results()
                .map(m -> m.group(1)))
        .hasSize((int) text.lines().filter(line -> line.startsWith("\"/")).count())
        .doesNotHaveDuplicates()
        .contains("groupShow", "confirmDead", "groupMaster");
    assertThat(text.lines().filter(line -> line.startsWith("\"/v1/confirm-dead\"")))
        .singleElement()
        .asString()
        .contains("\"required\":[\"node\",\"reason\"]");
    assertThat(text).contains("The `version` of this format: `1`.").doesNotContain("{@");
  }

  @Test
  void everyCommandHasARouteOrAReasonNotTo() {
    List<Command> routed = CommandRoute.ALL.stream().map(CommandRoute::command).toList();
    assertThat(routed).noneMatch(Command::isStep);
    assertThat(
            Arrays.stream(Command.values())
                .filter(c -> !routed.contains(c) && !c.isStep())
                .map(Command::word))
        .containsExactlyInAnyOrderElementsOf(NOT_OVER_HTTP);
  }
}
