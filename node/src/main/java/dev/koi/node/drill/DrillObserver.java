package dev.koi.node.drill;

import dev.koi.core.drill.PoolerSeries;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProbeCall.Step;
import dev.koi.core.drill.ProbeSeries;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.PoolerLink;
import dev.koi.core.service.Probing;
import dev.koi.core.time.Moment;
import dev.koi.node.probe.GroupProbes;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Uses a group's master without pause during one failover of a drill. */
final class DrillObserver {

  /** After so many time-outs of a probe without a success, a master cannot be used. */
  private static final int PATIENCE_IN_TIMEOUTS = 6;

  final String name;
  final ProbeSeries series;
  final PoolerSeries poolers;

  private final GroupProbes probes;
  private final GroupName group;

  /** The service that poolers name, if there is one. */
  private final List<ProbeCall.Service> database;

  private boolean stopped;

  DrillObserver(GroupProbes probes, GroupName group, String name, Moment now) {
    this.probes = probes;
    this.group = group;
    this.name = name;
    this.series = new ProbeSeries(now);
    this.database =
        probes.services(group).stream()
            .filter(service -> !PoolerLink.pools(service.options()).isEmpty())
            .toList();
    this.poolers =
        new PoolerSeries(
            database.stream().flatMap(each -> probes.poolers(each, now).stream()).toList(), now);
  }

  /** {@code lost}: the node that the fault takes down, with its pooler; null for a move. */
  void startMeasuring(@Nullable NodeName lost) {
    series.startMeasuring();
    poolers.startMeasuring(lost).forEach(probes::cancel);
  }

  void step(Moment now) {
    if (isDue(series, now)) {
      useMaster(now);
    }
    poolers
        .all()
        .forEach((place, each) -> {
          if (isDue(each, now)) {
            long ticket = probes.ticket();
            each.begin(ticket, now);
            var call =
                new ProbeCall(
                    group, database, Step.POOLER, place.address(), name, place.port(), "");
            run(each, ticket, call);
          }
        });
  }

  private boolean isDue(ProbeSeries one, Moment now) {
    Moment due = one.due();
    return !stopped && due != null && !now.isBefore(due);
  }

  private Stream<ProbeSeries> allSeries() {
    return Stream.concat(Stream.of(series), poolers.all().values().stream());
  }

  private void useMaster(Moment now) {
    long ticket = probes.ticket();
    long number = series.begin(ticket, now);
    String address = probes.address(group, now);
    if (address == null) {
      series.ended(ticket, ProbeCall.Result.failed("the master's address is not known"), now);
    } else {
      String owner = probes.addressOwner(group);
      run(
          series,
          ticket,
          new ProbeCall(group, probes.usable(group), Step.USE, address, name, number, owner));
    }
  }

  @Nullable Moment nextWake() {
    return stopped
        ? null
        : allSeries()
            .flatMap(each -> Stream.ofNullable(each.due()))
            .reduce(Moment::min)
            .orElse(null);
  }

  private void run(ProbeSeries one, long ticket, ProbeCall call) {
    probes.run(ticket, call, (result, at) -> one.ended(ticket, result, at).forEach(probes::cancel));
  }

  Duration patience() {
    return probes.services(group).stream()
        .map(service -> service.options().probing())
        .filter(probing -> !probing.equals(Probing.DEFAULT))
        .map(Probing::timeout)
        .max(Comparator.naturalOrder())
        .orElse(Probing.DEFAULT.timeout())
        .multipliedBy(PATIENCE_IN_TIMEOUTS);
  }

  boolean isStopped() {
    return stopped;
  }

  void stop() {
    stopped = true;
    allSeries().forEach(each -> each.abandon().forEach(probes::cancel));
  }
}
