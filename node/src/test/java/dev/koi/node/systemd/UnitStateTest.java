package dev.koi.node.systemd;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnitStateTest {

  private final List<String> sent = new ArrayList<>();
  private final UnitState state =
      new UnitState(message -> sent.add(message.replaceFirst("MONOTONIC_USEC=\\d+\n", "")));

  @Test
  void aReloadDuringTheStartIsReportedAfterReady() {
    state.running(true);
    state.running(true);
    state.role(Set.of(GroupName.DEFAULT), true);
    state.running(false);
    state.running(false);
    assertThat(sent)
        .containsExactly(
            "READY=1\nSTATUS=Waiting for a leader",
            "RELOADING=1\nSTATUS=Reloading the configuration",
            "READY=1\nSTATUS=Master of default");
  }

  @Test
  void theStatusIsSentWhenItChanges() {
    state.running(false);
    sent.clear();
    state.role(Set.of(), true);
    state.role(Set.of(), true);
    state.role(Set.of(new GroupName("web"), new GroupName("db")), false);
    state.role(IntStream.range(0, 9).mapToObj(i -> new GroupName("g" + i)).collect(toSet()), true);
    assertThat(sent)
        .containsExactly(
            "STATUS=Master of no group",
            "STATUS=Master of db, web; waiting for a leader",
            "STATUS=Master of 9 groups");
  }

  @Test
  void aStoppingDaemonIsNeverReadyAgain() {
    state.stopping();
    state.stopping();
    state.running(false);
    state.role(Set.of(), true);
    state.ended("Failed: first line\nREADY=1");
    assertThat(sent)
        .containsExactly(
            "STOPPING=1\nSTATUS=Demoting and stopping the services", "STATUS=Failed: first line");
  }
}
