package dev.koi.sim.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The simulated guard and the C guard do the same things in the same millisecond. */
class GuardTranscriptTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final List<Transcript> CASES = new ArrayList<>();
  private static NativeGuardPlayer real;

  @BeforeAll
  static void compileAndRead(@TempDir Path folder) throws IOException, InterruptedException {
    real = new NativeGuardPlayer(ROOT, folder);
    try (Stream<Path> files = Files.list(ROOT.resolve("test/guard/transcripts"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".txt")).sorted().toList()) {
        if (Boolean.getBoolean("koi.rewrite")) {
          List<Transcript> played = real.play(Transcript.split(Files.readAllLines(file)));
          Files.write(file, played.stream().flatMap(each -> each.lines().stream()).toList());
        }
        CASES.addAll(Transcript.split(Files.readAllLines(file)));
      }
    }
    assertFalse(CASES.isEmpty());
  }

  @Test
  void theRealGuardPassesTheTranscripts() throws IOException, InterruptedException {
    List<Transcript> played = real.play(CASES);
    for (int i = 0; i < CASES.size(); i++) {
      assertSame(CASES.get(i), played.get(i), "the C guard");
    }
  }

  @Test
  void theSimulatedGuardPassesTheTranscripts() {
    for (Transcript expected : CASES) {
      if (expected.isSimulated()) {
        assertSame(expected, SimulatedGuardPlayer.play(expected), "the simulated guard");
      }
    }
  }

  @Test
  void bothAgreeOnRandomInputs() throws IOException, InterruptedException {
    assertAgreement(0, 100);
  }

  @Test
  @Tag("slow")
  void bothAgreeOnManyRandomInputs() throws IOException, InterruptedException {
    assertAgreement(100, Integer.getInteger("koi.transcripts", 3_000));
  }

  private static void assertAgreement(long from, long to) throws IOException, InterruptedException {
    List<Transcript> drawn = LongStream.range(from, to).mapToObj(RandomTranscript::of).toList();
    List<Transcript> played = real.play(drawn);
    for (int i = 0; i < drawn.size(); i++) {
      assertSame(played.get(i), SimulatedGuardPlayer.play(drawn.get(i)), "the simulated guard");
    }
  }

  private static void assertSame(Transcript expected, Transcript actual, String who) {
    int shorter = Math.min(expected.lines().size(), actual.lines().size());
    for (int line = 0; line < shorter; line++) {
      List<String> before = expected.lines().subList(0, line);
      assertEquals(
          expected.lines().get(line),
          actual.lines().get(line),
          () -> who + " differs after these lines:\n" + String.join("\n", before) + "\n");
    }
    assertEquals(
        expected.text(), actual.text(), () -> who + " differs at the end of " + expected.name());
  }
}
