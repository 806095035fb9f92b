package dev.koi.node.rollout;

import dev.koi.core.drill.Drill;
import dev.koi.core.drill.DrillProofs;
import dev.koi.core.drill.DrillRecord;
import dev.koi.core.drill.DrillResult;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.time.Moment;
import dev.koi.node.events.Diary;
import dev.koi.node.quorum.StoredValue;
import dev.koi.services.definition.DrillKeys;
import dev.koi.wire.api.DefinitionJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The leader's access to the stored results of drills. */
final class DrillArchive {

  /** Of each group. */
  private static final int MAX_RECORDS = 200;

  private final DefinitionStore store;
  private final Diary diary;
  private final Map<GroupName, StoredValue<DrillProofs>> stored = new HashMap<>();

  /** The drill whose results the store has refused. */
  private long refused;

  DrillArchive(DefinitionStore store, Diary diary) {
    this.store = store;
    this.diary = diary;
  }

  /** The groups that were ever drilled. */
  List<GroupName> groups() {
    return store.namesBelow(DrillKeys.PROOFS).stream()
        .filter(GroupName::isLegal)
        .map(GroupName::new)
        .toList();
  }

  DrillProofs proofs(GroupName group) {
    StoredValue<DrillProofs> value =
        stored.computeIfAbsent(group, _ -> store.value(DrillKeys.proofs(group), DrillProofs.class));
    long before = value.revision();
    DrillProofs proofs = value.get();
    if (value.damage() != null && value.revision() != before) {
      diary.warn("The next drill replaces its proofs, since " + value.damage());
    }
    return Objects.requireNonNullElse(proofs, DrillProofs.NONE);
  }

  /** With the failovers of a drill that only restores by now, which can take hours. */
  DrillProofs current(GroupName group) {
    Rollout rollout = store.log().rollout();
    Operation operation = rollout == null || !rollout.isUnderWay() ? null : rollout.operation();
    Drill drill = operation == null || !group.equals(operation.group()) ? null : operation.drill();
    return drill == null || !drill.hasEndedFailovers()
        ? proofs(group)
        : proofs(group).with(drill.results());
  }

  /**
   * Makes the next write for a drill that is over, and returns false if none is left. The proofs
   * come last, so they tell a new leader that all is stored.
   */
  boolean writeNext(Rollout rollout, String whereabouts, long wallMillis) {
    Operation operation = Objects.requireNonNull(rollout.operation());
    GroupName group = Objects.requireNonNull(operation.group());
    Drill drill = Objects.requireNonNull(operation.drill());
    if (refused == rollout.id() || proofs(group).lastId() == rollout.id()) {
      return false;
    }
    DrillRecord record =
        new DrillRecord(
            rollout.id(),
            group,
            rollout.startedMillis(),
            wallMillis,
            drill.schedule() == null ? rollout.by() : null,
            rollout.reason(),
            drill.schedule() != null,
            rollout.failure() == null
                ? DrillRecord.Outcome.PASSED
                : drill.failure() == null
                    ? DrillRecord.Outcome.STOPPED
                    : DrillRecord.Outcome.FAILED,
            rollout.failure() == null ? null : rollout.failure() + whereabouts,
            drill.results());
    Consumer<String> rejected =
        why -> {
          refused = rollout.id();
          diary.error("The results of the drill cannot be stored: " + why);
        };
    Key key = DrillKeys.record(group, rollout.startedMillis());
    List<String> kept = store.namesBelow(DrillKeys.history(group));
    if (store.item(key) != null) {
      write(group, proofs(group).after(record, drill.schedule()), rejected);
    } else if (kept.size() >= MAX_RECORDS) {
      Key oldest = new Key(DrillKeys.history(group).path() + "/" + kept.getFirst());
      store.write(new Command.Unset(oldest), () -> {}, rejected);
    } else {
      String value = DefinitionJson.write(DrillRecord.class, record);
      store.write(new Command.Set(key, value), () -> {}, rejected);
    }
    return true;
  }

  /** The cause of this failure is gone. */
  void resolve(GroupName group, DrillResult failure) {
    diary.info("Resolved, as to the drill of %s: %s".formatted(group, failure.words()));
    write(group, proofs(group).without(failure));
  }

  /** Ends the proof of the failover to this node. Returns false while the store is busy. */
  boolean withdraw(GroupName group, NodeName node, Moment now) {
    DrillProofs next = proofs(group).withoutProofOf(node);
    boolean free = store.isFree(now);
    if (free && !next.equals(proofs(group))) {
      write(group, next);
    }
    return free;
  }

  private void write(GroupName group, DrillProofs next) {
    write(group, next, why -> diary.warn("The proofs of " + group + " cannot be stored: " + why));
  }

  private void write(GroupName group, DrillProofs next, Consumer<String> rejected) {
    String value = DefinitionJson.write(DrillProofs.class, next);
    store.write(new Command.Set(DrillKeys.proofs(group), value), () -> {}, rejected);
  }
}
