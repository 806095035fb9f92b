package dev.koi.core.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PositionTest {

  @Test
  void comparesLeftToRightAsNumbers() {
    assertThat(Position.parse("2 5")).isGreaterThan(Position.parse("1 900"));
    assertThat(Position.parse(" 1\t10\r")).isGreaterThan(Position.parse("1 9"));
    assertThat(Position.parse("7 0")).isEqualByComparingTo(Position.parse("007"));
    assertThat(Position.parse("0 0").isZero()).isTrue();
    assertThat(Position.parse("0 1").isZero()).isFalse();
  }

  @Test
  void saysWhyALineIsNoPosition() {
    Map.of(
            "", "empty",
            "-1", "\"-1\" is not",
            "+1", "\"+1\" is not",
            "0/3000060", "\"0/3000060\" is not",
            "9223372036854775808", "larger than",
            "1 2 3 4 5 6 7 8 9", "1 to 8 numbers")
        .forEach((line, cause) ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> Position.parse(line))
                .withMessageContaining(cause));
  }

  @Test
  void lagIsKnownOnlyWhenTheEarlierNumbersAgree() {
    assertThat(Position.of(2, 70).lagBehind(Position.of(2, 100))).isEqualTo(30);
    assertThat(Position.of(2, 170).lagBehind(Position.of(2, 100))).isZero();
    assertThat(Position.of(1, 70).lagBehind(Position.of(2, 100))).isNull();
  }
}
