package dev.koi.node.runner;

import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.EarlyProbe;
import dev.koi.core.runner.RunnerAction;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Scripts;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the {@link EarlyProbe}s of one group, and keeps their results for its promotes. */
final class EarlyProbes {

  /** Launch ids of probes: above those of scripts, below those of a roll-out's steps. */
  private static final long FIRST = 1L << 35;

  private record Run(long id, EarlyProbe probe, @Nullable Moment unanswered) {}

  private final Scripts scripts;
  private final Map<ServiceName, Run> runs = new HashMap<>();
  private long lastId = FIRST;

  EarlyProbes(Scripts scripts) {
    this.scripts = scripts;
  }

  /** Each ends by itself. Its failure says nothing: {@code promote} then probes, and reports it. */
  void start(Map<ServiceName, EarlyProbe> probes, Scripts.@Nullable Place place) {
    runs.clear();
    probes.forEach((service, probe) -> {
      runs.put(service, new Run(++lastId, probe, null));
      scripts.launch(
          new Scripts.Launch(
              lastId, probe.command(), "/", probe.environment(), Scripts.UNLOGGED, place));
    });
  }

  boolean began(long launch) {
    return launch > FIRST && launch <= lastId;
  }

  /** A probe has printed its one line of progress. */
  void unanswered(long launch, Moment now) {
    runs.replaceAll((_, run) -> run.id() == launch ? new Run(launch, run.probe(), now) : run);
  }

  /** The variables for a promote. A result serves only one. */
  Map<String, String> take(RunnerAction.Launch promote, Moment now) {
    Run run = runs.remove(promote.service());
    boolean probed =
        run != null
            && run.unanswered() != null
            && run.probe().covers(promote.command(), run.unanswered(), now);
    return probed ? Map.of(EarlyProbe.VARIABLE, "1") : Map.of();
  }
}
