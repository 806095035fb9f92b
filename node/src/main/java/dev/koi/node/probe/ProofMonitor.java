package dev.koi.node.probe;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProofSchedule;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Evidence;
import dev.koi.core.message.Evidence.Kind;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.status.ProofStanding;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Component;
import dev.koi.node.base.Jobs;
import dev.koi.node.port.Ports;
import dev.koi.node.port.SelfCheck;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.HealthMonitor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Repeats this node's checks for the proofs behind OK, and reports them with its probes. */
public final class ProofMonitor implements Component {

  private static final Duration STEP = Duration.ofMillis(250);
  private static final Duration GUARDS_PERIOD = Duration.ofSeconds(15);
  private static final Duration FILES_PERIOD = Duration.ofSeconds(30);

  /** The check of a database starts its driver, which takes a tenth of a second of a processor. */
  private static final Duration SUCCESSOR_PERIOD = Duration.ofMinutes(2);

  /** A new master and its standbys have more urgent work. */
  private static final Duration SCRIPT_DELAY = Duration.ofSeconds(1);

  private static final class Check {
    private final ProofSchedule schedule;
    private final List<ProbeCall.Service> services;
    private @Nullable Long ticket;

    Check(ProofSchedule schedule, List<ProbeCall.Service> services) {
      this.schedule = schedule;
      this.services = services;
    }
  }

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final ProbeMonitor clients;
  private final StandbyProbes standbys;
  private final FirewallProofs firewalls;
  private final OwnerProofs owners;
  private final HealthMonitor health;
  private final Jobs jobs;
  private final Ports ports;
  private final Map<Kind, Check> ofNode = new EnumMap<>(Kind.class);
  private final SortedMap<GroupName, Check> ofGroups = new TreeMap<>();
  private @Nullable Moment due;
  private long tickets;

  public ProofMonitor(
      ClusterView cluster,
      GroupProbes probes,
      ProbeMonitor clients,
      HealthMonitor health,
      Ports ports,
      Jobs jobs) {
    this.cluster = cluster;
    this.probes = probes;
    this.clients = clients;
    this.health = health;
    this.ports = ports;
    this.jobs = jobs;
    // They are counted, so that these checks draw no random numbers beside the elections.
    tickets = cluster.self().incarnation().hashCode();
    tickets <<= Integer.SIZE;
    standbys = new StandbyProbes(cluster, probes, () -> ++tickets);
    owners = new OwnerProofs(cluster, probes);
    firewalls = new FirewallProofs(cluster, probes, jobs, () -> ++tickets);
  }

  /** The watch of the daemon's files and limits has ended a round. */
  public void filesChecked(Moment now) {
    check(Kind.CHECKS).schedule.passed(FILES_PERIOD, cluster.self().uptime(now));
  }

  @Override
  public void step(Moment now) {
    if ((due != null && now.isBefore(due)) || cluster.agreed().level() < FeatureLevel.PROOFS) {
      return;
    }
    due = now.plus(STEP);
    Duration uptime = cluster.self().uptime(now);
    var guards = ports.guards();
    repeat(Kind.GUARDS, guards == null ? null : guards.trial(), GUARDS_PERIOD, uptime);
    repeat(Kind.START, ports.files().startCheck(), FILES_PERIOD, uptime);
    if (ofNode.containsKey(Kind.START)) {
      check(Kind.CHECKS); // a daemon with files watches them, so a first round that hangs is missed
    }
    Map<GroupName, Check> gone = new HashMap<>(ofGroups);
    for (GroupName group : probes.groupsCheckedOnSuccessor()) {
      gone.remove(group);
      step(group, now, uptime);
    }
    gone.values().forEach(this::cancel);
    ofGroups.keySet().removeAll(gone.keySet());

    standbys.step(clients::isServed, now);
    Optional.ofNullable(ports.files().firewall()).ifPresent(each -> firewalls.step(each, now));

    List<Evidence> all = new ArrayList<>(clients.evidence());
    all.addAll(standbys.evidence());
    all.addAll(firewalls.evidence());
    all.addAll(owners.evidence(uptime));
    ofNode.forEach((kind, check) -> all.add(check.schedule.evidence(kind, null, "")));
    ofGroups.forEach((group, check) -> all.add(check.schedule.evidence(Kind.SUCCESSOR, group, "")));
    health.evidence(all);
  }

  private Check check(Kind kind) {
    return ofNode.computeIfAbsent(
        kind, _ -> new Check(new ProofSchedule(Epoch.NONE, Duration.ZERO), List.of()));
  }

  private void repeat(Kind kind, @Nullable SelfCheck work, Duration period, Duration uptime) {
    if (work == null) {
      return;
    }
    Check check = check(kind);
    if (check.ticket == null && check.schedule.isDue(uptime)) {
      check.ticket =
          jobs.<Optional<String>>run(
              ++tickets,
              work::begin,
              (failure, at) -> {
                check.ticket = null;
                Duration now = cluster.self().uptime(at);
                failure.ifPresentOrElse(
                    why -> check.schedule.failed(why, now),
                    () -> check.schedule.passed(period, now));
              });
    }
  }

  private void step(GroupName group, Moment now, Duration uptime) {
    GroupState state = cluster.agreed().group(group);
    Holder holder = state.holder();
    Peer self = cluster.heard().peer(cluster.self().id());
    boolean standsBy =
        holder != null
            && clients.isServed(group)
            && !state.isHeldBy(cluster.self().id())
            && self != null
            && ProofStanding.isReadyStandby(self, group);
    List<ProbeCall.Service> services = probes.checkedOnSuccessor(group);
    // A script compares this node with the master. What an address needs is the same under any.
    boolean scripted = !probes.preparing(group).isEmpty();
    Epoch epoch = scripted ? state.epoch() : Epoch.NONE;
    Check check = ofGroups.get(group);
    if (check == null
        || !check.services.equals(services)
        || !check.schedule.epoch().equals(epoch)
        || (!standsBy && (scripted || state.isHeldBy(cluster.self().id())))) {
      cancel(check);
      Duration first = scripted ? uptime.plus(SCRIPT_DELAY) : uptime;
      check = new Check(new ProofSchedule(epoch, first), services);
      ofGroups.put(group, check);
    }
    if (holder == null || !standsBy) {
      cancel(check);
    } else if (check.ticket == null && check.schedule.isDue(uptime)) {
      String address = Objects.requireNonNullElse(probes.addressOf(holder.node(), now), "");
      String master = cluster.nameOf(holder.node()).text();
      long number = state.epoch().number();
      var call =
          new ProbeCall(group, services, ProbeCall.Step.ROUTINE, address, "", number, master);
      Check running = check;
      check.ticket = probes.run(++tickets, call, (result, at) -> ended(running, result, at));
    }
  }

  private void ended(Check check, ProbeCall.Result result, Moment at) {
    check.ticket = null;
    check.schedule.note(result, SUCCESSOR_PERIOD, cluster.self().uptime(at));
  }

  private void cancel(@Nullable Check check) {
    if (check != null && check.ticket != null) {
      probes.cancel(check.ticket);
      check.ticket = null;
    }
  }
}
