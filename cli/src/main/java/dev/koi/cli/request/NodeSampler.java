package dev.koi.cli.request;

import dev.koi.config.doctor.Diagnosis;
import dev.koi.config.doctor.Sample;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DoctorReport;
import dev.koi.wire.api.NodeFacts;
import dev.koi.wire.api.NodeSetup;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * Asks all nodes for their facts at once, until each has measured anew and its clock rate is known.
 */
public final class NodeSampler {

  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final long SHORTEST_MICROS = 2_000_000;
  private static final long LONGEST_MICROS = 10_000_000;
  private static final int MAX_FAILURES_IN_A_ROW = 4;

  private final Function<Request, Response> daemon;
  private final Map<String, List<Sample>> samples = new ConcurrentSkipListMap<>();
  private final Map<String, String> silent = new ConcurrentSkipListMap<>();

  private NodeSampler(Function<Request, Response> daemon) {
    this.daemon = daemon;
  }

  public static NodeSampler sampleAll(StatusView status, Function<Request, Response> daemon)
      throws InterruptedException {
    NodeSampler sampler = new NodeSampler(daemon);
    List<Thread> threads = new ArrayList<>();
    for (StatusView.Node node : status.nodes()) {
      sampler.silent.put(node.name(), "it gave no answer");
      threads.add(Thread.ofPlatform().daemon().start(() -> sampler.sample(node.name())));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    return sampler;
  }

  public DoctorReport diagnose(StatusView status) {
    return Diagnosis.of(status, samples, silent);
  }

  /** Of the nodes that have described theirs. */
  public SortedMap<String, NodeSetup> setups() {
    SortedMap<String, NodeSetup> setups = new TreeMap<>();
    samples.forEach((node, own) -> {
      NodeFacts.Measurement measured = own.getLast().facts().measurement();
      if (measured != null && measured.setup() != null) {
        setups.put(node, measured.setup());
      }
    });
    return setups;
  }

  private void sample(String node) {
    List<Sample> own = new ArrayList<>();
    long began = micros();
    int failures = 0;
    while (failures < MAX_FAILURES_IN_A_ROW) {
      long sent = micros();
      Response response = daemon.apply(Request.about(Command.DOCTOR, node));
      long received = micros();
      NodeFacts facts = response.doctor();
      boolean late = received - began > LONGEST_MICROS;
      if (facts == null) {
        silent.put(node, String.valueOf(response.message()).replace("; it may go on", ""));
        failures = late ? MAX_FAILURES_IN_A_ROW : failures + 1;
      } else {
        failures = 0;
        NodeFacts.Measurement measured = facts.measurement();
        boolean fresh = measured != null && measured.ageMillis() * 1000 <= received - began;
        own.add(new Sample(sent, received, fresh ? facts : facts.withoutMeasurement()));
        if (late || (fresh && received - began >= SHORTEST_MICROS)) {
          samples.put(node, own);
          silent.remove(node);
          return;
        }
      }
      try {
        Thread.sleep(PAUSE);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private static long micros() {
    return System.nanoTime() / 1000;
  }
}
