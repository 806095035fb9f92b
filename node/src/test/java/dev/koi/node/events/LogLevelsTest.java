package dev.koi.node.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.ElectorReason.Obstacle;
import dev.koi.core.reason.HolderReason;
import dev.koi.core.reason.Reason;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.reason.ScriptOutcome;
import dev.koi.core.tenure.GiveUp;
import dev.koi.node.port.Journal.Level;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogLevelsTest {

  private static final ServiceName WEB = new ServiceName("web");
  private static final GroupName GROUP = GroupName.DEFAULT;

  @Test
  void aFailedScriptIsAnError() {
    assertThat(
            level(
                new RunnerReason.ScriptFailed(
                    WEB, Action.STATUS, new ScriptOutcome.Exited(1), null)))
        .isEqualTo(Level.ERROR);
    assertThat(level(new RunnerReason.Done(WEB, Action.START, new ScriptOutcome.Exited(0))))
        .isEqualTo(Level.INFO);
  }

  @Test
  void aLostLeaseIsAWarning() {
    assertThat(level(new HolderReason.Demotes(GROUP, new Epoch(1), GiveUp.LAPSED)))
        .isEqualTo(Level.WARN);
    assertThat(level(new HolderReason.Demotes(GROUP, new Epoch(1), GiveUp.RECALLED)))
        .isEqualTo(Level.INFO);
  }

  @Test
  void noMasterIsAWarningUnlessItWasOrdered() {
    assertThat(level(new ElectorReason.Waiting(GROUP, new Obstacle.NoCandidate())))
        .isEqualTo(Level.WARN);
    assertThat(level(new ElectorReason.Waiting(GROUP, new Obstacle.Manual(GROUP))))
        .isEqualTo(Level.INFO);
  }

  private static Level level(Reason reason) {
    List<Level> levels = new ArrayList<>();
    new Diary((level, _) -> levels.add(level), _ -> new NodeName("a"), _ -> {}).note(reason, GROUP);
    return levels.getFirst();
  }
}
