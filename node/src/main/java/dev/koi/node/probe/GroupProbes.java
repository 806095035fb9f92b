package dev.koi.node.probe;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.PoolerSeries;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.PoolerLink;
import dev.koi.core.service.Probing;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.Post;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Prober;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Makes the calls with which this node probes a group, and hands them to the {@link Prober}. */
public final class GroupProbes {

  private final ClusterView cluster;
  private final @Nullable Prober prober;
  private final ServiceUpdates services;
  private final Post post;
  private final Entropy entropy;
  private final Jobs jobs;

  public GroupProbes(
      ClusterView cluster, Ports ports, ServiceUpdates services, Post post, Jobs jobs) {
    this.jobs = jobs;
    this.cluster = cluster;
    this.prober = ports.files().prober();
    this.services = services;
    this.post = post;
    this.entropy = ports.entropy();
  }

  /** The groups of this node that have a service with such settings. */
  public List<GroupName> groups(Predicate<Probing> wanted) {
    return prober == null ? List.of() : services.groups(s -> wanted.test(s.options().probing()));
  }

  List<GroupName> groupsWith(Predicate<ServiceOptions> wanted) {
    return services.groups(service -> wanted.test(service.options()));
  }

  /** See {@link ServiceUpdates#usable}. */
  @Nullable String usable(GroupName group, ServiceName service) {
    return services.usable(group, service);
  }

  /** Whether a pooler of this node follows its database's nodes, or probes those of its group. */
  boolean hasPooler() {
    return !services
        .groups(each ->
            PoolerLink.databaseGroup(each.options()) != null
                || PoolerMonitor.watches(each.options()))
        .isEmpty();
  }

  /** The nodes that are heard and run the group outside maintenance, by name. */
  List<Peer> runners(GroupName group, Moment now) {
    GroupSpec spec = cluster.agreed().spec().group(group);
    return cluster.heard().fresh(now, cluster.self().patience()).stream()
        .filter(peer -> peer.card().runner() && (spec == null || spec.allows(peer.card().name())))
        .filter(peer -> !cluster.self().isElector() || peer.group(group) != null)
        .filter(peer -> !cluster.agreed().maintenance(group, peer.id()))
        .sorted(Comparator.comparing(peer -> peer.card().name()))
        .toList();
  }

  /** The poolers that name this database. */
  public List<PoolerSeries.Place> poolers(ProbeCall.Service database, Moment now) {
    List<PoolerSeries.Place> places = new ArrayList<>();
    for (PoolerLink.Pool pool : PoolerLink.pools(database.options())) {
      for (Peer peer : runners(pool.group(), now)) {
        String address = addressOf(peer.id(), now);
        if (address != null) {
          places.add(new PoolerSeries.Place(peer.card().name(), address, pool.port()));
        }
      }
    }
    return places;
  }

  /** The services that a drill uses. A pooler of an older release does not admit the probe. */
  public List<ProbeCall.Service> usable(GroupName group) {
    boolean admitted = cluster.agreed().level() >= FeatureLevel.DEFAULTS;
    return services(group).stream()
        .filter(service -> admitted || !PoolerLink.isProbedPooler(service.options()))
        .toList();
  }

  public List<ProbeCall.Service> services(GroupName group) {
    return services.services(group).stream()
        .filter(service -> !service.single())
        .map(service -> new ProbeCall.Service(service.name(), service.folder(), service.options()))
        .toList();
  }

  /** The groups that are promoted here and have a service with the script {@code prepare}. */
  public List<GroupName> preparingMasters() {
    return services.groups(service -> service.options().prepareTimeout().isPositive()).stream()
        .filter(this::isMaster)
        .toList();
  }

  /** The group's services that declare that script. */
  public List<ProbeCall.Service> preparing(GroupName group) {
    return services(group).stream()
        .filter(service -> service.options().prepareTimeout().isPositive())
        .toList();
  }

  /** The same and the virtual IPs, which koi checks by itself. */
  public List<ProbeCall.Service> checkedOnSuccessor(GroupName group) {
    return prober == null
        ? List.of()
        : services(group).stream()
            .filter(service -> isCheckedOnSuccessor(service.options()))
            .toList();
  }

  List<GroupName> groupsCheckedOnSuccessor() {
    return prober == null
        ? List.of()
        : services.groups(service -> !service.single() && isCheckedOnSuccessor(service.options()));
  }

  private static boolean isCheckedOnSuccessor(ServiceOptions options) {
    return options.prepareTimeout().isPositive() || options.type() instanceof ServiceType.Vip;
  }

  /** False while a daemon that has just started has not read them. */
  public boolean knowsServices(GroupName group) {
    return services.hasServices(group);
  }

  public boolean isMaster(GroupName group) {
    return services.isMaster(group);
  }

  /** Where clients find the group's master; null if that is not known. */
  public @Nullable String address(GroupName group, Moment now) {
    return addresses(group, now).stream().findFirst().orElse(null);
  }

  /** All the addresses at which the master is meant to serve. */
  List<String> addresses(GroupName group, Moment now) {
    Holder holder = cluster.agreed().group(group).holder();
    Peer master = holder == null ? null : cluster.heard().peer(holder.node());
    GroupReport report = master == null ? null : master.group(group);
    List<String> named =
        ProbeCall.addressesOf(services(group), report == null ? List.of() : report.resources());
    String own = named.isEmpty() && holder != null ? addressOf(holder.node(), now) : null;
    return own == null ? named : List.of(own);
  }

  /** The master's name if {@link #address} is its own, and else empty. */
  public String addressOwner(GroupName group) {
    Holder holder = cluster.agreed().group(group).holder();
    return (holder == null || ProbeCall.addressOf(services(group)) != null)
        ? ""
        : cluster.nameOf(holder.node()).text();
  }

  public @Nullable String addressOf(NodeId node, Moment now) {
    return node.equals(cluster.self().id()) ? "127.0.0.1" : post.hostOf(node, now);
  }

  /** All at which the other nodes are known. */
  List<String> nodeAddresses(Moment now) {
    return post.hosts(now);
  }

  /** False on a node that runs no probes and no script {@code prepare}. */
  public boolean canRun() {
    return prober != null;
  }

  public long ticket() {
    return entropy.draw();
  }

  /** Returns the ticket with which the call can be cancelled. */
  public long run(ProbeCall call, BiConsumer<ProbeCall.Result, Moment> then) {
    return run(ticket(), call, then);
  }

  public long run(long ticket, ProbeCall call, BiConsumer<ProbeCall.Result, Moment> then) {
    return jobs.run(ticket, job -> Objects.requireNonNull(prober).run(job, call), then);
  }

  public void cancel(long ticket) {
    jobs.cancel(ticket);
    Objects.requireNonNull(prober).cancel(ticket);
  }

  public void crash() {
    Objects.requireNonNull(prober).crash();
  }
}
