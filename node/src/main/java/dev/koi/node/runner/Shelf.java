package dev.koi.node.runner;

import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is known of the services folder. A look that fails, as on a disk that does not answer, says nothing
 * of what it holds: services that run go on, and before the first look that succeeds nothing is begun, taken
 * or given up.
 */
final class Shelf {

  private final Diary diary;
  private @Nullable String failure;
  private boolean missing;

  /** Nobody has looked yet. */
  Shelf(Diary diary) {
    this.diary = diary;
  }

  /** What it holds; null: who knows, all stays as it is. */
  @Nullable List<ServiceSpec> look(Event.Look look) {
    missing = look instanceof Event.Unread unread && unread.missing();
    return switch (look) {
      case Event.Found found -> {
        found.complaints().forEach(diary::warn);
        failure = null;
        yield found.services();
      }
      case Event.Unread unread -> {
        diary.warn(unread.why());
        failure = unread.why();
        yield null;
      }
    };
  }

  /** Whether the last look found that the folder does not exist. */
  boolean isMissing() {
    return missing;
  }

  /** Why it cannot be read now, null if it can. */
  @Nullable String failure() {
    return failure;
  }
}
