package dev.koi.node.probe;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProbeVotes;
import dev.koi.core.drill.ProbeWatch;
import dev.koi.core.drill.ProofSchedule;
import dev.koi.core.message.Evidence;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.rollout.DrillAdmission;
import dev.koi.core.service.Probing;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Component;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Probes the masters of the groups whose services have {@code probe_interval}. */
public final class ProbeMonitor implements Component {

  private static final Duration PERIOD = Duration.ofMillis(250);

  /** A new master has more urgent work than the setup of a probe. */
  private static final Duration SETUP_DELAY = Duration.ofSeconds(1);

  private static final Duration SETUP_RETRY = Duration.ofSeconds(30);

  private static final class Watched {
    private final ProbeWatch watch;
    private Duration interval = Duration.ZERO;
    private boolean moves;
    private @Nullable NodeName master;
    private @Nullable Long use;
    private @Nullable Long setup;

    /** The service whose failure is reported. */
    private @Nullable ServiceName service;

    /** Null once the setup has succeeded in this epoch. */
    private @Nullable Moment setupDue;

    /** Null until it has failed twice: a service that was just added may not be ready. */
    private @Nullable String setupFailure;

    private boolean setupTried;
    private boolean lacksProbe;
    private @Nullable String unprobed;

    /** Null while no master is probed, and below the feature level of the proofs. */
    private @Nullable ProofSchedule proof;

    private List<String> addresses = List.of();

    /** The further addresses at which no service has a port. */
    private final Set<String> withoutPort = new TreeSet<>();

    /** The group's other services that clients may use. */
    private List<String> leftOut = List.of();

    Watched(Moment now) {
      watch = new ProbeWatch(now);
    }

    void used(ProbeCall.Result result, Moment now) {
      use = null;
      unprobed = result.unprobed();
      lacksProbe = !result.probed() && unprobed == null;
      if (watch.failure() == null) {
        service = result.failed();
      }
      if (result.unchecked() && proof != null) {
        watch.skipped(now);
      } else {
        watch.ended(result.failure(), interval, now);
      }
    }

    void setUp(ProbeCall.Result result, Moment now) {
      setup = null;
      setupFailure = setupTried ? result.failure() : null;
      setupTried = true;
      setupDue = result.failure() == null ? null : now.plus(SETUP_RETRY);
    }
  }

  private final ClusterView cluster;
  private final GroupProbes probes;
  private final SortedMap<GroupName, Watched> groups = new TreeMap<>();
  private final PoolerMonitor poolers;
  private boolean hasPooler;
  private @Nullable Moment due;
  private boolean belowLevel;

  /** Otherwise this node does not know who is master, and status already says why. */
  private boolean hearsLeader;

  public ProbeMonitor(ClusterView cluster, GroupProbes probes) {
    this.cluster = cluster;
    this.probes = probes;
    this.poolers = new PoolerMonitor(cluster, probes);
  }

  /** See {@link GroupProbes#hasPooler}. It is cheap enough for every event. */
  @Override
  public boolean needsCurrentState() {
    return hasPooler;
  }

  @Override
  public void step(Moment now) {
    if (due != null && now.isBefore(due)) {
      return;
    }
    due = now.plus(PERIOD);
    hasPooler = probes.hasPooler();
    List<GroupName> probed = probes.groups(probing -> probing.interval() != null);
    poolers.step(probed, this::isServed, now);
    List<GroupName> wanted = probed.stream().filter(group -> !ofMaster(group).isEmpty()).toList();
    boolean allowed = cluster.agreed().level() >= FeatureLevel.DRILLS;
    hearsLeader = cluster.hearsLeader(now);
    belowLevel = !allowed && !wanted.isEmpty() && hearsLeader;
    for (GroupName group : List.copyOf(groups.keySet())) {
      if (!wanted.contains(group) || !isServed(group)) {
        pause(group, !wanted.contains(group), now);
      }
    }
    for (GroupName group : allowed ? wanted : List.<GroupName>of()) {
      if (isServed(group)) {
        step(group, groups.computeIfAbsent(group, _ -> new Watched(now)), now);
      }
    }
  }

  /** In maintenance no script runs. */
  boolean isServed(GroupName group) {
    Agreed agreed = cluster.agreed();
    GroupState state = agreed.group(group);
    return state.holder() != null
        && state.recall() == null
        && (state.replicas() == null || state.replicas().promoted())
        && !agreed.maintenance(group)
        && !agreed.maintenance(group, cluster.self().id());
  }

  private void pause(GroupName group, boolean forGood, Moment now) {
    Watched one = Objects.requireNonNull(forGood ? groups.remove(group) : groups.get(group));
    cancel(one);
    one.master = null;
    one.proof = null;
    one.watch.pause(now.plus(one.interval));
  }

  private void cancel(Watched one) {
    Stream.of(one.use, one.setup).filter(Objects::nonNull).forEach(probes::cancel);
    one.use = null;
    one.setup = null;
  }

  /** A pooler is probed on each node, so only a virtual IP is a further way to it. */
  private List<ProbeCall.Service> ofMaster(GroupName group) {
    List<ProbeCall.Service> all = probes.usable(group);
    return all.stream()
        .filter(service -> service.options().probing().interval() != null)
        .filter(each -> !PoolerMonitor.watches(each.options()) || ProbeCall.addressOf(all) != null)
        .toList();
  }

  private void step(GroupName group, Watched one, Moment now) {
    List<ProbeCall.Service> services = ofMaster(group);
    List<Probing> settings = services.stream().map(each -> each.options().probing()).toList();
    one.interval =
        settings.stream()
            .flatMap(probing -> Stream.ofNullable(probing.interval()))
            .min(Comparator.naturalOrder())
            .orElse(SETUP_RETRY);
    one.moves = settings.stream().allMatch(Probing::moves);
    GroupState state = cluster.agreed().group(group);
    Holder holder = Objects.requireNonNull(state.holder());
    one.master = cluster.nameOf(holder.node());
    if (one.watch.follow(state.epoch(), one.interval, now)) {
      cancel(one);
      one.setupDue = now.plus(SETUP_DELAY);
      one.setupFailure = null;
      one.setupTried = false;
      one.proof = null;
    }
    List<String> addresses = probes.addresses(group, now);
    boolean changed = !addresses.isEmpty() && !addresses.equals(one.addresses);
    if (cluster.agreed().level() >= FeatureLevel.PROOFS && (one.proof == null || changed)) {
      one.proof = new ProofSchedule(state.epoch(), Duration.ZERO);
      one.addresses = addresses;
      one.watch.probeSoon(one.interval, now);
    }
    one.leftOut =
        probes.usable(group).stream()
            .filter(each -> each.options().probing().interval() == null)
            .filter(each -> !(each.options().type() instanceof ServiceType.Vip))
            .map(each -> each.name().text())
            .toList();
    String series = cluster.self().settings().name().text();
    boolean master = probes.isMaster(group);
    if (master && one.setup == null && one.setupDue != null && !now.isBefore(one.setupDue)) {
      ProbeCall call = ProbeCall.local(group, services, ProbeCall.Step.SETUP, series, "");
      one.setup = probes.run(call, one::setUp);
    }
    boolean observes = !state.isHeldBy(cluster.self().id()) || (master && one.moves);
    boolean isDue = observes && one.use == null && !now.isBefore(one.watch.due());
    if (isDue && addresses.isEmpty() && one.proof != null) {
      String why = "this node does not hear the master, and knows no address of it";
      one.proof.unprovable(why, one.interval, cluster.self().uptime(now));
    } else if (isDue && !addresses.isEmpty()) {
      String owner = probes.addressOwner(group);
      Function<String, ProbeCall> call =
          address -> new ProbeCall(group, services, ProbeCall.Step.USE, address, series, 1, owner);
      one.use =
          probes.run(
              call.apply(addresses.getFirst()),
              (result, at) -> {
                one.used(result, at);
                prove(one, result, addresses.stream().skip(1).map(call).toList(), at);
              });
    }
  }

  /** The further addresses count only for the proof, so they cause no move. */
  private void prove(Watched one, ProbeCall.Result first, List<ProbeCall> further, Moment now) {
    ProofSchedule proof = one.proof;
    if (proof == null) {
      return;
    }
    if (first.failure() != null || further.isEmpty()) {
      ClientProof.note(proof, first, one.watch, one.interval, cluster.self().uptime(now));
      return;
    }
    ProbeCall next = further.getFirst();
    one.use =
        probes.run(
            next,
            (result, at) -> {
              one.use = null;
              one.withoutPort.remove(next.address());
              if (result.failure() == null && !result.probed()) {
                one.withoutPort.add(next.address());
              }
              if (result.failure() == null) {
                prove(one, first, further.subList(1, further.size()), at);
                return;
              }
              one.watch.skipped(at);
              proof.failed(
                  "%s does not serve at %s; if it is not meant to, give it `probe_address`"
                      .formatted(result.failed(), next.address()),
                  cluster.self().uptime(at));
            });
  }

  /** What this node's probes have proven. */
  List<Evidence> evidence() {
    List<Evidence> all = new ArrayList<>(poolers.evidence());
    groups.forEach((group, one) -> {
      ProofSchedule proof = one.proof;
      List<String> used = new ArrayList<>(one.addresses);
      used.removeAll(one.withoutPort);
      String where = used.isEmpty() ? "" : "at " + String.join(", ", used);
      // Without a master there is none, and the leader must not take that for a pass.
      all.add(
          (proof == null ? new ProofSchedule(Epoch.NONE, Duration.ZERO) : proof)
              .evidence(Evidence.Kind.CLIENT, group, where));
      if (!one.leftOut.isEmpty()) {
        String services = "of " + String.join(", ", one.leftOut);
        all.add(
            Evidence.unprovable(
                Evidence.Kind.CLIENT, group, services, "`probe_interval` is not set"));
      }
    });
    return all;
  }

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>(poolers.findings());
    if (belowLevel) {
      findings.add(
          ProblemKind.UPGRADE_NOT_FINALIZED
              .of("probe_interval has no effect", DrillAdmission.NEEDS_UPGRADE)
              .asNotice());
    }
    groups.forEach((group, one) -> {
      String why = one.watch.failure();
      if (why != null && one.master != null && hearsLeader) {
        boolean votes = one.moves && one.watch.isTrusted();
        Finding found = ProbeVotes.finding(group, one.master, why, votes);
        // A distant copy that never could use the master may have no route to the clients'
        // address.
        found = (cluster.self().isDistant() && !one.watch.isTrusted()) ? found.asNotice() : found;
        findings.add(one.service == null ? found : found.ofService(one.service));
      }
      if (one.setupFailure != null) {
        findings.add(
            ProblemKind.PROBE_NOT_SET_UP
                .of(
                    "cannot set up the probe of %s: %s".formatted(group, one.setupFailure),
                    "correct that; koi tries again every 30 s")
                .inGroup(group));
      }
      if (one.unprobed != null) {
        findings.add(
            ProblemKind.PROBE_NOT_SET_UP
                .of(
                    "cannot probe a service of %s: %s".formatted(group, one.unprobed),
                    "give it `probe_address` or `probe \"tcp PORT\"`, or `probe_interval off`")
                .inGroup(group));
      }
      if (one.lacksProbe) {
        findings.add(
            ProblemKind.PROBE_NOT_SET_UP
                .of(
                    "a service of " + group + " has probe_interval, but no probe",
                    "add the key or the script `probe`; a template gets its own by `koi service"
                        + " refresh`")
                .inGroup(group));
      }
    });
    return findings;
  }
}
