package dev.koi.node.admin;

import dev.koi.config.Configuration;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.PeerSightings;
import dev.koi.config.PeersFile;
import dev.koi.config.ResourceOwners;
import dev.koi.core.heard.Peer;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Links;
import dev.koi.node.links.Path;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link PeersFile} up to date on the members of a cluster that nodes have joined. */
final class PeersRecorder {

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY = Duration.ofSeconds(30);
  private static final Duration HEARD_WITHIN = Duration.ofSeconds(3);
  private static final Duration SILENT_AFTER = Duration.ofSeconds(10);

  private final Self self;
  private final ClusterView cluster;
  private final Links links;
  private final Ports ports;
  private final ServiceUpdates services;
  private final Jobs jobs;
  private final Diary diary;
  private @Nullable PeersFile saved;
  private boolean saving;
  private Moment notBefore;
  private Moment nextLook;
  private List<NodeName> lastVoters = List.of();

  PeersRecorder(
      ClusterView cluster,
      Links links,
      Ports ports,
      ServiceUpdates services,
      Jobs jobs,
      Diary diary) {
    this.services = services;
    this.jobs = jobs;
    this.self = cluster.self();
    this.cluster = cluster;
    this.links = links;
    this.ports = ports;
    this.diary = diary;
    this.notBefore = self.began();
    this.nextLook = self.began();
  }

  void step(KeyValueStore member, Moment now) {
    if (saving
        || now.isBefore(notBefore)
        || !member.knowsLeader()
        || !new JoinRecords(member.state().store()).exist()) {
      return;
    }
    List<NodeName> voters = member.voters();
    if (voters.equals(lastVoters) && now.isBefore(nextLook)) {
      return;
    }
    lastVoters = voters;
    nextLook = now.plus(INTERVAL);
    PeersFile current = current(member, now);
    if (!current.equals(saved) && !current.electors().isEmpty()) {
      saving = true;
      Set<String> ofServices = serviceAddresses(now).keySet();
      List<Endpoint> dropped =
          before(voters).addresses().stream()
              .filter(each ->
                  !current.addresses().contains(each)
                      && ofServices.contains(ResourceOwners.key(each)))
              .toList();
      jobs.<Optional<String>>run(
          job -> ports.files().savePeers(current, job),
          (failure, at) -> saved(current, dropped, failure, at));
    }
  }

  /**
   * The file counts only once it is on disk: until then status says that cluster.electors is
   * outdated.
   */
  private void saved(
      PeersFile peers, List<Endpoint> dropped, Optional<String> failure, Moment now) {
    saving = false;
    if (failure.isPresent()) {
      diary.warn(
          failure.get() + ". Add the nodes that joined to cluster.electors and cluster.transport.");
      notBefore = now.plus(RETRY);
      return;
    }
    saved = peers;
    Configuration next =
        new PeersFile(peers.electors(), List.of()).applyTo(self.configuration(), dropped);
    self.goBy(self.settings().with(next, self.settings().keys()));
  }

  /** What the file should say now. */
  PeersFile current(KeyValueStore member, Moment now) {
    SortedMap<NodeName, Endpoint> joined = new TreeMap<>();
    new JoinRecords(member.state().store())
        .nodes()
        .forEach(node -> joined.put(node.name(), Endpoint.of(node.address(), 0)));
    List<NodeName> voters = member.voters();
    return sightings(voters, now).next(before(voters), voters, joined);
  }

  private PeersFile before(List<NodeName> voters) {
    PeersFile before = saved == null ? ports.files().peers() : saved;
    return before == null ? new PeersFile(voters, List.of()) : before;
  }

  /**
   * A witness has no services, and knows only those that the others report. A node's own include
   * one that is refused because its address was recorded as a node's.
   */
  private Map<String, GroupName> serviceAddresses(Moment now) {
    Map<String, GroupName> addresses = new HashMap<>();
    for (GroupName group : cluster.heard().reportedGroups()) {
      for (Peer peer : cluster.heard().freshReporting(group, now, SILENT_AFTER)) {
        Objects.requireNonNull(peer.group(group))
            .resources()
            .forEach(resource -> addresses.put(resource, group));
      }
    }
    for (GroupName group :
        services.groups(each -> each.options().type() instanceof ServiceType.Vip)) {
      for (ServiceSpec service : services.services(group)) {
        if (service.options().type() instanceof ServiceType.Vip vip) {
          vip.addresses().forEach(address -> addresses.put(address.leftover().key(), group));
        }
      }
    }
    return addresses;
  }

  private PeerSightings sightings(List<NodeName> voters, Moment now) {
    Set<NodeName> heard = new HashSet<>(Set.of(self.settings().name()));
    Map<String, GroupName> ofServices = serviceAddresses(now);
    Set<Endpoint> ofMasters = new HashSet<>();
    Set<Endpoint> ofVoters = new HashSet<>();
    Set<Endpoint> configured = new HashSet<>();
    Set<Endpoint> answering = new HashSet<>();
    Set<Endpoint> silent = new HashSet<>();
    for (InetSocketAddress address : self.settings().transport().addresses()) {
      if (links.isHeardOrOurs(address, now)) {
        answering.add(endpoint(address));
      } else if (now.since(self.began()).compareTo(SILENT_AFTER) > 0) {
        silent.add(endpoint(address));
      }
    }
    for (Path path : cluster.paths(now)) {
      Peer peer = cluster.heard().peer(path.peer());
      if (peer == null || path.origin() == Path.Origin.MULTICAST) {
        continue;
      }
      Endpoint address = endpoint(path.address());
      Duration ago = now.since(path.heard());
      if (path.origin() == Path.Origin.CONFIGURED) {
        configured.add(address);
      }
      if (ago.compareTo(SILENT_AFTER) > 0) {
        silent.add(address);
      } else {
        silent.remove(address);
      }
      if (ago.compareTo(HEARD_WITHIN) <= 0) {
        GroupName group = ofServices.get(ResourceOwners.key(address));
        if (group == null) {
          heard.add(peer.card().name());
        } else if (cluster.agreed().group(group).isHeldBy(peer.id())) {
          ofMasters.add(address);
        }
        answering.add(address);
        if (voters.contains(peer.card().name())
            && !path.address().getAddress().isLinkLocalAddress()) {
          ofVoters.add(address);
        }
      }
    }
    return new PeerSightings(
        heard, ofVoters, configured, answering, silent, ofServices.keySet(), ofMasters);
  }

  static Endpoint endpoint(InetSocketAddress address) {
    return new Endpoint(AddressText.of(address.getAddress()), address.getPort());
  }
}
