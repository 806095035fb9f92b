package dev.koi.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.event.Told;
import dev.koi.core.message.Happening;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.StatusView.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProblemChangesTest {

  private static final Problem SILENT = Problem.of(ProblemKind.NODE_NOT_HEARD, "silent", "c", null);

  private final List<Happening> history = new ArrayList<>();
  private final List<Told> told = new ArrayList<>();
  private Instant now = Instant.EPOCH;
  private ProblemChanges changes = new ProblemChanges(told);

  private List<String> sample(Problem... problems) {
    List<Happening> events = changes.update(List.of(problems), now);
    events.forEach(
        each -> told.add(new Told(null, 0, new Told.When(null, now), Duration.ZERO, each)));
    now = now.plusSeconds(5);
    history.addAll(events);
    return events.stream().map(Happening::why).toList();
  }

  @Test
  void aProblemBeginsAndEndsOnceWhateverItsWords() {
    assertThat(sample(SILENT)).isEmpty();
    assertThat(sample()).isEmpty();
    assertThat(sample(SILENT)).isEmpty();
    assertThat(sample(SILENT)).containsExactly("NODE_NOT_HEARD on c: silent");
    assertThat(sample(SILENT.reworded("quiet", null, List.of()))).isEmpty();
    assertThat(sample()).isEmpty();
    assertThat(sample()).containsExactly("NODE_NOT_HEARD on c has ended");
    assertThat(sample()).isEmpty();
  }

  @Test
  void aNewSeverityIsAnnounced() {
    List.of(SILENT.asNotice(), SILENT.asNotice(), SILENT, SILENT).forEach(this::sample);
    assertThat(history)
        .extracting(each -> each.detail().reason())
        .containsExactly("notice", "warning");
  }

  @Test
  void aNewLeaderEndsWhatTheLastOneAnnounced() {
    List.of(SILENT, SILENT).forEach(this::sample);
    changes = new ProblemChanges(told);
    List.of(SILENT, SILENT).forEach(this::sample);
    changes = new ProblemChanges(told);
    sample();
    sample();
    assertThat(history).extracting(Happening::what).containsExactly("problem", "problem-ended");
  }

  @Test
  void aFaultOfManyGroupsHidesNoOtherCode() {
    List<GroupName> groups = IntStream.range(0, 500).mapToObj(i -> new GroupName("g" + i)).toList();
    Problem many = Problem.of(ProblemKind.NO_STANDBY, "none", null, null).inGroups(groups);
    sample(many, SILENT);
    assertThat(sample(many, SILENT)).hasSize(11).endsWith("NODE_NOT_HEARD on c: silent");
  }

  @Test
  void aProblemKeepsItsDateUnderANewLeaderButNotAfterItsEnd() {
    List.of(SILENT, SILENT, SILENT).forEach(this::sample);
    assertThat(changes.dated(SILENT).since()).isEqualTo(Instant.EPOCH);
    changes = new ProblemChanges(told);
    sample(SILENT);
    assertThat(changes.dated(SILENT).since()).isEqualTo(Instant.ofEpochSecond(5));
    sample();
    sample();
    sample(SILENT);
    assertThat(changes.dated(SILENT).since()).isEqualTo(Instant.ofEpochSecond(30));
  }
}
