package dev.koi.services.definition;

import static dev.koi.services.definition.DefinitionCipherTest.parse;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DefinitionDiffTest {

  private static String summary(String before, String after) {
    return DefinitionDiff.between(parse(before), parse(after)).summary();
  }

  @Test
  void aSectionForANodeIsNotCalledANode() {
    String fence = "fence { node a { agent fence_x } %s }";
    String one = fence.formatted("");
    assertThat(summary(fence.formatted("node b { agent fence_x }"), one))
        .isEqualTo("remove fence settings of node b");
    assertThat(summary(one, one + "\nnode b { notify { slack http://127.0.0.1/x } }"))
        .isEqualTo("add settings of node b");
  }
}
