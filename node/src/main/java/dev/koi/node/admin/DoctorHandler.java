package dev.koi.node.admin;

import dev.koi.config.Configuration;
import dev.koi.config.doctor.SharedSettings;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.events.DelayRecorder;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Links;
import dev.koi.node.links.Path;
import dev.koi.node.links.SizeProbes;
import dev.koi.node.port.Clock;
import dev.koi.node.port.Examiner;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.LocalFaults;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.NodeFacts;
import dev.koi.wire.api.NodeFacts.Measurement;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code koi doctor} at once with this node's facts, so that the asker can compare clocks.
 * What takes time is started by one request and reported to a later one: one at a time, at most one
 * a second.
 */
public final class DoctorHandler implements RequestHandler {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** {@code machine} is null until the measurement has ended. */
  private record Round(Moment began, SizeProbes probes, Examiner.@Nullable Measured machine) {}

  private final ClusterView cluster;
  private final LocalFaults faults;
  private final Links links;
  private final Post post;
  private final Clock clock;
  private final Examiner examiner;
  private final Jobs jobs;
  private final DelayRecorder delays;
  private final ServiceUpdates services;
  private @Nullable Round running;
  private @Nullable Round complete;

  public DoctorHandler(
      ClusterView cluster,
      LocalFaults faults,
      Links links,
      Post post,
      Clock clock,
      Examiner examiner,
      Jobs jobs,
      DelayRecorder delays,
      ServiceUpdates services) {
    this.services = services;
    this.cluster = cluster;
    this.faults = faults;
    this.links = links;
    this.post = post;
    this.clock = clock;
    this.examiner = examiner;
    this.jobs = jobs;
    this.delays = delays;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.DOCTOR);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    Self self = cluster.self();
    if (running != null
        && running.machine() != null
        && (running.probes().allArrived() || isOld(running, now))) {
      complete = running;
      running = null;
    }
    if (running == null && (complete == null || isOld(complete, now))) {
      SizeProbes probes = new SizeProbes();
      post.send(links.probeFullSize(probes, now));
      jobs.<Examiner.Measured>run(
          job ->
              examiner.measure(job, self.configuration(), self.settings().name(), services.lacks()),
          (machine, at) -> running = new Round(now, probes, machine));
      running = new Round(now, probes, null);
    }
    Round round = complete;
    Examiner.Measured measured = round == null ? null : round.machine();
    Measurement machine = measured == null ? null : measured.value();
    if (measured != null && machine == null) {
      reply.with(Response.refused(Refusal.FAILED, "the measurement failed: " + measured.failure()));
      return;
    }
    Configuration.Device device = self.configuration().node().guards().device();
    reply.with(
        Response.doctor(
            new NodeFacts(
                NodeFacts.VERSION,
                self.settings().name().text(),
                self.settings().supportedLevel(),
                ChronoUnit.MICROS.between(Instant.EPOCH, clock.wall()),
                clock.now().raw() / 1000,
                device == null ? null : device.path(),
                faults.watchdogFailure(now),
                SharedSettings.of(self.configuration()),
                cluster.paths(now).stream()
                    .filter(path ->
                        path.origin() != Path.Origin.MULTICAST && !path.peer().equals(self.id()))
                    .filter(this::isInUse)
                    .map(path -> link(path, now))
                    .toList(),
                round == null || machine == null
                    ? null
                    : machine.aged(now.since(round.began()).toMillis()),
                delays.view())));
  }

  private static boolean isOld(Round round, Moment now) {
    return now.since(round.began()).compareTo(INTERVAL) >= 0;
  }

  /**
   * A runner keeps the paths to other runners from its start, though these now talk to electors
   * only.
   */
  private boolean isInUse(Path path) {
    return cluster.self().isElector() || cluster.heard().peer(path.peer()) != null;
  }

  private NodeFacts.Link link(Path path, Moment now) {
    Duration roundTrip = path.roundTrip();
    return new NodeFacts.Link(
        cluster.nameOf(path.peer()).text(),
        AddressText.of(path.address()),
        roundTrip == null ? null : roundTrip.toNanos() / 1000,
        path.lossPercent(),
        now.since(path.heard()).toMillis(),
        complete == null ? null : complete.probes().arrived(path.address()));
  }
}
