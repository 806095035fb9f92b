package dev.koi.drivers.mariadb.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the whole transactions in a sequence of events, which may continue from file to file. */
public final class Transactions {

  /**
   * A transaction whose last event was seen.
   *
   * @param file with {@code offset}, the place of its first event
   * @param end the offset after its last event
   * @param time when it was committed, in seconds since 1970
   */
  public record Whole(Gtid gtid, String file, long offset, long end, long time) {}

  private final Consumer<Whole> observer;
  private final List<Gtid> last = new ArrayList<>();
  private @Nullable Whole open;
  private boolean standalone;

  public Transactions(Consumer<Whole> observer) {
    this.observer = observer;
  }

  /** A transaction that begins within another one ends that: the master has never finished it. */
  public void add(String file, long offset, LogEvent event) {
    Whole begun = open;
    if (event.beginsTransaction()) {
      open = new Whole(event.gtid(), file, offset, offset, event.time());
      standalone = event.isStandalone();
    } else if (begun != null && event.endsTransaction(standalone)) {
      open = null;
      last.removeIf(begun.gtid::hasSameWriter);
      last.add(begun.gtid);
      observer.accept(
          new Whole(begun.gtid, begun.file, begun.offset, offset + event.length(), begun.time));
    }
  }

  public GtidState state() {
    return new GtidState(last);
  }
}
