package dev.koi.node.move;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.message.PrepareAnswer;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.time.Moment;
import dev.koi.node.events.Diary;
import dev.koi.node.probe.GroupProbes;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the step {@code resume} of a master's scripts {@code prepare} until it has succeeded. Every
 * promotion and every new daemon runs it, because whoever paused the clients may have crashed.
 * Maintenance does not delay it, since the clients would wait until that ends.
 */
final class ResumeCalls {
  private static final int MAX_RETRY_SECONDS = 5;

  /** Each service has its own, so that a failure of one leaves no other paused. */
  private static final class Call {
    private final ServiceName service;
    private Moment due;
    private @Nullable Long ticket;
    private int failures;

    Call(ServiceName service, Moment due) {
      this.service = service;
      this.due = due;
    }
  }

  /** The calls that have yet to succeed in one epoch. */
  private record Round(Epoch epoch, List<Call> calls) {}

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final Diary diary;
  private final SortedMap<GroupName, Round> rounds = new TreeMap<>();

  ResumeCalls(ClusterView cluster, GroupProbes probes, Diary diary) {
    this.cluster = cluster;
    this.probes = probes;
    this.diary = diary;
  }

  /** Starts the calls that are due, except in the groups whose master prepares a move. */
  void step(Predicate<GroupName> isPreparing, Moment now) {
    for (GroupName group : List.copyOf(rounds.keySet())) {
      Round round = rounds.get(group);
      if (round != null && !(serves(group) && round.epoch().equals(epoch(group)))) {
        end(group);
      }
    }
    for (GroupName group : probes.preparingMasters()) {
      if (serves(group) && !isPreparing.test(group)) {
        launchDue(group, rounds.computeIfAbsent(group, _ -> begin(group, now)), now);
      }
    }
  }

  /** Makes all calls due again, because the group stays after its master has prepared a move. */
  void cancelled(GroupName group, Moment now) {
    end(group);
    rounds.put(group, begin(group, now));
  }

  boolean isRunning(GroupName group) {
    Round round = rounds.get(group);
    return round != null && round.calls().stream().anyMatch(call -> call.ticket != null);
  }

  private Round begin(GroupName group, Moment now) {
    List<Call> calls = new ArrayList<>();
    probes.preparing(group).forEach(service -> calls.add(new Call(service.name(), now)));
    return new Round(epoch(group), calls);
  }

  private void launchDue(GroupName group, Round round, Moment now) {
    for (Call call : round.calls()) {
      if (call.ticket == null && !now.isBefore(call.due)) {
        List<ProbeCall.Service> service =
            probes.preparing(group).stream().filter(s -> s.name().equals(call.service)).toList();
        String master = cluster.self().settings().name().text();
        long epoch = round.epoch().number();
        var resume =
            new ProbeCall(group, service, ProbeCall.Step.RESUME, "127.0.0.1", "", epoch, master);
        call.ticket = probes.run(resume, (result, at) -> ended(group, round, call, result, at));
      }
    }
  }

  private void ended(GroupName group, Round round, Call call, ProbeCall.Result result, Moment now) {
    call.ticket = null;
    PrepareAnswer answer = PrepareAgent.answer(result);
    if (answer.state() == PrepareAnswer.State.READY) {
      round.calls().remove(call);
      return;
    }
    if (call.failures++ == 0) {
      diary.warn(
          "Cannot resume all clients of " + group + " yet, and keeps trying: " + answer.text());
    }
    call.due = now.plus(Duration.ofSeconds(Math.min(call.failures, MAX_RETRY_SECONDS)));
  }

  private boolean serves(GroupName group) {
    GroupState state = cluster.agreed().group(group);
    return probes.isMaster(group) && state.isHeldBy(cluster.self().id()) && state.recall() == null;
  }

  private Epoch epoch(GroupName group) {
    return cluster.agreed().group(group).epoch();
  }

  private void end(GroupName group) {
    Round round = rounds.remove(group);
    for (Call call : round == null ? List.<Call>of() : round.calls()) {
      if (call.ticket != null) {
        probes.cancel(call.ticket);
      }
    }
  }

  void close() {
    List.copyOf(rounds.keySet()).forEach(this::end);
  }
}
