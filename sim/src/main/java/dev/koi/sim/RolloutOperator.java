package dev.koi.sim;

import dev.koi.core.drill.Drill;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Revision;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.service.DrillFault;
import dev.koi.sim.SimDefinition.Files;
import dev.koi.sim.SimDefinition.Flaw;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An administrator who changes the cluster definition, restarts services and rolls back. */
final class RolloutOperator {

  /** Shorter than the default, and longer than a node is down in a round of one crash. */
  private static final long READY_MILLIS = 20_000;

  /**
   * One command.
   *
   * @param definition what it rolls out; the current one for a restart
   */
  record Change(ChangeRequest request, SimDefinition definition) {
    @Override
    public String toString() {
      return "%s %d: %s%s"
          .formatted(
              request.intent(),
              request.id(),
              request.operation() == null ? definition : request.operation(),
              request.options().inPlace() ? " in place" : "");
    }
  }

  /** All that were ever proposed. */
  final Map<Bundle, SimDefinition> definitions = new HashMap<>();

  private final Scene scene;
  private final RolloutClient client;
  private final Map<String, SimDefinition> byId = new HashMap<>();
  private final Map<Long, String> committed = new TreeMap<>();
  private int serial;

  RolloutOperator(Scene scene, RolloutClient client) {
    this.scene = scene;
    this.client = client;
    register(SimDefinition.initial(scene.shape()));
  }

  private SimDefinition register(SimDefinition definition) {
    definitions.put(definition.bundle(), definition);
    byId.put(definition.bundle().id(), definition);
    return definition;
  }

  SimDefinition definition(Revision revision) {
    return Objects.requireNonNull(byId.get(revision.bundle()));
  }

  /** Any command that makes sense with this log. */
  Change draw(DefinitionLog log, Chance own) {
    Rollout running = log.isRollingOut() ? log.rollout() : null;
    SimDefinition current = definition(log.currentRevision());
    if (running != null && own.once(0.3)) {
      ChangeRequest cancel =
          new ChangeRequest(
              ChangeRequest.Intent.CANCEL,
              running.id(),
              0,
              -1,
              "",
              0,
              0,
              null,
              "",
              null,
              RolloutOptions.DEFAULT,
              "");
      return new Change(cancel, current);
    }
    Revision previous = log.previous();
    int kind = own.between(0, 9);
    if (kind == 0 && previous != null) {
      return commit(log, definition(previous), previous.origin(), null, own);
    }
    if (kind <= 2) {
      GroupName group = own.pick(List.copyOf(current.groups().keySet()));
      Operation operation =
          Operation.of(
              own.once(0.3) ? Operation.Verb.RELOAD : Operation.Verb.RESTART,
              new ServiceName(scene.shape().services().getFirst().name()),
              group,
              null);
      return commit(log, current, -1, operation, own);
    }
    List<Flaw> flaws =
        List.of(
            Flaw.CHECK,
            Flaw.WRITE,
            Flaw.START,
            Flaw.START,
            Flaw.RELOAD,
            Flaw.PROMOTE,
            Flaw.PROMOTE);
    return apply(log, kind <= 5 ? own.pick(flaws) : Flaw.NONE, own);
  }

  /** A drill of any group, by any fault that needs no fence device. */
  Change drill(DefinitionLog log, Chance own) {
    SimDefinition current = definition(log.currentRevision());
    DrillFault fault = own.pick(List.of(DrillFault.MOVE, DrillFault.DAEMON, DrillFault.SILENCE));
    GroupName group = own.pick(List.copyOf(current.groups().keySet()));
    Drill drill = Drill.asked(fault, Drill.Scope.ALL, null);
    return commit(log, current, -1, Operation.ofDrill(group, null, drill), own);
  }

  /** A new revision with this flaw in one group, and no other. */
  Change apply(DefinitionLog log, Flaw flaw, Chance own) {
    SimDefinition current = definition(log.currentRevision());
    int version = ++serial;
    SortedMap<GroupName, Files> groups = new TreeMap<>(current.groups());
    GroupName chosen = own.pick(List.copyOf(groups.keySet()));
    groups.replaceAll((group, was) -> {
      if (!group.equals(chosen) && was.flaw() == Flaw.NONE && own.once(0.5)) {
        return was;
      }
      Flaw its = group.equals(chosen) ? flaw : Flaw.NONE;
      boolean good = its == Flaw.NONE && was.flaw() == Flaw.NONE;
      boolean restarts = good ? own.once(0.7) : its != Flaw.RELOAD || was.flaw() != Flaw.NONE;
      return new Files(
          restarts ? version : was.scripts(), version, was.hasOptional() ^ own.once(0.3), its);
    });
    GroupLayout layout = current.layout();
    if (layout != null && own.once(0.3)) {
      layout = layout.with(RolloutShape.NAMED, RolloutShape.section(2, own));
    }
    List<String> pieces = Collections.nCopies(own.between(1, 3), "definition" + version);
    Bundle bundle = new Bundle("%032x".formatted(version), pieces);
    return commit(log, register(new SimDefinition(bundle, groups, layout)), -1, null, own);
  }

  private Change commit(
      DefinitionLog log,
      SimDefinition definition,
      long origin,
      @Nullable Operation operation,
      Chance own) {
    Bundle bundle = operation == null ? definition.bundle() : Bundle.EMPTY;
    long settle = own.once(0.3) ? RolloutOptions.DEFAULT.settleMillis() : 500;
    ChangeRequest request =
        new ChangeRequest(
            ChangeRequest.Intent.COMMIT,
            ++serial,
            log.current(),
            origin,
            bundle.id(),
            bundle.pieces().size(),
            0,
            null,
            "simulated",
            operation,
            RolloutOptions.of(own.once(0.2), false, settle, READY_MILLIS).withPerson(true),
            ChangeRequest.ANY);
    return new Change(request, definition);
  }

  /** Runs the command until it is started or refused. */
  void run(Change change, Consumer<ChangeAnswer> then) {
    scene.trace().say("operator", change::toString);
    ChangeRequest request = change.request();
    client.change(
        request,
        change.definition().bundle(),
        answer -> {
          if (answer.state() == ChangeAnswer.State.STARTED
              && request.intent() == ChangeRequest.Intent.COMMIT
              && request.operation() == null
              && !committed
                  .computeIfAbsent(answer.revision(), _ -> request.bundle())
                  .equals(request.bundle())) {
            scene.oracle().violated(scene.now(), "two changes are revision " + answer.revision());
          }
          then.accept(answer);
        });
  }
}
