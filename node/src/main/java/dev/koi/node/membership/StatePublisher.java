package dev.koi.node.membership;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.ChangeHistory;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.RunnerScope;
import dev.koi.core.collect.Bytes;
import dev.koi.core.message.StateSync;
import dev.koi.wire.datagram.SyncFields;
import dev.koi.wire.frame.Frame;
import dev.koi.wire.store.Proposal;
import dev.koi.wire.store.ProposalCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of {@link StateSync}: announces committed changes, and answers the requests of
 * nodes that missed some. It keeps nothing per node.
 */
public final class StatePublisher {

  /** The payload of an answer. The next one is sent only on request, which paces the transfer. */
  static final int PAGE_BYTES = 8 * 1024;

  /** The payload of an announcement: it fits one datagram, unless a single change is larger. */
  private static final int ANNOUNCEMENT_BYTES = Frame.MAX_WHOLE - 32;

  private static final int TAG_AND_LENGTH = 4;

  private record Encoded(Change change, Bytes bytes) {}

  private final @Nullable Encoded[] encodings = new Encoded[ChangeHistory.CAPACITY];
  private long announced;
  private long snapshotRevision;
  private byte[] snapshot = new byte[0];

  /** Of {@link #highWaterSource}: every runner is told the same. */
  private HighWater highWater = HighWater.NONE;

  private Agreed highWaterSource = Agreed.EMPTY;

  /**
   * What to send to all nodes ahead of a heartbeat. Call it with every heartbeat, as a follower
   * too.
   *
   * @param history null unless this node leads a store
   */
  public List<StateSync.Changes> announce(Agreed state, @Nullable ChangeHistory history) {
    long from = announced;
    announced = state.revision();
    if (history == null || from == announced || state.level() < FeatureLevel.GROUPS) {
      return List.of();
    }
    List<Change> changes = deltas(history, from, announced);
    List<StateSync.Changes> messages = new ArrayList<>();
    for (int done = 0; changes != null && done < changes.size(); ) {
      List<Change> rest = changes.subList(done, changes.size());
      messages.add(first(from + done, rest, ANNOUNCEMENT_BYTES, state, _ -> false));
      done += messages.getLast().changes().size();
    }
    return List.copyOf(messages);
  }

  /**
   * The next changes or the next page of a snapshot; null if the sender is not behind.
   *
   * @param scope null if the sender needs the changes of all groups
   */
  public @Nullable StateSync answer(
      StateSync.Request request, @Nullable RunnerScope scope, Agreed state, ChangeHistory history) {
    if (request.revision() >= state.revision()) {
      return null;
    }
    StateSync.Changes changes = changes(request.revision(), scope, state, history);
    if (changes != null) {
      return changes;
    }
    // A snapshot is kept while changes lead on from it; otherwise a busy cluster would never finish
    // one.
    if (snapshotRevision == 0 || deltas(history, snapshotRevision, state.revision()) == null) {
      snapshotRevision = state.revision();
      snapshot = SyncFields.encodeState(state);
    }
    boolean continues =
        request.snapshot() == snapshotRevision && request.offset() < snapshot.length;
    int from = continues ? request.offset() : 0;
    byte[] page = Arrays.copyOfRange(snapshot, from, Math.min(snapshot.length, from + PAGE_BYTES));
    return new StateSync.Page(snapshotRevision, snapshot.length, from, Bytes.wrap(page));
  }

  /**
   * The first page of the changes that lead from a revision to the state; null if there are none,
   * or they are not kept.
   */
  StateSync.@Nullable Changes changes(
      long from, @Nullable RunnerScope scope, Agreed state, ChangeHistory history) {
    long to = state.revision();
    List<Change> changes = from == 0 || from >= to ? null : deltas(history, from, to);
    if (changes == null) {
      return null;
    }
    // The present settings say nothing about changes that were made under earlier ones.
    if (scope == null
        || !RunnerScope.appliesTo(state.spec())
        || changes.stream().anyMatch(Change.GroupDeclared.class::isInstance)) {
      return first(from, changes, PAGE_BYTES, state, _ -> false);
    }
    return first(from, changes, PAGE_BYTES, state, change -> scope.mayOmit(state.spec(), change));
  }

  /**
   * The changes between two revisions; null if only a snapshot can bridge them. A runner refuses a
   * change to a level that it does not support, but it accepts a snapshot of that level.
   */
  private static @Nullable List<Change> deltas(ChangeHistory history, long from, long to) {
    List<Change> changes = history.between(from, to);
    return changes == null || changes.stream().anyMatch(StatePublisher::raisesAboveLevel2)
        ? null
        : changes;
  }

  private static boolean raisesAboveLevel2(Change change) {
    return change instanceof Change.LevelRaised raised && raised.level() > FeatureLevel.GROUPS;
  }

  /** Every runner gets the same changes, each at its own time. */
  @SuppressWarnings("ReferenceEquality") // the history hands out the same objects
  private Bytes encode(long base, Change change) {
    int slot = (int) (base % encodings.length);
    Encoded known = encodings[slot];
    if (known == null || known.change() != change) {
      known = new Encoded(change, ProposalCodec.encode(new Proposal.OfCluster(change)));
      encodings[slot] = known;
    }
    return known.bytes();
  }

  /** As many of the changes as fit, and at least one. */
  private StateSync.Changes first(
      long base, List<Change> changes, int maxBytes, Agreed state, Predicate<Change> omit) {
    List<Bytes> encoded = new ArrayList<>();
    int omitted = 0;
    int free = maxBytes;
    for (Change change : changes) {
      if (omit.test(change)) {
        omitted++;
        continue;
      }
      Bytes bytes = encode(base + omitted + encoded.size(), change);
      free -= bytes.size() + TAG_AND_LENGTH;
      if (free < 0 && !encoded.isEmpty()) {
        break;
      }
      encoded.add(bytes);
    }
    return new StateSync.Changes(
        base, encoded, omitted == 0 ? null : new StateSync.Omitted(omitted, highWater(state)));
  }

  @SuppressWarnings("ReferenceEquality") // the state is replaced when it changes
  private HighWater highWater(Agreed state) {
    if (state != highWaterSource) {
      highWaterSource = state;
      highWater = HighWater.of(state);
    }
    return highWater;
  }
}
