package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.postgresql.facts.LocalData;
import dev.koi.drivers.postgresql.facts.LocalData.Trait;
import dev.koi.drivers.postgresql.facts.Lsn;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import dev.koi.drivers.postgresql.plan.RejoinPlan.Step;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Plans for seeded families of databases. Each record is unique, so the test knows who has which
 * commit, which the planners must infer.
 */
class GeneratedHistoriesTest {
  private static final int SEEDS = 60;
  private static final long RECORD_BYTES = 0x50;

  private record Copy(TimelineHistory history, List<Integer> records, List<Integer> restores) {
    Position end() {
      return new Position(history.timeline(), records.size() * RECORD_BYTES);
    }

    boolean hasAllOf(Copy other) {
      return records.containsAll(other.records);
    }

    Copy written(int record) {
      return new Copy(history, with(records, record), restores);
    }

    /** Two promotions of one copy get the same number at the same position. */
    Copy promoted(int epoch, boolean restored) {
      String comment =
          restored
              ? "restored at " + epoch + " from timeline " + history.timeline()
              : "promoted in epoch " + epoch + " on koi_a";
      String text =
          history.text()
              + "\n\n"
              + history.timeline()
              + "\t"
              + Lsn.format(end().lsn())
              + "\tx\n# "
              + comment;
      return new Copy(
          new TimelineHistory(history.timeline() + 1, text.strip()),
          with(records, epoch),
          restored ? with(restores, epoch) : restores);
    }

    MasterFacts asMaster(long oldest) {
      return new MasterFacts(
          "ours",
          history,
          end().lsn(),
          Examples.SEGMENTS,
          "8GB",
          Examples.wal(history, oldest, end().lsn()));
    }

    LocalData asLocal(Set<Trait> traits) {
      return new LocalData(traits, new LocalData.Database("ours", end(), history));
    }
  }

  private static List<Integer> with(List<Integer> list, int last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  /**
   * Every state that a primary has been in, and so every state that a standby or a backup can have.
   */
  private static List<Copy> family(Random random) {
    List<Copy> states =
        new ArrayList<>(List.of(new Copy(new TimelineHistory(1, ""), List.of(0), List.of())));
    for (int step = 1; step < 25; step++) {
      Copy lagging = states.get(Math.max(0, step - 1 - random.nextInt(5)));
      states.add(
          random.nextInt(3) > 0
              ? states.getLast().written(step)
              : lagging.promoted(step, random.nextInt(5) == 0));
    }
    return states;
  }

  @Test
  void noPlanDiscardsACommitThatOnlyThisNodeMayHold() {
    Set<Step> seen = EnumSet.noneOf(Step.class);
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<Copy> states = family(random);
      Copy master = states.getLast();
      for (Copy node : states) {
        boolean acknowledged = random.nextBoolean();
        MasterFacts facts = master.asMaster(random.nextLong(master.end().lsn()));
        RejoinPlan plan =
            RejoinPlanner.plan(
                node.asLocal(acknowledged ? Set.of(Trait.MAY_HOLD_ACKNOWLEDGED) : Set.of()),
                facts,
                _ -> random.nextBoolean());
        seen.add(plan.step());
        if (!master.hasAllOf(node)) {
          assertThat(plan.step()).as("seed %d", seed).isNotEqualTo(Step.ATTACH);
          if (acknowledged || !node.restores.equals(master.restores)) {
            assertThat(plan.step() == Step.CLONE && plan.keeps()).as("seed %d", seed).isTrue();
          }
        } else if (facts.hasWal(node.end().lsn())) {
          assertThat(plan.step()).as("seed %d", seed).isEqualTo(Step.ATTACH);
        }
      }
    }
    assertThat(seen).contains(Step.ATTACH, Step.REWIND, Step.CLONE);
  }

  @Test
  void copyingEndsEvenIfTheMasterKeepsNoWal() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      List<Copy> states = family(random);
      Copy master = states.getLast();
      Copy node = states.get(random.nextInt(states.size()));
      for (int copies = 0; ; copies++) {
        Step step =
            RejoinPlanner.plan(
                    node.asLocal(copies < 2 ? Set.of() : Set.of(Trait.CLONED_IN_VAIN)),
                    master.asMaster(master.end().lsn()),
                    _ -> false)
                .step();
        if (step == Step.ATTACH || step == Step.REFUSE) {
          break;
        }
        assertThat(copies).as("seed %d", seed).isLessThan(2);
        node = master;
        for (int left = random.nextInt(9); left > 0; left--) {
          master = master.written(random.nextInt());
        }
      }
    }
  }
}
