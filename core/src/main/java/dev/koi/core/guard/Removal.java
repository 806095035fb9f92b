package dev.koi.core.guard;

import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leftovers of a group on this node. They may be there from the moment at which something may be
 * promoted; after the demotion they are removed, one after the other, whether or not {@code demote} has done
 * so: what is not there is gone.
 *
 * @param left what may still be there, in the order in which it is removed
 * @param begun when the removal of the first of them began, null if none is under way
 * @param failure why one could not be removed, null if that did not happen since they were expected
 * @param again not before then is tried again what failed
 */
public record Removal(
    List<Leftover> left, @Nullable Moment begun, @Nullable String failure, @Nullable Moment again) {

  /** Somebody else may have the same address by now, and what was in use is mostly free in a moment. */
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** A command has at most 1,024 arguments. */
  private static final int MAX_BATCH = 512;

  public static final Removal DONE = new Removal(List.of(), null, null, null);

  public Removal {
    left = List.copyOf(left);
  }

  /** All of them may be there. */
  public static Removal of(List<Leftover> all) {
    return new Removal(
        all.stream().sorted(Comparator.comparingInt(Leftover::rank)).toList(), null, null, null);
  }

  /**
   * What each run of the removing program takes. The addresses and routes of type vip share one: a process
   * for each of a hundred would outlast a short lease.
   */
  public static List<List<Leftover>> batches(List<Leftover> all) {
    List<List<Leftover>> batches = new ArrayList<>();
    List<Leftover> shared = null;
    for (Leftover each : all) {
      if (!each.isOfVip()) {
        batches.add(List.of(each));
        continue;
      }
      if (shared == null || shared.size() == MAX_BATCH) {
        shared = new ArrayList<>();
        batches.add(shared);
      }
      shared.add(each);
    }
    return batches;
  }

  /** What is removed together with {@link #next}, which is the first of them. */
  public List<Leftover> batch() {
    return batches(left).getFirst();
  }

  /** What to call that batch. */
  public String batchName() {
    int more = batch().size() - 1;
    return left.getFirst() + (more == 0 ? "" : " and " + more + " more");
  }

  public boolean isDone() {
    return left.isEmpty();
  }

  /** What to remove now; null if nothing is left, or something is under way, or rests after a failure. */
  public @Nullable Leftover next(Moment now) {
    boolean rests = again != null && now.isBefore(again);
    return left.isEmpty() || begun != null || rests ? null : left.getFirst();
  }

  public Removal begun(Moment now) {
    return new Removal(left, now, failure, null);
  }

  /** Whether the one under way takes longer than it may. */
  public boolean isOverdue(Duration patience, Moment now) {
    return begun != null && now.since(begun).compareTo(patience) > 0;
  }

  /** The batch under way is gone. */
  public Removal gone() {
    List<Leftover> rest = new ArrayList<>(left);
    batch().forEach(rest::remove);
    return new Removal(rest, null, failure, null);
  }

  /** It is not. */
  public Removal failed(String why, Moment now) {
    Duration pause = failure == null ? FIRST_PAUSE : PAUSE;
    return new Removal(left, null, batchName() + ": " + why, now.plus(pause));
  }
}
