package dev.koi.node.admin;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.message.Message;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.port.Entropy;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.ImpactAnswer;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * On the leader: collects what the nodes' services would lose. Plans that have the same question at
 * the same time share one run of the scripts. No failover waits for it.
 */
public final class ImpactSurvey {

  /** Of failovers, and as many of planned work, so that a dashboard cannot hold up a move. */
  static final int MAX_IN_FLIGHT = 8;

  /** How long an answer serves those who poll, such as the dashboard. */
  static final Duration KEPT = Duration.ofSeconds(30);

  private static final Duration RESEND = Duration.ofMillis(300);

  private record Open(Message.Ask ask, Moment began, Moment sent) {}

  private record Known(List<Impact> impacts, Moment at) {}

  private final ClusterView cluster;
  private final Post post;
  private final Entropy entropy;
  private final Map<ImpactQuestion, Open> open = new LinkedHashMap<>();
  private final Map<ImpactQuestion, Known> known = new HashMap<>();

  public ImpactSurvey(ClusterView cluster, Post post, Entropy entropy) {
    this.cluster = cluster;
    this.post = post;
    this.entropy = entropy;
  }

  /**
   * Returns the answers, or null while one is awaited; call it again then.
   *
   * @param since an earlier answer does not count
   * @param until from then on nothing is asked, and a missing answer is stated as such
   */
  public @Nullable List<Impact> ask(ImpactScope scope, Moment since, Moment until, Moment now) {
    open.values().removeIf(o -> now.since(o.began()).compareTo(ImpactQuestion.LONGEST_WAIT) > 0);
    known.values().removeIf(each -> now.since(each.at()).compareTo(KEPT.multipliedBy(2)) > 0);
    if (now.isBefore(until)) {
      List<ImpactQuestion> missing =
          scope.questions().stream().filter(each -> answer(each, since) == null).toList();
      missing.forEach(each -> send(each, now));
      if (missing.stream().anyMatch(each -> answer(each, since) == null)) {
        return null;
      }
    }
    return scope.select(
        each ->
            Objects.requireNonNullElse(answer(each, since), unanswered(each, "no answer in time")));
  }

  /** The answers that have arrived since then. It asks no node. */
  List<Impact> known(ImpactScope scope, Moment since) {
    return scope.select(each -> Objects.requireNonNullElse(answer(each, since), unknown(each)));
  }

  private @Nullable List<Impact> answer(ImpactQuestion question, Moment since) {
    Known last = known.get(question);
    return last == null || last.at().isBefore(since) ? null : last.impacts();
  }

  private void send(ImpactQuestion question, Moment now) {
    Open last = open.get(question);
    if (last == null ? !hasRoomFor(question) : now.isBefore(last.sent().plus(RESEND))) {
      return;
    }
    Peer peer = cluster.heard().named(question.node().text()).orElse(null);
    if (peer == null || !peer.isFresh(now, cluster.self().patience())) {
      end(question, unanswered(question, "the node is not heard"), now);
    } else if (!peer.card().supports(FeatureLevel.IMPACT)) {
      end(question, unknown(question), now);
    } else {
      Message.Ask ask = last == null ? request(question) : last.ask();
      open.put(question, new Open(ask, last == null ? now : last.began(), now));
      post.to(peer.id(), ask, now);
    }
  }

  private boolean hasRoomFor(ImpactQuestion question) {
    int alike = 0;
    for (ImpactQuestion other : open.keySet()) {
      alike += other.isAboutFailover() == question.isAboutFailover() ? 1 : 0;
    }
    return alike < MAX_IN_FLIGHT;
  }

  private Message.Ask request(ImpactQuestion question) {
    String argument = DefinitionJson.write(ImpactQuestion.class, question);
    return new Message.Ask(
        entropy.draw(), ApiJson.write(Request.of(Command.IMPACT).with(argument, Duration.ZERO)));
  }

  /** Returns whether it answers one of these questions. */
  boolean answered(Message.Answer answer, Moment now) {
    for (Map.Entry<ImpactQuestion, Open> each : open.entrySet()) {
      if (each.getValue().ask().id() == answer.id()) {
        end(each.getKey(), read(each.getKey(), answer.response()), now);
        return true;
      }
    }
    return false;
  }

  private void end(ImpactQuestion question, List<Impact> impacts, Moment now) {
    open.remove(question);
    known.put(question, new Known(impacts, now));
  }

  private static List<Impact> read(ImpactQuestion question, String line) {
    try {
      Response response = ApiJson.response(line);
      return response.refusal() == null
          ? DefinitionJson.read(ImpactAnswer.class, response.message()).impacts()
          : unanswered(question, String.valueOf(response.message()));
    } catch (MalformedResponse e) {
      return unanswered(question, "its answer cannot be read: " + e.getMessage());
    }
  }

  private static List<Impact> unanswered(ImpactQuestion question, String cause) {
    return List.of(Impact.of(question, null, Impact.Kind.UNANSWERED, cause));
  }

  private static List<Impact> unknown(ImpactQuestion question) {
    return List.of(Impact.of(question, null, Impact.Kind.UNKNOWN, ""));
  }
}
