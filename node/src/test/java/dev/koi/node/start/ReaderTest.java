package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.port.Reread;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderTest {

  @Test
  void nodeWithoutConfigurationIsToldHowToGetOne(@TempDir Path folder) {
    Path file = folder.resolve("koi.conf");
    Options options =
        new Options(
            List.of(file), null, EnumSet.noneOf(Options.Log.class), null, true, false, false);
    assertThat(new Reader(options).readAtStart())
        .isInstanceOfSatisfying(
            Reread.Mistakes.class,
            mistakes ->
                assertThat(mistakes.lines())
                    .satisfiesExactly(
                        cause -> assertThat(cause).contains(file + ": no such file"),
                        next -> assertThat(next).contains("`koi init`", "`koi join`")));
  }
}
