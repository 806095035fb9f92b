package dev.koi.config.doctor;

import dev.koi.config.Durations;
import dev.koi.config.TiebreakText;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.DelaysView;
import dev.koi.wire.api.DoctorReport;
import dev.koi.wire.api.DoctorReport.ClockError;
import dev.koi.wire.api.DoctorReport.Finding;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.NodeFacts;
import dev.koi.wire.api.NodeFacts.FailedDelivery;
import dev.koi.wire.api.NodeFacts.Item;
import dev.koi.wire.api.NodeFacts.Link;
import dev.koi.wire.api.NodeFacts.Measurement;
import dev.koi.wire.api.NodeFacts.Storage;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.seal.Header;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Judges the facts of all nodes. A pure function. */
public final class Diagnosis {

  private static final int MAX_LOSS_PERCENT = 4;
  private static final long MAX_SILENCE_MILLIS = 3_000;
  private static final long MAX_FLUSH_MICROS = 50_000;
  private static final long MIN_FREE_BYTES = 256L << 20;
  private static final long MAX_OFFSET_MICROS = 500_000;

  /** Two clocks that are each this far from the median can be as far apart as a lease allows. */
  private static final long MAX_RATE_PPM = Timing.DRIFT_PERCENT * 10_000L / 2;

  private final List<Finding> findings = new ArrayList<>();
  private final SortedMap<String, NodeFacts> facts = new TreeMap<>();
  private final Set<String> distant = new TreeSet<>();

  /** A finding about the profile stands for those about each slow path. */
  private boolean namesDistance;

  private Diagnosis() {}

  /**
   * The report on a cluster.
   *
   * @param samples the answers of each node that gave one, the oldest first
   * @param silent why each other node gave none
   */
  public static DoctorReport of(
      StatusView status, Map<String, List<Sample>> samples, Map<String, String> silent) {
    Diagnosis diagnosis = new Diagnosis();
    status.nodes().stream()
        .filter(StatusView.Node::distant)
        .forEach(node -> diagnosis.distant.add(node.name()));
    samples.forEach((node, own) -> diagnosis.facts.put(node, own.getLast().facts()));
    silent.forEach((node, why) ->
        diagnosis.add(
            "node",
            node,
            node + " could not be checked: " + why,
            "start or upgrade koinode on " + node + ", or run `koi doctor` there"));
    List<Finding> tooShort = ZoneDistance.findings(status, diagnosis.facts);
    diagnosis.findings.addAll(tooShort);
    diagnosis.namesDistance = !tooShort.isEmpty();
    SortedMap<String, ClockError> clocks = Clocks.compare(samples);
    Set<String> polling = polling(status);
    List<DoctorReport.Node> nodes = new ArrayList<>();
    diagnosis.facts.forEach((node, own) -> {
      ClockError clock = Objects.requireNonNull(clocks.get(node));
      diagnosis.paths(node, own, polling);
      diagnosis.clock(node, clock);
      diagnosis.machine(node, own);
      Measurement measured = own.measurement();
      String program =
          status.nodes().stream()
              .filter(n -> n.name().equals(node))
              .findFirst()
              .map(StatusView.Node::version)
              .orElse(null);
      nodes.add(
          new DoctorReport.Node(
              node,
              program,
              own.supportedLevel(),
              measured == null ? null : measured.disk(),
              clock,
              own.watchdog(),
              own.paths(),
              own.delays()));
    });
    diagnosis.versions(status, silent.isEmpty());
    diagnosis.drift();
    diagnosis.status(status);
    return new DoctorReport(
        DoctorReport.VERSION,
        status.level(),
        diagnosis.findings,
        nodes,
        diagnosis.tiebreak(status),
        diagnosis.timeOuts(status),
        null);
  }

  private DoctorReport.@Nullable TimeOuts timeOuts(StatusView status) {
    SortedMap<String, DelaysView> delays = new TreeMap<>();
    facts.forEach((node, own) -> {
      if (own.delays() != null) {
        delays.put(node, own.delays());
      }
    });
    return DelayAnalysis.of(
        delays,
        status.groups().stream().map(StatusView.Group::name).collect(Collectors.toSet()),
        status.nodes().stream()
            .map(StatusView.Node::name)
            .filter(node -> !delays.containsKey(node))
            .toList());
  }

  private @Nullable String tiebreak(StatusView status) {
    StatusView.Store store = status.store();
    if (status.electors().known() > 2 || (store != null && store.isEtcd())) {
      return null;
    }
    for (Tiebreak kind : Tiebreak.values()) {
      if (!facts.isEmpty() && facts.values().stream().allMatch(own -> has(own, kind))) {
        return TiebreakText.promise(kind);
      }
    }
    return status.electors().known() == 2 ? String.join("\n", TiebreakText.choices()) : null;
  }

  private static boolean has(NodeFacts node, Tiebreak kind) {
    return node.settings().stream()
        .anyMatch(
            item -> item.name().equals("cluster.tiebreak") && item.value().startsWith(kind.word()));
  }

  /** The findings about one machine's disk and scripts. */
  public static List<Finding> of(String node, Measurement measurement) {
    Diagnosis diagnosis = new Diagnosis();
    diagnosis.measured(node, measurement);
    return diagnosis.findings;
  }

  /** A privilege that the guards lack. */
  public static Finding privilege(String node, String text) {
    return new Finding(
        "privileges",
        node,
        text,
        "start koinode as root with koi's systemd unit, or grant what it needs");
  }

  /** For people. */
  public static String millis(long micros) {
    return String.format(Locale.ROOT, "%.1f ms", micros / 1000.0);
  }

  private void add(String check, @Nullable String node, String text, String next) {
    findings.add(new Finding(check, node, text, next));
  }

  /**
   * The nodes that need no path to each other: those that are no electors, with a store at level 2.
   */
  private static Set<String> polling(StatusView status) {
    Integer level = status.level();
    return status.term() == 0 || level == null || level < FeatureLevel.GROUPS
        ? Set.of()
        : status.nodes().stream()
            .filter(node -> !node.elector())
            .map(StatusView.Node::name)
            .collect(Collectors.toSet());
  }

  private void paths(String node, NodeFacts own, Set<String> polling) {
    for (String other : facts.keySet()) {
      boolean needed = !other.equals(node) && !(polling.contains(node) && polling.contains(other));
      if (needed && own.paths().stream().noneMatch(path -> path.to().equals(other))) {
        add(
            "path",
            node,
            node + " has never heard " + other,
            "list both nodes in cluster.transport, and allow UDP to node.port in both directions");
      }
    }
    // A node that is down has its own finding.
    own.paths().stream()
        .filter(path -> facts.containsKey(path.to()))
        .forEach(path -> path(node, own, path));
  }

  private void path(String node, NodeFacts own, Link path) {
    String which = "The path from %s to %s (%s)".formatted(node, path.to(), path.address());
    Integer loss = path.lossPercent();
    Long roundTrip = path.roundTripMicros();
    if (path.heardMillis() > MAX_SILENCE_MILLIS || (loss != null && loss == 100)) {
      add(
          "path",
          node,
          which + " is down",
          "check the link and the firewalls of both nodes, or remove the address from"
              + " cluster.transport");
      return;
    }
    if (loss != null && loss > MAX_LOSS_PERCENT) {
      add(
          "path",
          node,
          which + " lost " + loss + " % of its probes in the last minute",
          "if a node was restarted, check again in a minute; else look for drops with `ip -s"
              + " link`");
    }
    Duration renew =
        own.settings().stream()
            .filter(item -> item.name().equals("time.renew_interval"))
            .findFirst()
            .flatMap(item -> Durations.parse(item.value()))
            .orElse(null);
    boolean carriesLeases = distant.contains(node) == distant.contains(path.to());
    if (carriesLeases
        && !namesDistance
        && roundTrip != null
        && renew != null
        && roundTrip > renew.toNanos() / 2_000) {
      add(
          "path",
          node,
          "%s has a round trip of %s, more than half of time.renew_interval (%s)"
              .formatted(which, millis(roundTrip), Durations.text(renew)),
          "reduce the load of the nodes and the network, or set `time.profile relaxed`");
    }
    if (Boolean.FALSE.equals(path.fullSize())) {
      add(
          "mtu",
          node,
          which + " drops datagrams of " + Header.MAX_SMALL_DATAGRAM + " bytes",
          "give the path an MTU of 1280 or more, or set the interfaces' MTU to the path's (see"
              + " `tracepath`)");
    }
  }

  private void clock(String node, ClockError clock) {
    long offset = clock.offsetMicros();
    if (Math.abs(offset) - clock.offsetMarginMicros() > MAX_OFFSET_MICROS) {
      add(
          "clock",
          node,
          "The clock of %s is %s %s the other nodes: times in events and logs are wrong; leases are safe"
              .formatted(node, millis(Math.abs(offset)), offset > 0 ? "ahead of" : "behind"),
          "synchronise all clocks, for example with `timedatectl set-ntp true`");
    }
    Long rate = clock.ratePpm();
    if (rate != null && Math.abs(rate) - clock.rateMarginPpm() > MAX_RATE_PPM) {
      add(
          "clock",
          node,
          String.format(
              Locale.ROOT,
              "The clock of %s runs %.1f %% %s than the others; leases allow %d %% between nodes",
              node,
              Math.abs(rate) / 10_000.0,
              rate > 0 ? "faster" : "slower",
              Timing.DRIFT_PERCENT),
          "run `koi drain " + node + "`, then check its kernel's clock source and its hypervisor");
    }
  }

  private void machine(String node, NodeFacts own) {
    String watchdog = own.watchdogFailure();
    if (watchdog != null) {
      add("watchdog", node, watchdog, "run `koi config check` on " + node);
    }
    Measurement measurement = own.measurement();
    if (measurement == null) {
      add(
          "disk",
          node,
          node + " did not finish measuring its state folder and reading its scripts",
          "look for a hung disk or mount in `dmesg` on " + node);
    } else {
      measured(node, measurement);
    }
  }

  private void measured(String node, Measurement measurement) {
    Storage disk = measurement.disk();
    if (disk.failure() != null) {
      add(
          "disk",
          node,
          "Cannot write to " + disk.folder() + ": " + disk.failure(),
          "check that node.state_dir exists, has space and is writable");
    } else if (disk.freeBytes() < MIN_FREE_BYTES) {
      add(
          "disk",
          node,
          disk.folder() + " has only " + (disk.freeBytes() >> 20) + " MiB free",
          "free some space, or move node.state_dir");
    }
    if (disk.flushMicros() > MAX_FLUSH_MICROS) {
      add(
          "disk",
          node,
          "A flush in %s takes %s, and a failover waits for several"
              .formatted(disk.folder(), millis(disk.flushMicros())),
          "move node.state_dir to a faster disk, or one that the services do not use");
    }
    measurement
        .unreadable()
        .forEach(why ->
            add("scripts", node, "Cannot read " + why, "make it readable for the daemon's user"));
    measurement.deliveries().forEach(delivery -> delivery(node, delivery));
  }

  private void delivery(String node, FailedDelivery delivery) {
    String lost = delivery.dropped() + (delivery.dropped() == 1 ? " event" : " events");
    if (!delivery.failing()) {
      add(
          "notify",
          node,
          "Dropped %s for %s: %s".formatted(lost, delivery.receiver(), delivery.cause()),
          "it works again, and `koi events` shows what happened; this finding ends within an hour");
      return;
    }
    boolean wrongFormat =
        delivery.key().equals("notify.webhooks") && delivery.cause().startsWith("HTTP status 4");
    add(
        "notify",
        node,
        "Cannot notify %s: %s%s"
            .formatted(
                delivery.receiver(),
                delivery.cause(),
                delivery.dropped() == 0 ? "" : "; dropped " + lost),
        "check the receiver and %s; the log on %s has each failure%s"
            .formatted(
                delivery.key(),
                node,
                wrongFormat
                    ? ". Alertmanager needs notify.alertmanager, and Slack notify.slack"
                    : ""));
  }

  private void versions(StatusView status, boolean allAnswered) {
    SortedMap<String, List<Item>> programs = new TreeMap<>();
    for (StatusView.Node node : status.nodes()) {
      String version = node.version();
      if (version != null) {
        programs.put(node.name(), List.of(new Item("", "version", version)));
      }
    }
    Drift.of(programs)
        .forEach(d ->
            add(
                "version",
                null,
                "The nodes run different versions of koi: " + d.values(),
                "upgrade the older nodes one by one; see `koi upgrade status`"));
    int supported = facts.values().stream().mapToInt(NodeFacts::supportedLevel).min().orElse(0);
    Integer level = status.level();
    if (allAnswered && level != null && level < supported) {
      add(
          "version",
          null,
          "The cluster is at feature level " + level + ", and all nodes support level " + supported,
          "run `koi upgrade finalize` once you no longer need to downgrade");
    }
  }

  private void drift() {
    SortedMap<String, List<Item>> settings = new TreeMap<>();
    SortedMap<String, List<Item>> scripts = new TreeMap<>();
    facts.forEach((node, own) -> {
      settings.put(node, own.settings());
      Measurement measurement = own.measurement();
      scripts.put(node, measurement == null ? List.of() : measurement.scripts());
    });
    boolean mixed = facts.values().stream().map(NodeFacts::supportedLevel).distinct().count() > 1;
    String advice =
        (mixed
                ? "finish the upgrade first, because defaults differ between releases; if it"
                    + " remains, "
                : "")
            + "make it the same in each koi.conf, then run `koi reconfigure NODE`";
    Drift.of(settings).forEach(d -> add("settings", null, differs(d), advice));
    Drift.of(scripts)
        .forEach(d ->
            add(
                "scripts",
                null,
                differs(d),
                "copy the right file, with its mode, to the other nodes"));
  }

  private static String differs(Drift.Difference d) {
    return d.name()
        + (d.group().isEmpty() ? "" : " of group " + d.group())
        + " differs: "
        + d.values();
  }

  private void status(StatusView status) {
    for (StatusView.Problem problem : status.problems()) {
      boolean known =
          findings.stream()
              .anyMatch(
                  f -> f.text().equals(problem.text()) && Objects.equals(f.node(), problem.node()));
      // These do not change the exit code, which has always been 0 in the cluster's maintenance.
      boolean maintenance =
          problem.is(ProblemKind.MAINTENANCE_OVERDUE)
              || problem.is(ProblemKind.CLUSTER_MAINTENANCE_TIMED);
      if (!known && !maintenance) {
        add(
            "status",
            problem.node(),
            problem.text(),
            Objects.requireNonNullElse(problem.next(), "see `koi status`"));
      }
    }
    if (status.problems().isEmpty() && status.verdict().code() != ExitCode.DONE) {
      add(
          "status",
          null,
          "The cluster's verdict is " + status.verdict().word(),
          "see `koi status`");
    }
    status
        .nodes()
        .forEach(n -> n.limitations().forEach(text -> findings.add(privilege(n.name(), text))));
  }
}
