package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.services.template.TemplateException;
import org.junit.jupiter.api.Test;

class PinnedValuesTest {

  private static final PinnedValues.Resolver NOW = (_, _, value) -> value + "@new";

  private static Definition container(String keys) {
    String text = "service app {\ntemplate container\n" + keys + "\n}\n";
    return DefinitionParser.parse("cluster.conf", text).definition();
  }

  @Test
  void aTagKeepsItsPinAndANewOneIsLookedUp() throws Exception {
    Definition current = container("image app:1@old");
    assertThat(
            PinnedValues.addTo(container("image app:1 node b { image app:10 }"), current, NOW)
                .text())
        .isEqualTo(container("image app:1@old node b { image app:10@new }").text());
  }

  @Test
  void aWrittenPinStays() throws Exception {
    Definition wanted = container("image app:1@own");
    assertThat(PinnedValues.addTo(wanted, container("image app:1@old"), NOW).text())
        .isEqualTo(wanted.text());
  }

  @Test
  void aFailureNamesTheLine() {
    PinnedValues.Resolver unknown =
        (_, _, _) -> {
          throw new TemplateException("no such tag");
        };
    assertThatThrownBy(
            () -> PinnedValues.addTo(container("image app:1"), Definition.EMPTY, unknown))
        .hasMessageMatching("cluster.conf:3.*service app: no such tag");
  }
}
