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
import dev.koi.services.definition.DefinitionKeys;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.store.Proposal;
import dev.koi.wire.store.ProposalCodec;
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

  private Store.@Nullable Item parsed;
  private DefinitionLog log = DefinitionLog.EMPTY;
  private @Nullable String damage;
  private boolean writing;
  private boolean failed;
  private @Nullable Moment pausedUntil;
  private boolean collected;

  DefinitionStore(KeyValueStore store) {
    this.store = store;
  }

  /** As of the last entry that is applied. */
  DefinitionLog log() {
    Store.Item item = keys().get(DefinitionKeys.LOG);
    if (!Objects.equals(item, parsed)) {
      parsed = item;
      collected = false;
      damage = null;
      try {
        log =
            item == null
                ? DefinitionLog.EMPTY
                : DefinitionJson.read(DefinitionLog.class, item.value());
      } catch (MalformedResponse e) {
        log = DefinitionLog.EMPTY;
        damage = "the key " + DefinitionKeys.LOG + " cannot be read: " + e.getMessage();
      }
    }
    return log;
  }

  /** Why the log counts as empty although there is one; null if it does not. */
  @Nullable String damage() {
    return damage;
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
    long revision = parsed == null ? 0 : parsed.revision();
    String value = DefinitionJson.write(DefinitionLog.class, next);
    write(new Command.Swap(DefinitionKeys.LOG, revision, value), done, rejected);
  }

  /** Removes one piece that no revision refers to, if there is one. */
  void collectGarbage() {
    if (collected || damage != null) {
      return;
    }
    Set<String> used = log().revisions().stream().map(Revision::bundle).collect(Collectors.toSet());
    Key key = keys().nextKey(DefinitionKeys.BUNDLES, null);
    while (key != null && used.contains(DefinitionKeys.bundleOf(key))) {
      key = keys().nextKey(DefinitionKeys.BUNDLES, key);
    }
    collected = key == null;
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
    collected = false;
    Proposal proposal = new Proposal.OfStore(new Store.Request(store.drawn(), 1, command));
    store.write(
        ProposalCodec.encode(proposal),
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
