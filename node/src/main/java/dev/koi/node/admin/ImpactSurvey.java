package dev.koi.node.admin;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.time.Moment;
import dev.koi.node.base.PeerAnswer;
import dev.koi.node.base.PeerCalls;
import dev.koi.node.base.PeerRequest;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ImpactAnswer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

  private record Known(List<Impact> impacts, Moment at) {}

  private final ClusterView cluster;
  private final PeerCalls calls;
  private final Map<ImpactQuestion, PeerCalls.Call<?>> open = new LinkedHashMap<>();
  private final Map<ImpactQuestion, Known> known = new HashMap<>();
  private long answers;

  public ImpactSurvey(ClusterView cluster, PeerCalls calls) {
    this.cluster = cluster;
    this.calls = calls;
  }

  /**
   * Returns the answers, or null while one is awaited; call it again then.
   *
   * @param since an earlier answer does not count
   * @param until from then on nothing is asked, and a missing answer is stated as such
   */
  public @Nullable List<Impact> ask(ImpactScope scope, Moment since, Moment until, Moment now) {

    known.values().removeIf(each -> now.since(each.at()).compareTo(KEPT.multipliedBy(2)) > 0);
    if (now.isBefore(until)) {
      List<ImpactQuestion> missing =
          scope.questions().stream().filter(each -> answer(each, since) == null).toList();
      missing.forEach(each -> send(each, now));
      if (missing.stream().anyMatch(each -> answer(each, since) == null)) {
        return null;
      }
    }
    return scope.select(each ->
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
    if (!open.containsKey(question) && !hasRoomFor(question)) {
      return;
    }
    Peer peer = cluster.heard().named(question.node().text()).orElse(null);
    if (peer == null || !peer.isFresh(now, cluster.self().patience())) {
      end(question, unanswered(question, "the node is not heard"), now);
    } else if (!peer.card().supports(FeatureLevel.IMPACT)) {
      end(question, unknown(question), now);
    } else if (!open.containsKey(question)) {
      var request =
          PeerRequest.of(Command.IMPACT, ImpactQuestion.class, question, ImpactAnswer.class);
      Moment deadline = now.plus(ImpactQuestion.LONGEST_WAIT);
      open.put(
          question,
          calls.ask(
              peer::id,
              request,
              RESEND,
              deadline,
              now,
              (answer, at) -> take(question, answer, at)));
    }
  }

  private boolean hasRoomFor(ImpactQuestion question) {
    int alike = 0;
    for (ImpactQuestion other : open.keySet()) {
      alike += other.isAboutFailover() == question.isAboutFailover() ? 1 : 0;
    }
    return alike < MAX_IN_FLIGHT;
  }

  private void take(ImpactQuestion question, PeerAnswer<ImpactAnswer> answer, Moment now) {
    open.remove(question);
    if (answer.outcome() != PeerAnswer.Outcome.TIMED_OUT) { // a later plan asks again
      answers++;
      ImpactAnswer value = answer.value();
      end(question, value == null ? unanswered(question, answer.why()) : value.impacts(), now);
    }
  }

  /** Grows with each answer of a node. */
  long answers() {
    return answers;
  }

  private void end(ImpactQuestion question, List<Impact> impacts, Moment now) {
    Optional.ofNullable(open.remove(question)).ifPresent(PeerCalls.Call::cancel);
    known.put(question, new Known(impacts, now));
  }

  private static List<Impact> unanswered(ImpactQuestion question, String cause) {
    return List.of(Impact.of(question, null, Impact.Kind.UNANSWERED, cause));
  }

  private static List<Impact> unknown(ImpactQuestion question) {
    return List.of(Impact.of(question, null, Impact.Kind.UNKNOWN, ""));
  }
}
