package dev.koi.node.rollout;

import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Revision;
import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.store.Outcome;
import dev.koi.core.store.Store;
import dev.koi.core.store.Weight;
import dev.koi.core.time.Moment;
import dev.koi.node.consensus.Fate;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.StoredValue;
import dev.koi.services.definition.DefinitionKeys;
import dev.koi.wire.api.Bundle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The leader's access to the definition's keys. It has at most one write under way. */
final class DefinitionStore {

  private static final Duration RETRY = Duration.ofMillis(500);

  private final KeyValueStore store;

  private final StoredValue<DefinitionLog> log;
  private boolean writing;
  private boolean failed;
  private @Nullable Moment pausedUntil;

  /** The revision of the log at which no piece was left to remove; -1 after a write. */
  private long collected = -1;

  DefinitionStore(KeyValueStore store) {
    this.store = store;
    this.log = value(DefinitionKeys.LOG, DefinitionLog.class);
  }

  <T> StoredValue<T> value(Key key, Class<T> type) {
    return new StoredValue<>(() -> store, key, type);
  }

  /** As of the last entry that is applied. */
  DefinitionLog log() {
    return Objects.requireNonNullElse(log.get(), DefinitionLog.EMPTY);
  }

  /** Why the log counts as empty although there is one; null if it does not. */
  @Nullable String damage() {
    return log.damage();
  }

  /** What is stored of it; a node finds out if that is damaged. */
  Bundle bundle(String id, int count) {
    List<String> pieces = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      Store.Item item = keys().get(DefinitionKeys.piece(id, index));
      pieces.add(item == null ? "" : item.value());
    }
    return new Bundle(id, pieces);
  }

  boolean isWriting() {
    return writing;
  }

  /** Whether a write may begin. One that failed is not repeated at once. */
  boolean isFree(Moment now) {
    if (failed) {
      failed = false;
      pausedUntil = now.plus(RETRY);
    }
    return !writing && (pausedUntil == null || !now.isBefore(pausedUntil));
  }

  /** Whether the store has room for the bundle. */
  boolean fits(Bundle bundle) {
    long more = bundle.pieces().stream().mapToLong(piece -> Weight.of(bundle.id(), piece)).sum();
    return keys().weight() + more <= Weight.MOST;
  }

  /**
   * Writes the next piece that the store lacks.
   *
   * @return false if it has all of them
   */
  boolean writeNextPiece(Bundle bundle, Consumer<String> rejected) {
    for (int index = 0; index < bundle.pieces().size(); index++) {
      Key key = DefinitionKeys.piece(bundle.id(), index);
      Store.Item item = keys().get(key);
      if (item == null || !item.value().equals(bundle.pieces().get(index))) {
        write(new Command.Set(key, bundle.pieces().get(index)), () -> {}, rejected);
        return true;
      }
    }
    return false;
  }

  /** Replaces the log that {@link #log} has returned last, unless another has replaced it since. */
  void replace(DefinitionLog next, Runnable done, Consumer<String> rejected) {
    write(log.replacedBy(next), done, rejected);
  }

  /** Removes one piece that no revision refers to, if there is one. */
  void collectGarbage() {
    if (collected == log.revision() || damage() != null) {
      return;
    }
    Set<String> used = log().revisions().stream().map(Revision::bundle).collect(Collectors.toSet());
    Key key = keys().nextKey(DefinitionKeys.BUNDLES, null);
    while (key != null && used.contains(DefinitionKeys.bundleOf(key))) {
      key = keys().nextKey(DefinitionKeys.BUNDLES, key);
    }
    collected = key == null ? log.revision() : -1;
    if (key != null) {
      write(new Command.Unset(key), () -> {}, _ -> {});
    }
  }

  Store.@Nullable Item item(Key key) {
    return keys().get(key);
  }

  /** In their order; empty if there is no such folder. */
  List<String> namesBelow(Key folder) {
    return Objects.requireNonNullElse(keys().list(folder), List.of());
  }

  void write(Command command, Runnable done, Consumer<String> rejected) {
    writing = true;
    collected = -1;
    store.writeOwn(
        command,
        fate -> {
          writing = false;
          failed = true;
          switch (fate) {
            case Fate.Done<Outcome>(Outcome.Done _) -> {
              failed = false;
              done.run();
            }
            case Fate.Done<Outcome>(Outcome.Refused refused) -> rejected.accept(refused.what());
            case Fate.Rejected<Outcome>(String why) -> rejected.accept(why);
            case Fate.Refused<Outcome> _, Fate.Unsure<Outcome> _, Fate.Busy<Outcome> _ -> {}
          }
        });
  }

  private Store keys() {
    return store.state().store();
  }
}
