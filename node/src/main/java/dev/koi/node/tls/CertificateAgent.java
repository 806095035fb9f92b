package dev.koi.node.tls;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.time.Moment;
import dev.koi.core.tls.CertifiedService;
import dev.koi.core.tls.TlsReport;
import dev.koi.core.tls.TlsServer;
import dev.koi.core.tls.TlsState;
import dev.koi.node.base.Component;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.PeerAnswer;
import dev.koi.node.base.PeerCalls;
import dev.koi.node.base.PeerRequest;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Path;
import dev.koi.node.port.Certificates;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import dev.koi.services.tls.TlsFolder;
import dev.koi.wire.api.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the certificates of this node's services, by the state that the leader answers its reports
 * with. A node without such a service sends nothing.
 */
public final class CertificateAgent implements Component {

  /** How long a new service waits for the leader's word. */
  private static final Duration LEADER_WAIT = Duration.ofSeconds(2);

  /** How long it waits for files that are being made. After that it starts without them. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);

  private static final Duration SAMPLE = Duration.ofMillis(200);
  private static final Duration RESEND = Duration.ofMillis(500);
  private static final Duration WHILE_CHANGING = Duration.ofSeconds(1);
  private static final Duration WHILE_SETTLED = Duration.ofSeconds(10);
  private static final int MAX_PEERS = 64;

  /** What a scan has found, until the runner may know it. */
  private record Held(Event.Found found, Moment since) {}

  private final ClusterView cluster;
  private final @Nullable Certificates port;
  private final ServiceUpdates runner;
  private final BiConsumer<Event.Look, Moment> runnerInput;
  private final LongSupplier storedVersion;
  private final PeerCalls calls;
  private final Jobs jobs;

  private final SortedMap<GroupName, List<ServiceSpec>> groups = new TreeMap<>();
  private final SortedMap<GroupName, Held> held = new TreeMap<>();
  private List<CertifiedService> services = List.of();
  private @Nullable TlsState state;
  private List<String> addresses = List.of();

  private long ticket;
  private boolean writing;
  private Certificates.Kept kept = new Certificates.Kept(null, Map.of());

  /** Why no service gets its files; null if nothing is known against it. */
  private @Nullable String obstacle;

  private @Nullable String refusal;

  /** The version in the leader's last answer; -1 before the first. */
  private long leaderVersion = -1;

  private long seenInStore;
  private List<TlsServer> reported = List.of();
  private long reportedVersion;
  private @Nullable NodeId reportedTo;
  private PeerCalls.@Nullable Call<?> question;
  private Moment sampled;
  private Moment due;

  /** Each group has its own scan, and a report that lacks a running server ends verification. */
  private Moment firstReport;

  /**
   * Creates it.
   *
   * @param runnerInput takes what the scans of the groups' folders have found
   * @param storedVersion that of this node's replica of the store; 0 if it has none
   */
  public CertificateAgent(
      ClusterView cluster,
      Ports ports,
      ServiceUpdates runner,
      BiConsumer<Event.Look, Moment> runnerInput,
      LongSupplier storedVersion,
      PeerCalls calls,
      Jobs jobs) {
    this.cluster = cluster;
    this.port = ports.files().certificates();
    this.runner = runner;
    this.runnerInput = runnerInput;
    this.storedVersion = storedVersion;
    this.calls = calls;
    this.jobs = jobs;
    this.sampled = cluster.self().began();
    this.due = sampled;
    this.firstReport = sampled;
  }

  /** The runner learns of a new service only once its files are written. */
  @Override
  public boolean scanned(Event.Look look, Moment now) {
    Held before = held.remove(look.group());
    if (port != null && look instanceof Event.Found found) {
      List<String> known = services.stream().map(CertifiedService::folder).toList();
      if (groups.put(found.group(), found.services()) == null && reportedTo == null) {
        firstReport = now.plus(SAMPLE);
        due = firstReport;
      }
      boolean isNew =
          found.services().stream()
              .anyMatch(each -> CertifiedService.isOne(each) && !known.contains(each.folder()));
      if (isNew || !services.isEmpty()) {
        updateServices();
      }
      if (isNew || before != null) {
        held.put(found.group(), new Held(found, before == null ? now : before.since()));
        return true;
      }
    }
    return false;
  }

  @Override
  public void beforeRunner(Moment now) {
    if (held.isEmpty()) {
      return;
    }
    // The saved state may be from before a replacement, so the leader's word is awaited too.
    boolean ready = !writing && (leaderVersion > 0 || refusal != null);
    for (Held one : List.copyOf(held.values())) {
      GroupName group = one.found().group();
      if (runner.isWriting(group)) {
        held.remove(group); // a roll-out replaces these files, and scans them again
      } else if (ready || !now.isBefore(until(one))) {
        held.remove(group);
        runnerInput.accept(one.found(), now);
      }
    }
  }

  private Moment until(Held one) {
    boolean underWay = writing || (version() == 0 && cluster.leader() != null);
    return one.since().plus(underWay ? LONGEST_WAIT : LEADER_WAIT);
  }

  private void updateServices() {
    groups.keySet().removeIf(group -> !runner.hasGroup(group));
    List<CertifiedService> next = CertifiedService.of(cluster.self().settings().name(), groups);
    if (!next.equals(services)) {
      services = next;
      write();
    }
  }

  private void write() {
    writing = true;
    jobs.cancel(ticket);
    ticket =
        jobs.watch(
            job -> Objects.requireNonNull(port).keep(job, state, services, addresses),
            this::written);
  }

  private void written(Certificates.Result result, Moment now) {
    writing = false;
    sampled = cluster.self().began();
    obstacle = result instanceof Certificates.Failed(String why) ? why : null;
    if (result instanceof Certificates.Kept next) {
      for (CertifiedService service : services) {
        if (!Objects.equals(
            next.folders().get(service.place()), kept.folders().get(service.place()))) {
          runner.checkNow(service.group(), service.name(), now);
        }
      }
      kept = next;
      state = next.state();
    }
  }

  @Override
  public void step(Moment now) {
    if (isIdle()
        || writing
        || now.isBefore(firstReport)
        || (now.isBefore(due) && now.since(sampled).compareTo(SAMPLE) < 0)) {
      return;
    }
    sampled = now;
    if (!now.isBefore(due)) {
      due = now.plus(WHILE_CHANGING);
      updateServices(); // a group may have left this node
    } else if (servers().equals(reported)
        && version() == reportedVersion
        && Objects.equals(cluster.leader(), reportedTo)
        && storedVersion.getAsLong() == seenInStore) {
      return;
    }
    NodeId leader = cluster.leader();
    if (leader != null && !writing) {
      send(leader, now);
    }
  }

  private boolean isIdle() {
    return services.isEmpty() && reported.isEmpty() && question == null;
  }

  private long version() {
    TlsState written = kept.state();
    return written == null ? 0 : written.version();
  }

  private List<TlsServer> servers() {
    List<TlsServer> servers = new ArrayList<>();
    for (CertifiedService service : services) {
      TlsFolder.Result folder = kept.folders().get(service.place());
      boolean running = runner.isUp(service.group(), service.name());
      String loaded = runner.certificate(service.group(), service.name());
      servers.add(
          new TlsServer(
              cluster.self().settings().name().text(),
              service.place(),
              folder == null ? TlsServer.Use.LOADING : TlsServer.use(running, folder.id(), loaded),
              folder == null || obstacle != null ? obstacle : folder.failure()));
    }
    return servers;
  }

  private void send(NodeId leader, Moment now) {
    reported = servers();
    reportedVersion = version();
    reportedTo = leader;
    seenInStore = storedVersion.getAsLong();
    TlsReport report =
        new TlsReport(
            cluster.self().id().toString(),
            reportedVersion,
            reported,
            peers(now),
            leaderVersion >= 0 && leaderVersion < reportedVersion ? kept.state() : null);
    if (question != null) {
      question.cancel();
    }
    due = now.plus(RESEND);
    var request =
        PeerRequest.of(Command.TLS_REPORT, TlsReport.class, report, TlsReport.Answer.class);
    question = calls.askOnce(leader, request, now, this::answered);
  }

  private List<String> peers(Moment now) {
    SortedSet<String> peers = new TreeSet<>();
    for (Path path : cluster.paths(now)) {
      Peer peer = cluster.heard().peer(path.peer());
      if (peer != null
          && path.origin() != Path.Origin.MULTICAST
          && services.stream().anyMatch(service -> connectsTo(service, peer))) {
        peers.add(peer.card().name() + "=" + AddressText.of(path.address().getAddress()));
      }
    }
    return peers.stream().limit(MAX_PEERS).toList();
  }

  private static boolean connectsTo(CertifiedService service, Peer peer) {
    String upstream = service.upstream();
    String group = upstream == null ? "" : upstream.split("/", -1)[0];
    return GroupName.isLegal(group) && peer.group(new GroupName(group)) != null;
  }

  private void answered(PeerAnswer<TlsReport.Answer> answer, Moment now) {
    if (answer.outcome() == PeerAnswer.Outcome.TIMED_OUT) {
      return; // the next leader gets a report
    }
    question = null;
    due = now.plus(WHILE_SETTLED);
    refusal = answer.value() == null ? answer.why() : null;
    if (answer.value() != null) {
      take(answer.value(), now);
    }
  }

  private void take(TlsReport.Answer answer, Moment now) {
    leaderVersion = answer.version();
    TlsState sent = answer.state();
    TlsState next =
        sent != null && (state == null || state.version() < sent.version()) ? sent : state;
    if (!Objects.equals(next, state) || !answer.addresses().equals(addresses)) {
      state = next;
      addresses = answer.addresses();
      write();
    }
    if (next == null || leaderVersion < next.version()) {
      due = now.plus(SAMPLE);
    } else if (next.isSwitching() || reported.stream().anyMatch(each -> !each.hasLatestTrust())) {
      due = now.plus(WHILE_CHANGING);
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = isIdle() || writing ? atLatest : atLatest.min(due);
    for (Held one : held.values()) {
      next = next.min(until(one));
    }
    return next;
  }

  /** Why services lack the certificate that they should have. */
  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    for (CertifiedService service : services) {
      TlsFolder.Result folder = kept.folders().get(service.place());
      String cause = obstacle != null ? obstacle : folder == null ? refusal : folder.failure();
      if (cause != null) {
        findings.add(
            ProblemKind.CERTIFICATE_NOT_ISSUED
                .of(
                    "koi cannot issue the certificate of " + service.name() + ": " + cause,
                    "remove the cause; koi tries again every 20 s")
                .ofService(service.name()));
      }
    }
    return findings;
  }
}
