package dev.koi.drivers.kit.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoliciesTest {

  @ParameterizedTest
  @CsvSource({
    "15, 20, FULL",
    "63, 100, CRITICAL",
    "2047, 50000, CRITICAL",
    "2048, 50000, LOW",
    "149, 1000, LOW",
    "150, 1000, FINE",
    "20480, 9000000, FINE",
    "0, 0, FINE"
  })
  void diskLevel(long freeMegabytes, long totalMegabytes, DiskLevel level) {
    assertThat(DiskLevel.of(freeMegabytes << 20, totalMegabytes << 20)).isEqualTo(level);
  }

  @ParameterizedTest
  @CsvSource({"15, FULL", "16, CRITICAL", "127, CRITICAL", "128, FINE"})
  void diskLevelByInodes(long free, DiskLevel level) {
    assertThat(DiskLevel.ofInodes(free)).isEqualTo(level);
  }

  @Test
  void aRetryLoopIsNoProgress() {
    long[] now = {0};
    List<String> lines = new ArrayList<>();
    StallWatch watch = new StallWatch(Duration.ofSeconds(3), () -> now[0] += 1000, lines::add);
    assertThat(Stream.of("a", "b", "a", "b", "a", "c").map(watch::advances))
        .containsExactly(true, true, true, true, false, true);
    assertThat(lines).containsExactly("KOI_PROGRESS a", "KOI_PROGRESS b", "KOI_PROGRESS c");
  }

  @Test
  void aLimitSparesWhatMayBeTheOnlyCopy() {
    List<FormerCopy> copies =
        List.of(
            new FormerCopy("2020", false, true),
            new FormerCopy("2021", true, false),
            new FormerCopy("2022", true, false),
            new FormerCopy("2023", true, true),
            new FormerCopy("2024", false, false));
    assertThat(FormerCopy.surplus(copies, 1)).map(FormerCopy::name).containsExactly("2023", "2021");
    assertThat(FormerCopy.surplus(copies, 4)).isEmpty();
  }

  @Test
  void theChecksumIsThatOfCksum() {
    assertThat(Checksums.cksum(new byte[0])).isEqualTo(4294967295L);
    assertThat(Checksums.cksum("123456789".getBytes(UTF_8))).isEqualTo(930766865L);
  }

  @Test
  void aCacheMustFitIntoTheMemory() {
    MachineMemory memory = MachineMemory.parse("MemTotal:    2097152 kB\nMemFree:  1024 kB\n");
    assertThat(memory.objection("cache", 1L << 30)).isEmpty();
    assertThat(memory.objection("cache", 900L << 30))
        .contains("settings: cache is 921600 MB, and this machine has 2048 MB of memory.");
  }
}
