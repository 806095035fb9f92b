package dev.koi.drivers.kit.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessTreesTest {
  @Test
  void onlyTheBaseTreeAndThoseOfEpochsAreFrozen() {
    Stream<String> servers =
        Stream.of(
            "/koi-a/db/base",
            "/koi-a/db/e7",
            "/koi-a/db/shared",
            "/koi-a/db/emergency",
            "/koi-a/web/base",
            "/system.slice/postgresql.service");
    assertThat(
            servers.filter(
                path -> ProcessTrees.isFrozenWith("1:cpu:/\n0::/koi-a/db/base\n", "0::" + path)))
        .containsExactly("/koi-a/db/base", "/koi-a/db/e7");
    assertThat(ProcessTrees.isFrozenWith("0::/", "0::/")).isFalse();
  }
}
