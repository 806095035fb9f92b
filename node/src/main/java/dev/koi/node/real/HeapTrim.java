package dev.koi.node.real;

/**
 * Gives memory back. Entries of the log live long enough for the collector to take them for lasting, and what
 * it once took for that it looks at again only when the heap cannot grow any more: a daemon that needs 10 MB
 * would come to hold all that it may ever have. So it is made to look when a snapshot has taken the place of
 * many entries, and when nobody has written for a while.
 */
final class HeapTrim {

  /** Beyond what is in use: for less, a collection is not worth the 25 ms for which it stops everything. */
  private static final long SPARE_BYTES = 4L << 20;

  /** Under full load there is a snapshot each second, and a collection for each would slow the writes. */
  private static final long INTERVAL_NANOS = 10_000_000_000L;

  private long collectedAt = System.nanoTime() - INTERVAL_NANOS;

  /** What was in use after the last collection; before the first, what a small store has. */
  private long used = 8L << 20;

  /** Whether there were snapshots since it was quiet. */
  private boolean busy;

  /** A snapshot is made, from any thread: much of what was there before is garbage, or soon will be. */
  synchronized void snapshot() {
    busy = true;
    Runtime heap = Runtime.getRuntime();
    boolean due = System.nanoTime() - collectedAt >= INTERVAL_NANOS;
    if (due && heap.totalMemory() > 2 * used + SPARE_BYTES) {
      collect(heap);
    }
  }

  /** Nobody writes any more, from any thread. */
  synchronized void quiet() {
    if (busy) {
      busy = false;
      collect(Runtime.getRuntime());
    }
  }

  /** The heap is left with as much room as is in use (MaxHeapFreeRatio in tools/flags.sh). */
  private void collect(Runtime heap) {
    System.gc();
    collectedAt = System.nanoTime();
    used = heap.totalMemory() - heap.freeMemory();
  }
}
