package dev.koi.node.metrics;

import dev.koi.node.port.Measurements;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Passes measurements on without a lock, which a thread of normal priority could hold for long. */
public final class MeasurementQueue implements Measurements {

  private static final int MAX_QUEUED = 50_000;

  private final Queue<Measurement> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger size = new AtomicInteger();
  private volatile boolean open;

  /** Until this is called, nothing is kept. */
  public void open() {
    open = true;
  }

  @Override
  public void record(Measurement measurement) {
    if (open && size.get() < MAX_QUEUED) {
      size.incrementAndGet();
      queue.add(measurement);
    }
  }

  public void drainTo(Consumer<Measurement> reader) {
    for (Measurement next = queue.poll(); next != null; next = queue.poll()) {
      size.decrementAndGet();
      reader.accept(next);
    }
  }
}
