package dev.koi.services.definition;

import static dev.koi.services.definition.DefinitionCipherTest.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Edits, differences and the merge of {@code koi export --local}. */
class DefinitionEditsTest {

  private static final String WEB = "group g { service web { template nginx port 81 } }\n";

  private static DefinitionEdits edits(String text) {
    return new DefinitionEdits(parse(text), null, "web");
  }

  @Test
  void addCanBeRepeatedButChangesNoService() {
    assertThat(edits(WEB).add("nginx", null, Map.of("port", List.of("81"))).text())
        .isEqualTo(parse(WEB).text());
    assertThatThrownBy(() -> edits(WEB).add("nginx", null, Map.of("port", List.of("82"))))
        .hasMessageContaining("koi service set web port=VALUE --group g --cluster");
  }

  @Test
  void setAndRemoveTouchOnlyWhatTheyName() {
    String own = WEB.replace("81", "81 node b { environment { A \"x y\" } }");
    assertThat(edits(WEB).set(Map.of("environment.A", List.of("x y")), "b").text())
        .isEqualTo(parse(own).text());
    assertThat(edits(own).set(Map.of("environment.A", List.of("")), "b").text())
        .isEqualTo(parse(WEB).text());
    assertThat(edits(WEB).remove().text()).isEqualTo("group g {\n}\n");
    assertThatThrownBy(() -> edits(WEB + WEB.replace(" g ", " h ")))
        .hasMessageContaining("name one with --group");
  }

  @Test
  void theValuesOfARepeatedKeyAreKeptAndReplacedTogether() {
    String two = "service web { template vip address 192.0.2.1 address 192.0.2.2 }\n";
    Map<String, List<String>> both = Map.of("address", List.of("192.0.2.1", "192.0.2.2"));
    assertThat(edits("group default { }").add("vip", null, both).text())
        .isEqualTo(edits(two).add("vip", null, both).text())
        .contains("address 192.0.2.1", "address 192.0.2.2");
    Definition changed = edits(two).set(Map.of("address", List.of("192.0.2.3", "192.0.2.2")), null);
    assertThat(changed.text()).isEqualTo(parse(two.replace("2.1", "2.3")).text());
    assertThat(String.join("\n", DefinitionDiff.between(parse(two), changed).lines()))
        .containsPattern("- .*192.0.2.1")
        .containsPattern("\\+ .*192.0.2.3");
  }

  @Test
  void aDifferenceShowsChangedLinesAndOnlyTheSizeOfBinaryFiles() {
    String text = "service s { file a { text \"1\\n2\\n\" } file b { base64 AAAA } }\n";
    Definition changed = parse(text.replace("2", "3").replace("AAAA", "AAAAAA=="));
    List<String> lines = DefinitionDiff.between(parse(text), changed).lines();
    assertThat(lines).startsWith("~ service s, file a", "      1", "    - 2", "    + 3");
    assertThat(lines.getLast()).startsWith("    + (binary, 4 bytes, SHA-256 df3f6198");
    assertThat(DefinitionDiff.between(changed, changed).lines()).isEmpty();
  }

  @Test
  void aMergeKeepsEachNodesValuesAndLeavesOutWhatSomeLack() {
    String extra = "service extra { template nginx }\n";
    DefinitionMerge.Result merged =
        DefinitionMerge.of(
            List.of(
                new DefinitionMerge.Local("a", true, parse(WEB.replace("81", "82") + extra)),
                new DefinitionMerge.Local("b", true, parse(WEB)),
                new DefinitionMerge.Local("c", true, parse(WEB)),
                new DefinitionMerge.Local("w", false, Definition.EMPTY)));
    assertThat(merged.definition().text())
        .isEqualTo(parse(WEB.replace("81", "81 node a { port 82 }")).text());
    assertThat(merged.warnings())
        .containsExactly("default/extra stays a local service: it cannot be exported from b, c");
  }
}
