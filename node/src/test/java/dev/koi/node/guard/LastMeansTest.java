package dev.koi.node.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.guard.GuardPhase;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.lease.Watchdog;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards.Duties;
import dev.koi.node.port.Guards.Handover;
import dev.koi.node.port.Guards.Use;
import dev.koi.node.real.GuardBinary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The watchdog device and the last resort, by way of the guards of the tests' build: the device is a file,
 * and the machine stays as it is.
 */
@Timeout(60)
class LastMeansTest {

  private static final Watchdog SECONDS = new Watchdog(Duration.ofSeconds(10));

  @TempDir Path runDir;

  @Test
  void theseGuardsCannotReboot() throws IOException {
    assertThat(new String(Files.readAllBytes(GuardBinary.PATH), StandardCharsets.ISO_8859_1))
        .contains("/rebooted");
  }

  @Test
  void aDeviceIsFedOnByTheNextRunWhateverThatIsToldToFeed() throws Exception {
    Path file = Files.createFile(runDir.resolve("device"));
    LastMeans fed = new LastMeans(new Configuration.Device(file.toString(), SECONDS), false);
    try (Bench bench = new Bench(runDir, Bench.settings(GuardBinary.PATH, runDir, fed))) {
      Bench.eventually("it is fed", () -> safeguards(bench, bench.guards).device() != null);
      assertThat(safeguards(bench, bench.guards)).isEqualTo(new Safeguards(false, SECONDS, false));
      bench.guards.close();
      assertThat(isFed(file)).isTrue();
      try (RealGuards next = RealGuards.begin(Bench.settings(runDir), new TreeMap<>(), null, bench.inbox,
          bench.log::add)) {
        assertThat(bench.log).singleElement().asString().contains("watchdog device of the previous run");
        Bench.eventually("it is fed", () -> safeguards(bench, next).device() != null);
        assertThat(isFed(file)).isTrue();
      }
    }
  }

  @Test
  void aDeviceThatIsNotThereIsNone() throws Exception {
    LastMeans none = new LastMeans(new Configuration.Device(runDir + "/no/device", SECONDS), false);
    try (Bench bench = new Bench(runDir, Bench.settings(GuardBinary.PATH, runDir, none))) {
      bench.word(
          GuardWord.Said.class,
          s -> s.text().equals("the watchdog device: No such file or directory"));
      assertThat(safeguards(bench, bench.guards)).isEqualTo(Safeguards.NONE);
    }
  }

  @Test
  void whatCannotBeDemotedForCertainReboots() throws Exception {
    LastMeans reboot = new LastMeans(null, true);
    try (Bench bench = new Bench(runDir, Bench.settings(GuardBinary.PATH, runDir, reboot))) {
      Timing timing = Timing.of(millis(100), millis(300), millis(400), millis(500));
      Duties duties =
          new Duties(
              List.of(
                  bench.program(Use.STOP, "stop", "exit 1"),
                  bench.program(Use.STATUS, "status", "exit 90")),
              List.of(),
              List.of());
      bench.guards.arm(
          new Handover(
              Bench.GROUP, Bench.FIRST, timing, bench.clock.now(), false, Duration.ofSeconds(60), duties));
      bench.entered(Bench.FIRST, GuardPhase.UNCONFIRMED);
      Bench.eventually("it reboots", () -> Files.exists(runDir.resolve("rebooted")));
    }
  }

  private static Safeguards safeguards(Bench bench, RealGuards guards) {
    return guards.watch(bench.clock.now()).safeguards(Duration.ofHours(1));
  }

  private static boolean isFed(Path file) throws IOException {
    long size = Files.size(file);
    Bench.eventually("the device is fed", () -> file.toFile().length() > size);
    return true;
  }

  private static Duration millis(long millis) {
    return Duration.ofMillis(millis);
  }
}
