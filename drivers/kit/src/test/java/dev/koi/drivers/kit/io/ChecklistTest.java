package dev.koi.drivers.kit.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecklistTest {
  @TempDir Path folder;
  private long now;
  private String input = "";
  private Checklist list = new Checklist(() -> now);
  private Consumer<Output> check =
      out -> out.finding(Finding.problem("SLOT_LEFT", "A slot is left", "drop it"));

  private String status(String situation) {
    List<String> lines = new ArrayList<>();
    list.report(
        new Invocation("status", folder, Map.of("KOI_NODE", "a", "KOI_FEATURE_LEVEL", "5")),
        lines::add,
        new Conditions(folder, folder),
        situation,
        List.of(new Checklist.Item("slots", "the slots", Duration.ofHours(1), input, check)));
    return String.join("\n", lines);
  }

  @AfterEach
  void awaitChecks() {
    while (!Background.isIdle()) {
      Time.sleep(1);
    }
  }

  private String afterACheck() {
    awaitChecks();
    new Conditions(folder, folder).clear("slots");
    status("primary");
    awaitChecks();
    return status("primary");
  }

  @Test
  void aFindingStandsUntilTheNextCheckAndARepairIsPrintedOnce() {
    assertThat(afterACheck()).contains("A slot is left");
    assertThat(status("primary")).contains("A slot is left");
    check = out -> out.repaired("the\nslot");
    assertThat(afterACheck()).isEqualTo("KOI_REPAIRED the slot");
    awaitChecks();
    assertThat(status("primary")).isEmpty();
  }

  @Test
  void aPassedLoginStandsUntilItsInputChanges() {
    check = out -> out.usable("one");
    afterACheck();
    assertThat(status("primary")).isEqualTo("KOI_USABLE one");
    input = "two";
    check = out -> out.usable("two");
    assertThat(status("primary")).isEmpty();
    awaitChecks();
    assertThat(status("primary")).isEqualTo("KOI_USABLE two");
  }

  @Test
  void aFindingOutlastsTheDriverButNotTheRole() {
    afterACheck();
    list = new Checklist();
    assertThat(status("primary")).contains("A slot is left");
    assertThat(status("standby")).isEmpty();
  }

  @Test
  void aNewDriverRepeatsTheFindingOfACheckThatCannotRun() {
    afterACheck();
    list = new Checklist();
    List<String> lines = new ArrayList<>();
    list.repeat(lines::add, new Conditions(folder, folder), "slots", "standby");
    assertThat(lines).isEmpty();
    list.repeat(lines::add, new Conditions(folder, folder), "slots", "primary");
    assertThat(lines).anyMatch(line -> line.contains("A slot is left"));
  }

  @Test
  void aCheckThatFailsTwiceIsAProblem() {
    afterACheck();
    check =
        _ -> {
          throw new Failure("no login");
        };
    assertThat(afterACheck()).contains("A slot is left").doesNotContain("cannot check");
    assertThat(afterACheck()).contains("KOI_PROBLEM", "cannot check the slots on a: no login");
  }

  @Test
  void aCheckThatHangsIsAProblemAndDoesNotDelayStatus() {
    Semaphore answer = new Semaphore(0);
    check = _ -> answer.acquireUninterruptibly();
    String first = status("primary");
    now += Duration.ofHours(4).toMillis();
    String late = status("primary");
    answer.release();
    assertThat(first).isEmpty();
    assertThat(late).contains("KOI_PROBLEM", "no answer");
  }
}
