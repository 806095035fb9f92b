package dev.koi.node.status;

import dev.koi.core.elector.ServiceComparison;
import dev.koi.core.elector.ServiceComparison.Difference;
import dev.koi.core.elector.ServiceComparison.Kind;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.time.Moment;
import dev.koi.services.ServiceDigester;
import dev.koi.wire.api.StatusView.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;

/** Names the services that a node lacks, has differently from the others, or has edited. */
final class DifferenceProblems {

  /** The differences that share a line. */
  private record Subject(ServiceName service, Kind kind, NodeName reference) {}

  private final GroupName group;
  private final Peer peer;
  private final GroupReport report;
  private final boolean isRollingOut;
  private final List<Problem> problems;

  private DifferenceProblems(
      GroupName group, Peer peer, boolean isRollingOut, List<Problem> problems) {
    this.isRollingOut = isRollingOut;
    this.group = group;
    this.peer = peer;
    this.report = Objects.requireNonNull(peer.group(group));
    this.problems = problems;
  }

  static List<Problem> of(ClusterView cluster, SortedSet<GroupName> groups, Moment now) {
    List<Problem> problems = new ArrayList<>();
    boolean isRollingOut = isRollingOut(cluster);
    for (GroupName group : groups) {
      ServiceComparison comparison =
          new ServiceComparison(
              group, cluster.agreed(), cluster.heard(), cluster.self().patience(), now);
      for (Peer peer : comparison.runners()) {
        Message.Report latest = peer.report();
        if (latest != null && DefinitionFindings.isBehind(latest.health().findings())) {
          continue;
        }
        DifferenceProblems node = new DifferenceProblems(group, peer, isRollingOut, problems);
        ServiceName lacking = comparison.lacking(peer.id());
        if (lacking != null) {
          node.lacks(lacking);
        }
        node.differs(comparison.differences(peer.id()));
        node.report.digests().services().forEach(node::edited);
      }
    }
    return problems;
  }

  private static boolean isRollingOut(ClusterView cluster) {
    NodeId id = cluster.leader();
    Peer leader = id == null ? null : cluster.heard().peer(id);
    return leader != null
        && leader.health().findings().stream()
            .anyMatch(each -> each.is(ProblemKind.ROLLOUT_RUNNING));
  }

  /** A folder that was not copied: as master the node would serve less, and nothing would fail. */
  private void lacks(ServiceName service) {
    String what = service + ", which others have in " + group;
    String folder = group.equals(GroupName.DEFAULT) ? "service.folder" : "the group's folder";
    add(
        ProblemKind.SERVICE_MISSING,
        service,
        report.held() == null
            ? "it lacks " + what + ": they are chosen first as master"
            : "it is master without " + what,
        "put the same services into " + folder + " on every runner" + ifIntended(service.text()));
  }

  private void differs(List<Difference> differences) {
    Map<Subject, List<String>> items = new LinkedHashMap<>();
    for (Difference one : differences) {
      Subject subject = new Subject(one.service(), one.kind(), one.reference());
      items.computeIfAbsent(subject, _ -> new ArrayList<>()).add(one.item());
    }
    items.forEach((subject, names) -> {
      switch (subject.kind()) {
        case SETTING -> settings(subject, names);
        case FILE -> files(subject, names);
        case TEMPLATE -> template(subject);
      }
    });
  }

  private void settings(Subject subject, List<String> keys) {
    String service = subject.service().text();
    if (keys.remove(ServiceDigest.PRIORITY)) {
      add(
          ProblemKind.SERVICE_DIFFERS,
          subject.service(),
          differ(subject, service, 1) + ": the priority before its name",
          "give it the same name on every runner");
    }
    if (keys.contains(ServiceDigest.SUMMARY)) {
      add(
          ProblemKind.SERVICE_DIFFERS,
          subject.service(),
          differ(subject, service + "/service.conf", 1),
          makeEqual(service));
    } else if (!keys.isEmpty()) {
      add(
          ProblemKind.SERVICE_DIFFERS,
          subject.service(),
          differ(subject, service + "/service.conf", 1) + ": " + String.join(", ", keys),
          makeEqual(service + "/" + keys.getFirst()));
    }
  }

  private void files(Subject subject, List<String> names) {
    String service = subject.service().text();
    List<String> paths =
        names.stream()
            .map(n -> n.isEmpty() || n.equals(ServiceDigest.SUMMARY) ? service : service + "/" + n)
            .toList();
    add(
        ProblemKind.SERVICE_DIFFERS,
        subject.service(),
        differ(subject, String.join(", ", paths), paths.size()),
        makeEqual(paths.getFirst()));
  }

  private void template(Subject subject) {
    boolean explained =
        report.digests().services().stream()
            .anyMatch(
                digest -> digest.name().equals(subject.service()) && !digest.edited().isEmpty());
    if (!explained) {
      add(
          ProblemKind.TEMPLATE_OUTDATED,
          subject.service(),
          "%sThe scripts of %s come from another release of koi than those on %s"
              .formatted(GroupNames.prefix(group), subject.service(), subject.reference()),
          "upgrade every node; if this lasts, run `%s` on both"
              .formatted(refreshCommand(subject.service())));
    }
  }

  private void edited(ServiceDigest digest) {
    List<String> paths = digest.edited().stream().map(name -> digest.name() + "/" + name).toList();
    if (!paths.isEmpty()) {
      add(
          ProblemKind.TEMPLATE_EDITED,
          digest.name(),
          "%s%s %s edited, so upgrades do not refresh the scripts of %s"
              .formatted(
                  GroupNames.prefix(group),
                  String.join(", ", paths),
                  paths.size() == 1 ? "is" : "are",
                  digest.name()),
          "to get this release's scripts, run `%s` there; it keeps a copy of each edited file"
              .formatted(refreshCommand(digest.name())));
    }
  }

  private String differ(Subject subject, String what, int count) {
    return "%s%s on %s %s from %s"
        .formatted(
            GroupNames.prefix(group),
            what,
            peer.card().name(),
            count == 1 ? "differs" : "differ",
            subject.reference());
  }

  private String refreshCommand(ServiceName service) {
    return "koi service refresh " + service + GroupNames.option(group);
  }

  private static String makeEqual(String line) {
    return "make it the same on every runner" + ifIntended(line);
  }

  private static String ifIntended(String line) {
    return "; if it is meant to differ, add the line \"%s\" to %s in the services folder of a node with it"
        .formatted(line, ServiceDigester.NODE_SPECIFIC_FILE);
  }

  /** A roll-out changes one node after the other, and a repair by hand would disturb it. */
  private void add(ProblemKind kind, ServiceName service, String text, String repair) {
    boolean mayEnd =
        isRollingOut
            && (kind == ProblemKind.SERVICE_DIFFERS || kind == ProblemKind.SERVICE_MISSING);
    String next =
        (mayEnd ? "wait for the change that is under way; if this remains, " : "") + repair;
    problems.add(
        Problem.of(
            peer.card().name().text(), kind.of(text, next).inGroup(group).ofService(service)));
  }
}
