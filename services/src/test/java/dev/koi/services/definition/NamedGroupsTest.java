package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamedGroupsTest {

  private static DefinitionParser.Result parse(String text) {
    return DefinitionParser.parse("f", "group db { service pg { template postgresql } }\n" + text);
  }

  @ParameterizedTest
  @CsvSource({
    "group web { apart_from \"db default\" }, apart_from",
    "api { patroni_listen 0.0.0.0 }, patroni_listen",
    "node a { api { patroni_group db } }, patroni_group",
  })
  void theKeysNeedLevelSeven(String text, String key) {
    DefinitionParser.Result result = parse(text);
    assertThat(result.mistakes()).isEmpty();
    assertThat(result.definition().newestFeature()).contains(new Definition.Feature(key, 7));
  }

  @ParameterizedTest
  @CsvSource({
    "group web { apart_from web } api { listen 0.0.0.0 }, 24, names the group itself",
    "group web { apart_from dbs }, 24, names the unknown group dbs; did you mean db?",
    "api { patroni_group shop }, 21, api.patroni_group names the unknown group shop",
    "node a { api { patroni_group shop } }, 30, names the unknown group shop",
    "api { patroni_listen 0.0.0.0:4280 listen 0.0.0.0 }, 22, already has port 4280",
  })
  void aWrongValueIsRefusedAtItsPlace(String text, int column, String cause) {
    assertThat(parse(text).mistakes())
        .singleElement()
        .satisfies(mistake -> {
          assertThat(mistake.at()).hasToString("f:2:" + column);
          assertThat(mistake.text()).contains(cause);
        });
  }
}
