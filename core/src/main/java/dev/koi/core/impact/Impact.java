package dev.koi.core.impact;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import org.jspecify.annotations.Nullable;

/**
 * One answer to an {@link ImpactQuestion}. A service that would lose nothing gives none.
 *
 * @param service null if the answer is about the whole group
 * @param text what is affected; for {@code UNANSWERED} the cause, and for {@code UNKNOWN} empty
 */
public record Impact(
    NodeName node, GroupName group, @Nullable ServiceName service, Kind kind, String text) {

  /** What the service says. */
  public enum Kind {
    LOSES,
    ENDANGERS,
    INTERRUPTS,
    /** It declares the script, which has given no answer. */
    UNANSWERED,
    /** It does not say. */
    UNKNOWN,
  }

  public static Impact of(
      ImpactQuestion question, @Nullable ServiceName service, Kind kind, String text) {
    return new Impact(question.node(), question.group(), service, kind, text);
  }

  /** Whether a person is asked before the work goes on. */
  public boolean isCaution() {
    return kind != Kind.UNKNOWN;
  }

  /** Such as {@code shop} or {@code group web}. */
  public String subject() {
    return service == null ? "group " + group : service.text();
  }

  /** A sentence without its period. */
  public String words() {
    String who = subject() + " on " + node;
    return switch (kind) {
      case LOSES -> who + " would lose " + text;
      case ENDANGERS -> who + " would endanger " + text;
      case INTERRUPTS -> who + " would interrupt " + text;
      case UNANSWERED -> who + " cannot say what it would lose: " + text;
      case UNKNOWN -> unknownLoss(who);
    };
  }

  public static String unknownLoss(String who) {
    return "koi does not know what data " + who + " would lose";
  }
}
