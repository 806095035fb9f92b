package dev.koi.core.message;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened, as the node tells it that did or saw it.
 *
 * @param what a word of {@link dev.koi.core.event.What}; a newer version may know others
 * @param took how long what ended with it had taken, null if nothing did
 * @param why a sentence, made where it happened: what its reason knows is known there alone
 */
public record Happening(
    String what, Subject subject, @Nullable Duration took, String why, EventDetail detail) {

  /** Of a sentence that ends with what a script said. */
  static final int LONGEST = 500;

  public Happening {
    if (why.length() > LONGEST) {
      int end = Character.isHighSurrogate(why.charAt(LONGEST - 4)) ? LONGEST - 4 : LONGEST - 3;
      why = why.substring(0, end) + "...";
    }
  }

  /** One without details. */
  public Happening(String what, Subject subject, @Nullable Duration took, String why) {
    this(what, subject, took, why, EventDetail.NONE);
  }

  public Happening with(EventDetail next) {
    return new Happening(what, subject, took, why, next);
  }

  /** What it is about; each null if it is about none. */
  public record Subject(
      @Nullable GroupName group,
      @Nullable ServiceName service,
      @Nullable Epoch epoch,
      @Nullable NodeName node) {

    public static final Subject NONE = new Subject(null, null, null, null);
  }
}
