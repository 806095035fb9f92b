package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class OwnUnitTest {
  private static final String SHOWN =
      """
      ExecStartPre={ path=/bin/optional ; argv[]=/bin/optional ; ignore_errors=yes ; pid=0 }
      ExecStart={ path=/usr/sbin/koinode ; argv[]=/usr/sbin/koinode -f x ; ignore_errors=no ; pid=9 }
      EnvironmentFiles=/etc/default/optional (ignore_errors=yes)
      EnvironmentFiles=/etc/default/site (ignore_errors=no)
      LoadState=loaded
      """;

  private static Optional<String> without(String name, String shown) {
    Predicate<Path> exists = path -> !path.endsWith(name);
    return OwnUnit.judge(shown, exists, exists);
  }

  @Test
  void onlyWhatTheUnitRequiresIsAnObstacle() {
    assertThat(without("optional", SHOWN)).isEmpty();
    assertThat(without("site", SHOWN)).contains("lacks its file /etc/default/site");
    assertThat(without("koinode", SHOWN)).contains("cannot run /usr/sbin/koinode");
  }

  @Test
  void anyOtherStateThanLoadedIsOne() {
    assertThat(without("x", "LoadState=masked\n")).contains("is masked");
    assertThat(without("x", "")).contains("is missing or has an error");
  }
}
