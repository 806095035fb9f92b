package dev.koi.node.gateway;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.gateway.AddressWatch;
import dev.koi.core.gateway.ArpLink;
import dev.koi.core.gateway.ArpPacket;
import dev.koi.core.gateway.GatewayReplies;
import dev.koi.core.gateway.GatewayVote;
import dev.koi.core.gateway.PeerFacts;
import dev.koi.core.gateway.PeerMachine;
import dev.koi.core.lease.RunnerLease;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.message.Promise;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.Finding;
import dev.koi.core.runner.GroupAddress;
import dev.koi.core.status.Groups;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.port.Arp;
import dev.koi.node.quorum.bully.BullyAgreement;
import dev.koi.node.quorum.bully.PromisedLeases;
import dev.koi.node.runner.GroupSupervisor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the ARP requests of {@code tiebreak gateway}, and passes on what each group's {@link
 * AddressWatch} concludes. It reads the packets itself, so that no answer waits in a queue while it
 * concludes that there was none.
 */
public final class GatewayTiebreak {
  private final Self self;
  private final String gateway;
  private final Arp arp;
  private final ClusterState state;
  private final GroupSupervisor runner;
  private final BullyAgreement agreement;
  private final PromisedLeases leases;
  private final GatewayReplies replies;
  private final PeerMachine machine;
  private final SortedMap<GroupName, AddressWatch> watches = new TreeMap<>();

  /** The W of each group's last promise to the peer, whose lease may be longer than the next. */
  private final Map<GroupName, Duration> peerWaits = new TreeMap<>();

  private final List<GroupName> withoutAddress = new ArrayList<>();
  private PeerFacts pair = new PeerFacts(null, false, false);
  private @Nullable ArpLink link;
  private Moment nextStep;
  private Moment nextCheck;
  private boolean awaitsReply;

  public GatewayTiebreak(
      Self self,
      Arp arp,
      ClusterState state,
      GroupSupervisor runner,
      BullyAgreement agreement,
      PromisedLeases leases) {
    this.self = self;
    this.gateway = Objects.requireNonNull(self.configuration().cluster().gateway());
    this.arp = arp;
    this.state = state;
    this.runner = runner;
    this.agreement = agreement;
    this.leases = leases;
    this.replies = new GatewayReplies(gateway);
    this.machine = new PeerMachine(gateway);
    this.link = arp.attach();
    this.nextStep = self.began();
    this.nextCheck = self.began();
  }

  /** While nothing is asked, the heartbeat's steps are enough. */
  public Moment nextWake(Moment atLatest) {
    return awaitsReply ? atLatest.min(nextStep) : atLatest;
  }

  public void step(Moment now) {
    if (now.isBefore(nextStep)) {
      return;
    }
    List<ArpPacket> packets = arp.receive();
    replies.received(packets);
    machine.received(packets);
    boolean check = !now.isBefore(nextCheck);
    if (check) {
      nextCheck = now.plus(AddressWatch.CHECK_INTERVAL);
      reattachIfSilent(now);
    }
    notePeer(now);
    List<GroupReport> reports = runner.report(now);
    Duration interval =
        reports.stream()
            .map(report -> AddressWatch.round(timing(report.group())))
            .min(Duration::compareTo)
            .orElse(AddressWatch.CHECK_INTERVAL)
            .dividedBy(2);
    nextStep = now.plus(interval);
    watches.keySet().retainAll(reports.stream().map(GroupReport::group).toList());
    withoutAddress.clear();
    for (GroupReport report : reports) {
      watch(report, packets, check, now);
    }
    if (watches.values().stream().anyMatch(AddressWatch::missesProbes)) {
      machine.forget();
    } else if (pair.peer() != null && !pair.crowded()) {
      machine.recognise(packets, watches.values().stream().map(AddressWatch::address).toList());
    }
    agreement.gatewayVotes(vote(now));
    send(check, now.minus(interval), now);
  }

  /** A node that has just started has not had the time to hear its peer. */
  public boolean isPeerLostInMaintenance(Moment now) {
    return state.agreed().hasAnyMaintenance()
        && now.since(self.began()).compareTo(self.patience()) > 0
        && !PeerFacts.of(state.heard(), self.id(), self.heartbeat(), now).peerHeard();
  }

  /** An interface that is down keeps its place, since it usually comes back as it was. */
  private void reattachIfSilent(Moment now) {
    ArpLink found = link == null || replies.isSilent(now) ? arp.attach() : null;
    if (found != null && !found.equals(link)) {
      link = found;
      watches.clear();
      machine.forget();
    }
  }

  private void notePeer(Moment now) {
    boolean wasHeard = pair.peerHeard();
    pair = PeerFacts.of(state.heard(), self.id(), self.heartbeat(), now);
    if (pair.peerHeard() && !wasHeard) {
      watches.keySet().forEach(group -> runner.announceAddresses(group, now));
    }
    for (Promise promise : leases.promises(now)) {
      if (!promise.holder().node().equals(self.id())) {
        peerWaits.put(promise.group(), promise.timing().electorWait());
      }
    }
  }

  private void watch(GroupReport report, List<ArpPacket> packets, boolean check, Moment now) {
    GroupName group = report.group();
    ArpLink on = link;
    GroupAddress address = on == null ? null : runner.address(group, on::carries);
    if (on == null || address == null) {
      watches.remove(group);
      if (report.ready() || report.held() != null) {
        withoutAddress.add(group);
      }
      return;
    }
    AddressWatch watch = watches.get(group);
    if (watch == null || !watch.address().equals(address.address())) {
      watch = new AddressWatch(address.address(), on.mac(), now);
      watches.put(group, watch);
    }
    AddressWatch.Role role = pair.role(report, address.up(), state.agreed(), self.id());
    if (watch.step(role, packets, replies, AddressWatch.round(timing(group)), now)) {
      runner.announceAddresses(group, now);
    }
    if (check) {
      watch.expectProbe(pair.peerProbes(report));
    }
    RunnerLease lease = runner.lease(group);
    Long nonce =
        lease == null
            ? null
            : watch.confirmedNonce(lease, replies, machine.answered(), longestWait(group));
    if (lease != null && nonce != null) {
      var renew =
          new Message.Renew(group, lease.epoch(), self.incarnation(), nonce, lease.arming());
      leases.confirmAlone(renew, lease.timing(), state.leads(), now);
    }
  }

  /**
   * A standby that is cut off from a master has no quorum, so that the master leads when they meet.
   */
  private GatewayVote vote(Moment now) {
    List<GroupName> free = new ArrayList<>();
    watches.forEach((group, watch) -> {
      if (watch.isFreeFor(longestWait(group))) {
        free.add(group);
      }
    });
    boolean displaced =
        pair.peer() == null
            && free.isEmpty()
            && watches.keySet().stream().allMatch(group -> runner.lease(group) == null)
            && watches.values().stream().anyMatch(AddressWatch::isInUse);
    boolean usable =
        link != null && (!replies.isSilent(now) || reliesOnMachine()) && !pair.crowded();
    return new GatewayVote(usable && !displaced, free, usable && displaced);
  }

  /** Whether this is a master without the gateway, which asks the other machine instead. */
  private boolean reliesOnMachine() {
    return replies.missedRound()
        && machine.isAvailable()
        && watches.values().stream().anyMatch(AddressWatch::hasAddress);
  }

  /** The gateway is asked last, and not at all if a probe could not leave. */
  private void send(boolean check, Moment overdue, Moment now) {
    boolean sent = true;
    awaitsReply = check;
    for (Map.Entry<GroupName, AddressWatch> each : watches.entrySet()) {
      boolean seeksSecondMaster = check && reliesOnMachine() && each.getValue().hasAddress();
      if (each.getValue().probe(check) || seeksSecondMaster) {
        sent &= arp.request(Arp.BROADCAST, ArpPacket.NO_ADDRESS, each.getValue().address());
      }
      awaitsReply |= each.getValue().isCandidate();
      RunnerLease lease = runner.lease(each.getKey());
      awaitsReply |=
          lease != null
              && !lease.isDisarmed()
              && lease.asked().values().stream().anyMatch(at -> !overdue.isBefore(at));
    }
    // Switches limit the rate of ARP, so the gateway is then asked only once in a check interval.
    PeerMachine.Interface peer = awaitsReply && reliesOnMachine() ? machine.asking(now) : null;
    if (peer != null && link != null) {
      arp.request(peer.mac(), sender(link), peer.address());
    }
    if (awaitsReply && (check || peer == null)) {
      replies.asking(now);
      if (sent && link != null) {
        arp.request(Arp.BROADCAST, sender(link), gateway);
      }
    }
  }

  /** Never a virtual IP, which a late request would draw back to this node. */
  private String sender(ArpLink on) {
    boolean virtual =
        watches.keySet().stream()
            .anyMatch(
                group -> runner.address(group, vip -> vip.address().equals(on.address())) != null);
    return virtual ? ArpPacket.NO_ADDRESS : on.address();
  }

  private Timing timing(GroupName group) {
    RunnerLease lease = runner.lease(group);
    return lease != null
        ? lease.timing()
        : Groups.timing(state.agreed(), group, self.configuration().time().lease());
  }

  private Duration longestWait(GroupName group) {
    return Collections.max(
        List.of(timing(group).electorWait(), peerWaits.getOrDefault(group, Duration.ZERO)));
  }

  /** What status shows. */
  public List<Finding> findings(Moment now) {
    List<Finding> findings = new ArrayList<>();
    ArpLink on = link;
    if (on == null || replies.isSilent(now)) {
      findings.add(GatewayFindings.silent(gateway, on));
    }
    if (pair.crowded()) {
      findings.add(GatewayFindings.crowded());
    } else if (!pair.peerHeard()
        && leases.mute(now).isZero()
        && watches.values().stream().noneMatch(AddressWatch::isInUse)) {
      findings.add(GatewayFindings.alone());
    }
    if (on != null) {
      withoutAddress.forEach(group -> findings.add(GatewayFindings.noAddress(group, on)));
    }
    watches.forEach((group, watch) -> {
      if (watch.isInUse() && !pair.peerHeard()) {
        findings.add(GatewayFindings.inUse(group, watch.address()));
      } else if (watch.missesMaster()) {
        findings.add(
            pair.peerLacks(group, watch.address())
                ? GatewayFindings.otherAddress(group, watch.address(), self.settings().name())
                : GatewayFindings.deaf(group, watch.address()));
      } else if (watch.missesProbes()) {
        boolean degrades = state.agreed().level() >= FeatureLevel.DERIVED_VERDICT;
        findings.add(GatewayFindings.intercepted(watch.address(), degrades));
      }
    });
    return findings;
  }
}
