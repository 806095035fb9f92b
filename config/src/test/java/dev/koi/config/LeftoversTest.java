package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a person writes for what outlives its processes. */
class LeftoversTest {

  private static final String HEAD = "cluster { password a-long-password }\n";

  @Test
  void eachIsKnownByHowItIsWritten() {
    Loaded loaded =
        parse("\"10.0.0.9, fd00::9 /srv/shared.data; nginx.service backup@daily.timer\"");
    Configuration configuration =
        Objects.requireNonNull(loaded.configuration(), loaded.problems()::toString);
    assertThat(configuration.node().guards().leftovers())
        .isEqualTo(
            List.of(
                new Leftover(Leftover.Kind.ADDRESS, "10.0.0.9"),
                new Leftover(Leftover.Kind.ADDRESS, "fd00::9"),
                new Leftover(Leftover.Kind.MOUNT, "/srv/shared.data"),
                new Leftover(Leftover.Kind.UNIT, "nginx.service"),
                new Leftover(Leftover.Kind.UNIT, "backup@daily.timer")));
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.9/24, expected an address without a prefix length",
    "10.0.0.256, four numbers from 0 to 255",
    "10.0.0.9:80, without a port",
    "239.192.0.13, the address of one machine",
    "nginx, a systemd unit with its ending",
    "/, the path of a mount",
    "srv/data, the path of a mount",
    "0.0.0.0, the address of a node"
  })
  void whatIsNoneOfThemIsToldWithItsPlace(String text, String why) {
    Loaded loaded = parse("\"" + text + "\"");
    assertThat(loaded.configuration()).isNull();
    assertThat(loaded.problems())
        .map(Problem::toString)
        .anyMatch(problem -> problem.startsWith("c:2:27: error: ") && problem.contains(why));
  }

  @Test
  void withoutGuardsNothingWouldRemoveThemInACut() {
    Loaded loaded =
        Loader.parse(
            "c", HEAD + "group default { leftovers 10.0.0.9 }\nnode { runner true guard off }\n");
    assertThat(loaded.problems())
        .map(Problem::toString)
        .contains(
            "c:2:17: error: group.leftovers cannot hold: node.guard is off, so a cut removes nothing");
  }

  private static Loaded parse(String value) {
    return Loader.parse("c", HEAD + "group default { leftovers " + value + " }\n");
  }
}
