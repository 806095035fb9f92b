package dev.koi.node.status;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.elector.Candidates;
import dev.koi.core.elector.Elector;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Claim;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason.Fitness;
import dev.koi.core.reason.English;
import dev.koi.core.status.Assessment;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Path;
import dev.koi.node.port.Clock;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.PathKind;
import dev.koi.wire.api.Phase;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The cluster as this node sees it (DESIGN, section 7). */
public final class StatusBuilder {

  /** How often it is looked whether a phase has changed: people are shown seconds. */
  private static final Duration LOOKS = Duration.ofMillis(100);

  private final ClusterView cluster;
  private final Clock clock;
  private final ProblemList problems;
  private final HealthMonitor health;
  private final Map<GroupName, Since> phases = new HashMap<>();

  private @Nullable Moment looked;

  /** With its epoch: between two looks another may have become master, and the phase is the same. */
  private record Since(Phase phase, Epoch epoch, Instant at) {

    boolean isOf(Phase other, Epoch current) {
      return phase == other && epoch.equals(current);
    }
  }

  public StatusBuilder(ClusterView cluster, Clock clock, HealthMonitor health) {
    this.health = health;
    this.cluster = cluster;
    this.clock = clock;
    this.problems = new ProblemList(cluster, clock);
  }

  /** Notes when a phase begins; only what is looked at all the time can be dated. */
  public void step(Moment now) {
    if (looked != null && now.since(looked).compareTo(LOOKS) < 0) {
      return;
    }
    looked = now;
    for (GroupName group : groupNames()) {
      Phase phase = phase(group, now);
      Epoch epoch = cluster.agreed().group(group).epoch();
      Since before = phases.get(group);
      if (before == null || !before.isOf(phase, epoch)) {
        phases.put(group, new Since(phase, epoch, clock.wall()));
      }
    }
  }

  /**
   * The answer to a status.
   *
   * @param node only this node, by name or UUID; null: all
   */
  public Response status(@Nullable String node, Moment now) {
    Optional<Peer> only = node == null ? Optional.empty() : heard().named(node);
    if (node != null && only.isEmpty()) {
      return Response.refused(
          Refusal.UNKNOWN_NODE, "no node " + node + " is known in this cluster");
    }
    List<StatusView.Node> nodes = new ArrayList<>();
    for (Peer peer : heard().peers().values()) {
      if (only.isEmpty() || only.get().id().equals(peer.id())) {
        nodes.add(node(peer, now));
      }
    }
    nodes.sort((a, b) -> a.name().compareTo(b.name()));
    List<StatusView.Group> groups = groupNames().stream().map(g -> group(g, now)).toList();
    NodeId leader = cluster.leader();
    Assessment assessment = Assessment.of(facts(now));
    return Response.status(
        new StatusView(
            StatusView.VERSION,
            self().configuration().cluster().id(),
            self().settings().name().text(),
            verdict(assessment.level()),
            leader == null ? null : cluster.nameOf(leader).text(),
            term(now),
            electors(now),
            cluster.agreed().maintenance(),
            problems(assessment, now),
            groups,
            nodes));
  }

  /** Raft's; under Bully there are none. */
  private long term(Moment now) {
    NodeId leader = cluster.leader();
    Peer peer = leader == null ? null : heard().peer(leader);
    boolean mine = leader != null && leader.equals(self().id());
    Claim claim = mine ? cluster.claim(now) : peer == null ? null : peer.heartbeat().claim();
    return claim instanceof Claim.Leading leading ? leading.term() : 0;
  }

  public LocalView local(Moment now) {
    NodeId leader = cluster.leader();
    Peer me = heard().peer(self().id());
    var configuration = self().configuration();
    return new LocalView(
        LocalView.VERSION,
        self().id().toString(),
        self().settings().name().text(),
        self().settings().transport().port(),
        cluster.agreed().maintenance(),
        configuration.node().runner(),
        configuration.node().elector(),
        clock.wall().minus(now.since(self().began())).truncatedTo(ChronoUnit.SECONDS),
        self().settings().version(),
        me == null ? NodeState.OTHER : state(me, now),
        configuration.cluster().id(),
        leader == null ? null : cluster.nameOf(leader).text(),
        configuration.cluster().hasStore()
            ? cluster.quorumSize()
            : configuration.cluster().quorum(),
        electors(now).heard(),
        heard().peers().values().stream().map(p -> p.card().name().text()).sorted().toList());
  }

  /** The leader's answer to a status that was asked here, with what only this node knows. */
  public String completed(String answer, Moment now) {
    return HealthProblems.addedTo(answer, self().settings().name().text(), health.health(now));
  }

  private Assessment.Facts facts(Moment now) {
    boolean led = cluster.hearsLeader(now);
    StatusView.Electors electors = electors(now);
    Situation at = cluster.situation(now);
    SortedSet<GroupName> promoted = groupNames();
    promoted.removeIf(group -> phase(group, now) != Phase.PROMOTED);
    SortedSet<NodeId> replaced = new TreeSet<>();
    SortedSet<NodeId> faulty = new TreeSet<>();
    for (Peer peer : heard().peers().values()) {
      if (problems.isReplaced(peer, now)) {
        replaced.add(peer.id());
      } else if (healthOf(peer, now).endangersFailover()) {
        faulty.add(peer.id());
      }
    }
    return new Assessment.Facts(
        heard(),
        cluster.agreed(),
        new Assessment.Electors(
            electors.known(),
            electors.heard(),
            cluster.quorumSize(),
            cluster.foundingWait() != null && !led,
            led || at != null),
        groupNames(),
        promoted,
        replaced,
        faulty,
        at == null ? null : new Candidates(at),
        self().configuration().time().lease(),
        patience(),
        now);
  }

  private static Verdict verdict(Assessment.Level level) {
    return switch (level) {
      case NO_QUORUM -> Verdict.NO_QUORUM;
      case MAINTENANCE -> Verdict.MAINTENANCE;
      case NO_MASTER -> Verdict.NO_MASTER;
      case DEGRADED -> Verdict.DEGRADED;
      case OK -> Verdict.OK;
    };
  }

  private List<StatusView.Problem> problems(Assessment assessment, Moment now) {
    Set<StatusView.Problem> all = new LinkedHashSet<>(problems.list(health.ownFindings(now), now));
    for (Assessment.Cause cause : assessment.causes()) {
      if (cause instanceof Assessment.Cause.NoStandby noStandby) {
        all.add(HealthProblems.of(noStandby, cluster));
      }
    }
    for (Peer peer : heard().fresh(now, patience())) {
      all.addAll(HealthProblems.of(peer.card().name().text(), healthOf(peer, now)));
    }
    return List.copyOf(all);
  }

  private NodeHealth healthOf(Peer peer, Moment now) {
    if (peer.id().equals(self().id())) {
      return health.health(now);
    }
    return peer.report() == null ? NodeHealth.NONE : peer.report().health();
  }

  /** Of a store its voters, or, while this node knows none, those whom the file lists. */
  private StatusView.Electors electors(Moment now) {
    StatusView.Electors voters = StoreProblems.voters(cluster, now);
    if (voters != null) {
      return voters;
    }
    List<NodeName> listed = self().configuration().cluster().electors();
    int all = listed.size();
    int fresh = 0;
    for (Peer peer : heard().peers().values()) {
      boolean keeps = peer.id().equals(self().id()) || peer.heartbeat().seat() != null;
      boolean counts = listed.isEmpty() || (listed.contains(peer.card().name()) && keeps);
      boolean known = peer.card().elector() && !problems.isReplaced(peer, now);
      all += listed.isEmpty() && known ? 1 : 0;
      fresh += counts && peer.card().elector() && peer.isFresh(now, patience()) ? 1 : 0;
    }
    return new StatusView.Electors(all, fresh);
  }

  private StatusView.Group group(GroupName name, Moment now) {
    GroupState state = cluster.agreed().group(name);
    Phase phase = phase(name, now);
    Holder holder = state.holder();
    Since since = phases.get(name);
    Instant began =
        since != null && since.isOf(phase, state.epoch()) ? since.at().truncatedTo(ChronoUnit.SECONDS) : null;
    return new StatusView.Group(
        name.text(),
        holder == null ? null : cluster.nameOf(holder.node()).text(),
        state.epoch().number() == 0 ? null : state.epoch().number(),
        phase,
        phase == Phase.WAITING ? untilMillis(name, now) : null,
        state.manual(),
        began,
        candidates(name, state, now));
  }

  private List<StatusView.Candidate> candidates(GroupName name, GroupState state, Moment now) {
    Situation at = cluster.situation(now);
    if (at == null) {
      return List.of(); // only the leader knows who echoes it
    }
    Candidates candidates = new Candidates(at);
    List<StatusView.Candidate> list = new ArrayList<>();
    for (Peer peer : heard().peers().values()) {
      if (peer.card().runner()) {
        Fitness fitness = candidates.fitness(peer, name);
        boolean heard = !(fitness instanceof Fitness.NotHeard);
        boolean last = fitness instanceof Fitness.GuardsLate || fitness instanceof Fitness.Lacks;
        boolean holds = state.isHeldBy(peer.id());
        boolean eligible = (Candidates.mayServe(fitness) && !last) || (holds && heard);
        String held = "holds epoch " + state.epoch();
        String reason = !holds ? English.of(fitness) : heard ? held : "not heard; " + held;
        list.add(new StatusView.Candidate(peer.card().name().text(), eligible, capital(reason)));
      }
    }
    list.sort((a, b) -> a.node().compareTo(b.node()));
    return list;
  }

  /** What this node can know: without a leader only what it holds itself. */
  private Phase phase(GroupName name, Moment now) {
    GroupState state = cluster.agreed().group(name);
    Holder holder = state.holder();
    if (holder == null) {
      return state.manual() ? Phase.MANUAL : Phase.VACANT;
    }
    if (state.unconfirmed()) {
      return Phase.WAITING;
    }
    Peer peer = heard().peer(holder.incarnation());
    boolean mine = holder.node().equals(self().id());
    boolean knows = mine || cluster.hearsLeader(now);
    if (peer == null || !knows || !peer.isFresh(now, patience())) {
      return Phase.WAITING;
    }
    GroupReport report = peer.group(name);
    Held held = report == null ? null : report.held();
    if (held == null || !held.epoch().equals(state.epoch())) {
      return cluster.hearsLeader(now) ? Phase.GRANTED : Phase.WAITING;
    }
    return switch (held.phase()) {
      case GRANTED -> Phase.GRANTED;
      case PROMOTING -> Phase.PROMOTING;
      case PROMOTED -> Phase.PROMOTED;
      case DEMOTING -> Phase.DEMOTING;
      case UNCONFIRMED -> Phase.WAITING;
    };
  }

  private @Nullable Long untilMillis(GroupName name, Moment now) {
    Situation at = cluster.situation(now);
    if (at == null || !Elector.isEndedByTime(at, name)) {
      return null; // not known, or not by time
    }
    Moment lapse = Elector.earliestLapse(at, name);
    Duration left = lapse.since(now);
    return left.isNegative() ? 0 : left.toMillis();
  }

  private StatusView.Node node(Peer peer, Moment now) {
    List<StatusView.Service> services = new ArrayList<>();
    for (GroupReport group : peer.report() == null ? List.<GroupReport>of() : peer.report().groups()) {
      for (ServiceReport s : group.services()) {
        String action = s.action() == null ? null : s.action().word();
        services.add(
            new StatusView.Service(
                group.group().text(), s.name().text(), s.state(), action, s.failed(), s.message()));
      }
    }
    boolean me = peer.id().equals(self().id());
    List<Path> paths =
        cluster.paths(now).stream().filter(path -> path.peer().equals(peer.id())).toList();
    return new StatusView.Node(
        peer.card().name().text(),
        peer.id().toString(),
        peer.card().elector(),
        peer.card().runner(),
        state(peer, now),
        address(paths),
        me ? 0L : now.since(peer.heardAt()).toMillis(),
        peer.uptime(now).toSeconds(),
        peer.card().version(),
        services,
        paths.stream().map(path -> path(path, now)).toList(),
        healthOf(peer, now).limitations());
  }

  /** Where its datagrams come from: the address that was heard last. */
  private static @Nullable String address(List<Path> paths) {
    return paths.stream()
        .filter(path -> path.origin() != Path.Origin.MULTICAST)
        .max((a, b) -> Long.compare(a.heard().monotonic(), b.heard().monotonic()))
        .map(path -> AddressText.of(path.address()))
        .orElse(null);
  }

  private static StatusView.Path path(Path path, Moment now) {
    Duration roundTrip = path.roundTrip();
    return new StatusView.Path(
        AddressText.of(path.address()),
        switch (path.origin()) {
          case CONFIGURED -> PathKind.CONFIGURED;
          case LEARNED -> PathKind.LEARNED;
          case MULTICAST -> PathKind.MULTICAST;
        },
        roundTrip == null ? null : roundTrip.toNanos() / 1_000,
        path.lossPercent(),
        now.since(path.heard()).toMillis());
  }

  private NodeState state(Peer peer, Moment now) {
    if (!peer.isFresh(now, patience())) {
      return NodeState.DISCONNECTED;
    }
    if (!peer.card().runner()) {
      return NodeState.ELECTOR;
    }
    GroupReport report = peer.report() == null || peer.report().groups().isEmpty()
        ? null
        : peer.report().groups().getFirst();
    return report == null ? NodeState.OTHER : report.state();
  }

  private SortedSet<GroupName> groupNames() {
    SortedSet<GroupName> names = new TreeSet<>(cluster.agreed().groups().keySet());
    for (Peer peer : heard().peers().values()) {
      if (peer.card().runner() && peer.report() != null) {
        peer.report().groups().forEach(g -> names.add(g.group()));
      }
    }
    return names;
  }

  private Heard heard() {
    return cluster.heard();
  }

  private Self self() {
    return cluster.self();
  }

  private Duration patience() {
    return self().patience();
  }

  private static String capital(String text) {
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }
}
