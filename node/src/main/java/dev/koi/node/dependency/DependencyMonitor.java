package dev.koi.node.dependency;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.Dependencies;
import dev.koi.core.service.ServicePlace;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Component;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.PeerCalls;
import dev.koi.node.base.PeerRequest;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Certificates;
import dev.koi.node.port.Ports;
import dev.koi.node.runner.ClusterMembers;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.UsableAnswer;
import dev.koi.wire.api.UsableQuestion;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps asking the leader about the services that those of this node start after, and tells the
 * runner. A node without the key {@code after} sends nothing.
 */
public final class DependencyMonitor implements Component {

  private static final Duration STEP = Duration.ofMillis(100);
  private static final Duration WHILE_USABLE = Duration.ofSeconds(1);
  private static final Duration WHILE_WAITING = Duration.ofMillis(200);
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Services that need the same share one. */
  private static final class Inquiry {
    private final DependencyWatch watch;
    private boolean open;
    private @Nullable Moment answered;

    Inquiry(DependencyWatch watch) {
      this.watch = watch;
    }
  }

  private final ClusterView cluster;
  private final ClusterMembers members;
  private final ServiceUpdates runner;
  private final @Nullable Certificates certificates;
  private final PeerCalls calls;
  private final Jobs jobs;
  private final Diary diary;
  private final Map<Dependencies, Inquiry> inquiries = new LinkedHashMap<>();
  private @Nullable Moment due;
  private @Nullable String published;
  private @Nullable String file;
  private @Nullable String failure;

  public DependencyMonitor(
      ClusterView cluster,
      ClusterMembers members,
      Ports ports,
      ServiceUpdates runner,
      PeerCalls calls,
      Jobs jobs,
      Diary diary) {
    this.cluster = cluster;
    this.certificates = ports.files().certificates();
    this.members = members;
    this.runner = runner;
    this.calls = calls;
    this.jobs = jobs;
    this.diary = diary;
  }

  @Override
  public void step(Moment now) {
    if (due != null && now.isBefore(due)) {
      return;
    }
    due = now.plus(inquiries.isEmpty() ? WHILE_USABLE : STEP);
    Set<Dependencies> wanted = new HashSet<>();
    for (GroupName group : runner.groups(each -> !each.options().dependencies().isEmpty())) {
      for (ServiceSpec service : runner.services(group)) {
        Dependencies needs = service.options().dependencies();
        if (!needs.isEmpty()) {
          wanted.add(needs);
          step(group, service.name(), needs, now);
        }
      }
    }
    inquiries.keySet().retainAll(wanted);
  }

  private void step(GroupName group, ServiceName service, Dependencies needs, Moment now) {
    Inquiry inquiry =
        inquiries.computeIfAbsent(needs, _ -> new Inquiry(new DependencyWatch(needs, now)));
    DependencyWatch watch = inquiry.watch;
    runner.tell(group, service, watch.state(), watch.variables(), now);
    boolean urgent = watch.state().obstacle() != null || runner.isInDoubt(group, service);
    Duration pause = urgent ? WHILE_WAITING : WHILE_USABLE;
    if (!inquiry.open
        && (inquiry.answered == null || !now.isBefore(inquiry.answered.plus(pause)))) {
      inquiry.open = true;
      var request =
          PeerRequest.of(
              Command.USABLE, UsableQuestion.class, watch.question(), UsableAnswer.class);
      var _ =
          calls.ask(
              cluster::leader,
              request,
              WHILE_WAITING,
              now.plus(PATIENCE),
              now,
              (answer, at) -> publish(inquiry, answer.value(), at));
    }
  }

  /** The file of the authority must exist before a connection string names it. */
  private void publish(Inquiry inquiry, @Nullable UsableAnswer answer, Moment now) {
    String authority = answer == null ? null : answer.authority();
    Certificates port = certificates;
    if (authority == null || authority.equals(published) || port == null) {
      take(inquiry, answer, now);
      return;
    }
    var _ =
        jobs.<Certificates.Result>run(
            job -> port.publish(job, authority),
            (result, at) -> {
              if (result instanceof Certificates.Published(String written)) {
                published = authority;
                file = written;
                failure = null;
              } else if (result instanceof Certificates.Failed(String why)
                  && !why.equals(failure)) {
                failure = why;
                diary.warn("Cannot write the authority's file for applications: " + why);
              }
              take(inquiry, answer, at);
            });
  }

  /** The leader may give its own name, since only the other nodes know its address. */
  private UsableAnswer withAddresses(Inquiry inquiry, UsableAnswer answer, Moment now) {
    String server = inquiry.watch.question().server();
    if (server == null) {
      return answer;
    }
    Map<String, String> known = new HashMap<>();
    var addresses = members.addresses(ServicePlace.parse(server).group(), now);
    addresses.forEach(
        (node, all) -> all.stream().limit(1).forEach(each -> known.put(node.text(), each)));
    List<String> nodes =
        DependencyWatch.ownFirst(
            answer.nodes().stream().map(each -> known.getOrDefault(each, each)).toList(),
            List.copyOf(addresses.keySet()).indexOf(cluster.self().settings().name()));
    return new UsableAnswer(
        answer.unusable(), answer.cause(), answer.epochs(), nodes, answer.authority());
  }

  private void take(Inquiry inquiry, @Nullable UsableAnswer answer, Moment now) {
    inquiry.open = false;
    inquiry.answered = now;
    boolean verified = !inquiry.watch.lacksAuthority();
    inquiry.watch.answered(answer == null ? null : withAddresses(inquiry, answer, now), file, now);
    if (verified && inquiry.watch.lacksAuthority()) {
      diary.warn(
          "A service that starts now does not verify %s, since not all its servers have a certificate of koi"
              .formatted(inquiry.watch.question().server()));
    }
    due = null;
  }
}
