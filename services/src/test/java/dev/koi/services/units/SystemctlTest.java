package dev.koi.services.units;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SystemctlTest {

  private static final String OWN = "DropInPaths=/etc/systemd/system/a.service.d/override.conf";
  private static final String BLOCKED =
      OWN + " /etc/systemd/system/a.service.d/" + UnitBlock.FILE_PREFIX + "it.conf";

  private final List<String> active = new ArrayList<>();

  /** As systemd, it starts each unit on its own, and refuses a socket whose service is active. */
  private List<String> systemctl(String... arguments) throws IOException {
    List<String> words = List.of(arguments);
    List<String> units = words.subList(words.indexOf("--") + 1, words.size());
    if (arguments[0].equals("show")) {
      return List.of("ActiveState=" + (active.containsAll(units) ? "active" : "inactive"));
    }
    if (units.isEmpty()) {
      throw new IOException("Too few arguments.");
    }
    for (String unit : units) {
      if (unit.endsWith(".socket") && active.contains(unit.replace(".socket", ".service"))) {
        throw new IOException("Socket service already active, refusing.");
      }
      active.add(unit);
    }
    return List.of();
  }

  @Test
  void theLastWatchdogCountsIfItIsUnderAMinute() {
    for (String value : List.of("5", "30s", "59 sec", "0.5s", "1500ms")) {
      assertThat(Systemctl.shortWatchdog(List.of("WatchdogSec=1h", "WatchdogSec = " + value)))
          .contains("WatchdogSec=" + value.replace(" ", ""));
    }
    for (String value : List.of("", "0", "0s", "60", "1min", "5m", "infinity")) {
      assertThat(Systemctl.shortWatchdog(List.of("WatchdogSec=5", "WatchdogSec=" + value)))
          .isEmpty();
    }
  }

  @Test
  void startsASocketBeforeItsService() throws IOException {
    Systemctl.start(this::systemctl, List.of("a.service", "a.socket", "b.service"));
    assertThat(active).containsExactly("a.socket", "a.service", "b.service");
  }

  @Test
  void startsAServiceWithoutASocket() throws IOException {
    Systemctl.start(this::systemctl, List.of("a.service"));
    assertThat(active).containsExactly("a.service");
  }

  @Test
  void waitsUntilNoUnitHasADropInOfKoi() throws IOException {
    Queue<String> answers = new ArrayDeque<>(List.of(BLOCKED, BLOCKED, OWN, BLOCKED, OWN));
    Systemctl.awaitUnblocked(
        _ -> List.of(answers.remove()), Duration.ZERO, List.of("a.service", "a.socket"));
    assertThat(answers).isEmpty();
  }

  @Test
  void namesTheUnitThatStaysBlocked() {
    assertThatIOException()
        .isThrownBy(() ->
            Systemctl.awaitUnblocked(_ -> List.of(BLOCKED), Duration.ZERO, List.of("a.service")))
        .withMessage("koi's drop-in still blocks a.service");
  }
}
