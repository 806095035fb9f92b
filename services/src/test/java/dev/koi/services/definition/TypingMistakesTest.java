package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests definitions with pasted spaces, and with durations that lack their unit. */
class TypingMistakesTest {

  private static DefinitionParser.Result parse(String text) {
    return DefinitionParser.parse("c.conf", text + "\n");
  }

  @ParameterizedTest
  @ValueSource(chars = {0xA0, 0x202F, 0x2003})
  void aPastedDefinitionEqualsTheTypedOne(char space) {
    String typed =
        """
          # a comment
        time { auto_recover_time 30s } ; another
        service vip {
          type vip  probe "tcp 80"  drill_window "Sun 03:00-05:00"
          address 192.0.2.10/24  route "default via 192.0.2.1"
          node a { address "192.0.2.10/24 dev eth1" }
        }
        """;
    DefinitionParser.Result pasted = parse(typed.replace(' ', space));
    assertThat(pasted.mistakes()).isEmpty();
    assertThat(pasted.definition().text()).isEqualTo(parse(typed).definition().text());
  }

  @Test
  void otherQuotedTextIsNeverChanged() {
    String typed = "service s { type run command /bin/true environment { address \"a\u00A0b\" } }";
    assertThat(parse(typed).mistakes()).isEmpty();
    assertThat(parse(typed).definition().text()).contains("a\u00A0b");
    assertThat(parse(typed.replace(' ', '\u00A0')).mistakes())
        .singleElement()
        .asString()
        .contains("c.conf:1:62", "inside these quotes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          service s { template nginx probe_interval 15 }   | did you mean 15s?
          service s { replicated true backup_interval 6 }  | did you mean 6m or 6h?
          notify { timeout 10 }                            | did you mean 10s?
          """)
  void aDurationThatIsTooShortWithoutItsUnitSaysSo(String text, String hint) {
    assertThat(parse(text).mistakes()).singleElement().asString().contains("unit is missing", hint);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "service s { template postgresql backup_interval 86400 }",
        "service s { template nginx node a { probe_interval 86400 } }",
        "node a { notify { timeout 86400 } }"
      })
  void aLegalDurationWithoutAUnitGetsAWarning(String text) {
    assertThat(parse(text).mistakes()).isEmpty();
    assertThat(parse(text).warnings())
        .singleElement()
        .asString()
        .contains("c.conf:1:", "write 86400ms or 86400s");
    assertThat(parse(text.replace("86400", "86400ms")).warnings()).isEmpty();
  }

  @Test
  void aDurationThatTheNodesRefuseGetsNoWarningBesides() {
    assertThat(parse("service s { template nginx status_timeout 30 }").warnings()).isEmpty();
  }
}
