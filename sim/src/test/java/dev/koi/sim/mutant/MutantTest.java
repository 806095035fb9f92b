package dev.koi.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.sim.Shrink;
import dev.koi.sim.Subject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the simulation is worth: it finds the mistakes that it knows of. */
@Tag("cold")
class MutantTest {

  private static final Path ROOT = Path.of("..");
  private static final Duration LENGTH = Duration.ofMinutes(1);

  /** What a daemon does changes often, and with it what its seeds are; then one of so many will do. */
  private static final int MORE = 30;

  /** Name, and seeds that found it: what {@code bin/sim --mutants} says. */
  private static final String SEEDS = "/dev/koi/sim/mutant/mutants.txt";

  private static List<String> lines() throws Exception {
    try (var in = MutantTest.class.getResourceAsStream(SEEDS)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  @Test
  void eachHasSeedsThatFoundIt() throws Exception {
    assertThat(lines()).extracting(line -> line.split(" ", -1)[0])
        .containsExactlyElementsOf(Mutant.ALL.stream().map(Mutant::name).toList());
    assertThat(lines()).allMatch(line -> line.split(" ", -1).length >= 3);
  }

  @Test
  void eachStillChangesItsSource() throws IOException {
    for (Mutant mutant : Mutant.ALL) {
      String source = Files.readString(ROOT.resolve(mutant.file()));
      assertThat(mutant.made(source)).as(mutant.name()).isNotEqualTo(source);
    }
  }

  @Test
  @Tag("slow")
  void eachMistakeInTheStoreIsFoundAgainByTheSameSeeds() throws Exception {
    assertFoundAgain(world -> world.equals("store"));
  }

  @Test
  @Tag("slow")
  void eachMistakeInTheLeaseIsFoundAgainByTheSameSeeds() throws Exception {
    assertFoundAgain(world -> !world.equals("store") && !world.equals(ReplicaMistakes.WORLD));
  }

  @Test
  @Tag("slow")
  void eachMistakeInReplicationLosesAWriteAgainWithTheSameSeeds() throws Exception {
    assertFoundAgain(world -> world.equals(ReplicaMistakes.WORLD));
  }

  private static void assertFoundAgain(Predicate<String> worlds) throws Exception {
    List<String> missed = new ArrayList<>();
    Map<String, Future<Boolean>> hunts = new LinkedHashMap<>();
    // Each begins with code that the JVM has never seen: on one core it would wait for its compiler.
    try (var hunters = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      for (Mutant mutant : Mutant.ALL) {
        if (worlds.test(mutant.world())) {
          String line = lines().get(Mutant.ALL.indexOf(mutant));
          hunts.put(line, hunters.submit(() -> isFoundAgain(mutant, line)));
        }
      }
      for (var hunt : hunts.entrySet()) {
        if (!hunt.getValue().get()) {
          missed.add(hunt.getKey());
        }
      }
    }
    assertThat(missed).as("no longer found by these seeds: bin/sim --mutants finds others").isEmpty();
  }

  private static boolean isFoundAgain(Mutant mutant, String line) throws IOException {
    String[] words = line.split(" ", -1);
    try (MutantWorld world = MutantWorld.of(mutant, ROOT)) {
      String wanted = mutant.world().equals(ReplicaMistakes.WORLD) ? "an acknowledged write is lost" : "";
      LongPredicate finds =
          seed -> world.violations(seed, mutant.length()).stream().anyMatch(text -> text.contains(wanted));
      LongStream known = Stream.of(words).skip(1).mapToLong(Long::parseLong);
      return mutant.world().equals("store")
          ? known.allMatch(finds)
          : LongStream.concat(known, LongStream.range(1, MORE)).anyMatch(finds);
    }
  }

  @Test
  @Tag("slow")
  void aRunThatFailsStillDoesWithAFewOfItsFaults() throws Exception {
    String[] words = lines().get(2).split(" ", -1);
    Mutant mutant = Mutant.ALL.get(2);
    long seed = Long.parseLong(words[1]);
    long deadline = System.nanoTime() + Duration.ofDays(1).toNanos(); // it ends when no fault is to spare
    try (MutantWorld world = MutantWorld.of(mutant, ROOT)) {
      Subject.Told first = world.run(seed, LENGTH, null);
      Shrink.Least least = Shrink.of(first, only -> world.run(seed, LENGTH, only), deadline);
      Subject.Told told = least.told();

      assertThat(told.violations()).isNotEmpty();
      assertThat(told.faults()).hasSizeLessThan(first.faults().size() / 2);
      assertThat(world.run(seed, LENGTH, Set.copyOf(Shrink.ids(told)))).isEqualTo(told);
    }
  }

  @Test
  void aMistakeThatCannotBeMadeAnyMoreIsSaid() {
    for (Mutant mutant : Mutant.ALL) {
      assertThat(Files.exists(ROOT.resolve(mutant.file()))).isTrue();
      assertThatThrownBy(() -> mutant.made("class Other {}"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(mutant.name());
    }
  }
}
