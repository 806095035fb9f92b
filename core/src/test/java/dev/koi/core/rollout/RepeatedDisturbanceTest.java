package dev.koi.core.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A roll-out ends although a disturbance repeats. It has just restarted the standby b. */
class RepeatedDisturbanceTest {

  private final RolloutCluster cluster = new RolloutCluster();
  private final List<String> said = new ArrayList<>();

  private void play(String... lines) {
    for (String line : lines) {
      said.addAll(cluster.play(line.split(" ", -1)));
    }
  }

  @BeforeEach
  void restartAStandby() {
    play("nodes a b c", "settings b restart", "b db then detached", "begin roll_out", "+200");
  }

  @Test
  void suspensionsOfTheMasterDoNotRestartTheTimeForWhichANodeMustBeHealthy() {
    for (int i = 0; i < 3; i++) {
      play("a not resumed", "b db following", "+150", "a resumed", "b db detached", "+100");
    }
    assertThat(said).last().asString().endsWith("done");
  }

  @Test
  void aMasterThatIsNeverSteadyExcusesANodeOnlyForAWhile() {
    play("a resumed", "+1500");
    assertThat(said).noneMatch(line -> line.contains("FAILS"));
    play("+1000");
    assertThat(said).last().asString().contains("FAILS");
  }

  @Test
  void aDaemonThatKeepsRestartingDoesNotGetItsTimeAgain() {
    for (int i = 0; i < 3; i++) {
      play("+500", "b restarts");
    }
    assertThat(said).last().asString().contains("FAILS");
  }
}
