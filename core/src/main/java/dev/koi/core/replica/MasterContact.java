package dev.koi.core.replica;

import dev.koi.core.name.NodeName;
import dev.koi.core.replication.Position;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The last that a standby knows of its master, which says what its promotion would lose. */
final class MasterContact {

  /** A master answers once in a status interval, and an election is over sooner. */
  private static final long SILENT_AFTER_SECONDS = 3;

  private record Answer(NodeName master, Position position, long second) {}

  private @Nullable Answer last;
  private @Nullable Position own;

  /** The master has told its position at this time, in seconds since 1970. */
  void masterIsAt(NodeName master, Position position, long second) {
    last = new Answer(master, position, second);
  }

  void standbyIsAt(Position position) {
    own = position;
  }

  /** What the standby lacks; null while the master answers, or if it never did. */
  @Nullable String loss(long second) {
    Answer answer = last;
    Position position = own;
    if (answer == null || position == null || second - answer.second() < SILENT_AFTER_SECONDS) {
      return null;
    }
    String known =
        "the master %s last answered at %s, with position %s. "
            .formatted(answer.master(), Instant.ofEpochSecond(answer.second()), answer.position());
    if (position.reaches(answer.position())) {
      return known + "This copy has all that, and may lack what was written later";
    }
    Long lag = position.lagBehind(answer.position());
    return known
        + "This copy is at %s%s, and also lacks what was written later"
            .formatted(position, lag == null ? "" : ", which is " + lag + " behind");
  }
}
