package dev.koi.node.admin;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.guard.Leftover;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.port.ImpactCall;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Prober;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.services.NestedMounts;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.ImpactAnswer;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Has this node's services answer the leader's questions. It changes nothing. */
public final class ImpactHandler implements RequestHandler {

  /** Each runs scripts, which may hang until their time-out. */
  private static final int MAX_AT_ONCE = 2 * ImpactSurvey.MAX_IN_FLIGHT;

  private final ClusterView cluster;
  private final @Nullable Prober prober;
  private final ServiceUpdates services;
  private final JobReplies running;

  public ImpactHandler(ClusterView cluster, Ports ports, ServiceUpdates services, Jobs jobs) {
    this.cluster = cluster;
    this.prober = ports.files().prober();
    this.running = new JobReplies(jobs, MAX_AT_ONCE, "too many questions at once");
    this.services = services;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.IMPACT);
  }

  @Override
  public boolean onlyReads(Command command) {
    return true;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply)
      throws MalformedResponse {
    ImpactQuestion question = DefinitionJson.read(ImpactQuestion.class, request.argument());
    GroupName group = question.group();
    List<ProbeCall.Service> all =
        services.services(group).stream()
            .map(each -> new ProbeCall.Service(each.name(), each.folder(), each.options()))
            .toList();
    // While the holder is being promoted, its services would answer as those of a standby.
    boolean early = question.isAboutFailover() && !all.isEmpty() && !services.isMaster(group);
    if (prober == null
        || early
        || cluster.agreed().maintenance(group)
        || cluster.agreed().maintenance(group, cluster.self().id())) {
      reply.with(answer(List.of(Impact.of(question, null, Impact.Kind.UNKNOWN, ""))));
    } else {
      List<Leftover> declared = NestedMounts.declared(cluster.self().configuration(), group);
      var call = new ImpactCall(question, all, services.isMaster(group), declared);
      running.answer(reply, job -> prober.assess(job, call), ImpactHandler::answer);
    }
  }

  @Override
  public void close() {
    running.close(Outcomes.stopping());
  }

  private static Response answer(List<Impact> impacts) {
    return Response.done(DefinitionJson.pack(ImpactAnswer.class, new ImpactAnswer(impacts)));
  }
}
