package dev.koi.node.dependency;

import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Peer;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.DependencyObstacle.Cause;
import dev.koi.core.service.ServicePlace;
import dev.koi.core.status.Usability;
import dev.koi.core.time.Moment;
import dev.koi.core.tls.TlsState;
import dev.koi.node.admin.RequestHandler;
import dev.koi.node.runner.ClusterMembers;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.UsableAnswer;
import dev.koi.wire.api.UsableQuestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers on the leader whether applications may use a service, and how they reach it. */
public final class UsableHandler implements RequestHandler {

  private final ClusterView cluster;
  private final ClusterMembers members;
  private final Supplier<@Nullable TlsState> authority;
  private final BiFunction<Peer, Moment, List<String>> reportedAddresses;

  /** With {@code reportedAddresses}, at which the other nodes reach one. */
  public UsableHandler(
      ClusterView cluster,
      ClusterMembers members,
      Supplier<@Nullable TlsState> authority,
      BiFunction<Peer, Moment, List<String>> reportedAddresses) {
    this.cluster = cluster;
    this.members = members;
    this.authority = authority;
    this.reportedAddresses = reportedAddresses;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.USABLE);
  }

  @Override
  public boolean onlyReads(Command command) {
    return true;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply)
      throws MalformedResponse {
    UsableQuestion question = DefinitionJson.read(UsableQuestion.class, request.argument());
    Situation at = cluster.situation(now);
    if (at == null) {
      reply.again();
      return;
    }
    String unusable = null;
    Cause cause = null;
    List<Long> epochs = new ArrayList<>();
    for (String text : question.services()) {
      Dependency wanted = Dependency.parse(text);
      epochs.add(at.agreed().group(wanted.place().group()).epoch().number());
      if (cause == null) {
        cause = Usability.obstacle(at, wanted);
        unusable = cause == null ? null : wanted.place().toString();
      }
    }
    String server = question.server();
    TlsState tls = server == null ? null : authority.get();
    UsableAnswer answer =
        new UsableAnswer(
            unusable,
            cause == null ? null : cause.name(),
            epochs,
            server == null ? List.of() : addresses(ServicePlace.parse(server).group(), now),
            tls != null && tls.verified().contains(server) ? tls.trusted() : null);
    reply.with(Response.done(DefinitionJson.pack(UsableAnswer.class, answer)));
  }

  /** One for each node of the group. Its name stands for an address that is not known. */
  private List<String> addresses(GroupName group, Moment now) {
    return members.addresses(group, now).entrySet().stream()
        .map(node ->
            Stream.concat(
                    node.getValue().stream(),
                    cluster.heard().named(node.getKey().text()).stream()
                        .flatMap(peer -> reportedAddresses.apply(peer, now).stream()))
                .filter(address -> !address.contains("%"))
                .findFirst()
                .orElse(node.getKey().text()))
        .toList();
  }
}
