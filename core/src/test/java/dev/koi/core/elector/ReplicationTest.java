package dev.koi.core.elector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.Transcripts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The leader's decisions about a replicated group. {@link ReplicatedCluster} describes the
 * notation.
 */
class ReplicationTest {

  /** For a longer search: {@code -Dkoi.replication.seeds=20000}. */
  private static final int SEEDS = Integer.getInteger("koi.replication.seeds", 24);

  private static final List<String> SHAPES =
      List.of(
          "a b",
          "a b block",
          "a b c",
          "a b c block",
          "a b c nosync",
          "a b c d sync=2",
          "a b c d e",
          "a b c d sync=2 nosync");

  /** Each fault and its repair. */
  private static final List<List<String>> FAULTS =
      List.of(
          List.of("down", "up"),
          List.of("unheard", "heard"),
          List.of("cut", "linked"),
          List.of("slow", "quick"),
          List.of("deaf", "willing"),
          List.of("unready", "ready"));

  static List<String> transcripts() throws IOException {
    return Transcripts.named("replication");
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  void decidesAsWritten(String name) throws IOException {
    Transcripts.check(name, new ReplicatedCluster()::play);
  }

  @Test
  void noAcknowledgedWriteIsLostAndTheGroupRecovers() {
    runAll(SHAPES, SEEDS);
  }

  @Test
  void anAsynchronousGroupLosesNoMoreThanItsLimitAndRecovers() {
    runAll(List.of("a b lag=6", "a b c lag=6", "a b c lag=0", "a b c nosync lag=10"), SEEDS / 2);
  }

  /** Whole zones fail too. Without {@code require}, labels also change at random (SAFETY Z2). */
  @Test
  void zonesAndWrongLabelsLoseNoWrite() {
    runAll(
        List.of(
            "a b c d, ab cd",
            "a b c d, ab cd require",
            "a b c, ab c",
            "a b c d sync=2, ab cd",
            "a b c d e block, abc de",
            "a b c d e sync=2, abc d e require"),
        SEEDS / 2);
  }

  private static void runAll(List<String> shapes, int seeds) {
    int promotions = 0;
    for (int seed = 0; seed < seeds; seed++) {
      List<String> transcript = new ArrayList<>();
      try {
        promotions += run(seed, shapes.get(seed % shapes.size()), transcript);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ":\n" + String.join("\n", transcript), e);
      }
    }
    assertThat(promotions).as("the faults cause failovers").isGreaterThan(3 * seeds);
  }

  private static int run(int seed, String shape, List<String> transcript) {
    Random random = new Random(seed * 7_919L);
    ReplicatedCluster cluster = new ReplicatedCluster();
    Consumer<String> play =
        line -> {
          transcript.add(line);
          cluster.play(line.split(" ", -1)).forEach(said -> transcript.add("  " + said));
        };
    List<String> parts = List.of(shape.split(", ", -1));
    play.accept("nodes " + parts.getFirst());
    boolean zoned = parts.size() > 1;
    if (zoned) {
      play.accept("zones " + parts.getLast());
      cluster.checksZones = shape.endsWith("require");
    }
    play.accept("+1500");
    List<String> names = List.copyOf(cluster.nodes.keySet());
    List<String> repairs = new ArrayList<>();
    boolean wipes = random.nextInt(3) == 0;
    boolean wiped = false;
    for (int i = 0; i < 60; i++) {
      cluster.speed = 1 + random.nextInt(4);
      ModelDatabase master = cluster.master();
      String node =
          master != null && random.nextInt(4) == 0
              ? master.replica.toString()
              : names.get(random.nextInt(names.size()));
      int choice = random.nextInt(20);
      if (zoned && choice == 0) {
        List<String> fault = FAULTS.get(random.nextInt(3));
        for (String other : names) {
          if (Objects.equals(cluster.nodes.get(other).zone, cluster.nodes.get(node).zone)) {
            play.accept(other + " " + fault.getFirst());
            repairs.add(other + " " + fault.getLast());
          }
        }
      } else if (zoned && choice == 15 && !cluster.checksZones) {
        play.accept(node + " zone " + List.of("ab", "cd", "none").get(random.nextInt(3)));
      } else if (choice < 8) {
        List<String> fault = FAULTS.get(random.nextInt(random.nextBoolean() ? 3 : FAULTS.size()));
        play.accept(node + " " + fault.getFirst());
        repairs.add(node + " " + fault.getLast());
      } else if (choice < 16 && !repairs.isEmpty()) {
        play.accept(repairs.remove(random.nextInt(repairs.size())));
      } else if (choice == 18) {
        play.accept("leader");
      } else if (choice == 19 && wipes) {
        play.accept(node + " wipe " + random.nextInt(2) * random.nextInt(100));
        wiped = true;
      } else {
        play.accept("move " + node);
      }
      play.accept("write " + random.nextInt(12));
      play.accept("+" + (random.nextInt(8) == 0 ? 3_500 : 50 * random.nextInt(10)));
    }
    repairs.forEach(play);
    cluster.speed = Integer.MAX_VALUE;
    play.accept("+7000");
    if (!wiped) { // after a wipe the last copy of a write may be gone, and then koi must wait
      assertThat(cluster.master()).as("the master").isNotNull();
      assertThat(cluster.risks()).isEmpty();
    }
    return cluster.promotions;
  }
}
