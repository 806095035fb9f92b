package dev.koi.node.rollout;

import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.impact.ImpactScope;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.ImpactSurvey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the services say about one proposed change. They are asked again if its plan changes. */
final class DraftImpacts {

  private final ImpactSurvey survey;
  private ImpactScope scope = new ImpactScope();
  private Moment since = Moment.ofMillis(0);
  private @Nullable List<Impact> answers = List.of();

  DraftImpacts(ImpactSurvey survey) {
    this.survey = survey;
  }

  /** Null while an answer is awaited. */
  @Nullable List<Impact> of(ImpactScope planned, Moment now) {
    if (!planned.questions().equals(scope.questions())) {
      scope = planned;
      since = now;
      answers = null;
    }
    return isWaiting(now) ? null : answers;
  }

  boolean isWaiting(Moment now) {
    if (answers == null) {
      answers = survey.ask(scope, since, since.plus(ImpactQuestion.LONGEST_WAIT), now);
    }
    return answers == null;
  }
}
