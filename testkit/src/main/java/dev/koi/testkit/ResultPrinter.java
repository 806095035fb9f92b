package dev.koi.testkit;

import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/** Prints the lines that {@code bin/test} collects: FAILED, SKIPPED, and the totals. */
final class ResultPrinter implements TestExecutionListener {

  /** Tests and classes that take more CPU time are named, to show where the time of a run goes. */
  private static final Duration NOTABLE = Duration.ofSeconds(1);

  private final PrintStream out;
  private final Map<TestIdentifier, Duration> cpuAtStart = new HashMap<>();
  private int passed;
  private int failed;
  private int skipped;

  ResultPrinter(PrintStream out) {
    this.out = out;
  }

  synchronized boolean hasFailures() {
    return failed > 0;
  }

  @Override
  public synchronized void executionStarted(TestIdentifier test) {
    if (test.getSource().isPresent()) {
      cpuAtStart.put(test, cpuTime());
    }
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    skipped++;
    out.println("SKIPPED: " + name(test) + ": " + reason);
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    switch (result.getStatus()) {
      case SUCCESSFUL -> passed += test.isTest() ? 1 : 0;
      case ABORTED ->
          executionSkipped(
              test, result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
      case FAILED -> {
        failed++;
        out.println("FAILED: " + name(test));
        result.getThrowable().ifPresent(cause -> cause.printStackTrace(out));
      }
    }
    Duration start = cpuAtStart.remove(test);
    Duration took = start == null ? Duration.ZERO : cpuTime().minus(start);
    if (took.compareTo(NOTABLE) > 0) {
      out.println(name(test) + ": " + took.toMillis() + " ms CPU");
    }
  }

  @Override
  public synchronized void testPlanExecutionFinished(TestPlan plan) {
    out.println(passed + " passed, " + failed + " failed, " + skipped + " skipped");
  }

  private static Duration cpuTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static String name(TestIdentifier test) {
    return switch (test.getSource().orElse(null)) {
      case MethodSource method -> method.getClassName() + "#" + method.getMethodName();
      case ClassSource type -> type.getClassName();
      case null, default -> test.getUniqueId();
    };
  }
}
