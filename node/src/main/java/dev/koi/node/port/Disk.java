package dev.koi.node.port;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The state folder. The loop never waits for it. */
public interface Disk {

  /**
   * What was saved last, null if there is no such file. At start only: it blocks.
   *
   * @throws DamagedFile if it is there and not what was written
   * @throws IOException if it is there and cannot be read
   */
  byte @Nullable [] read(String name) throws IOException;

  /**
   * Saves this in the place of what was saved before, whole or not at all and durably, in the order of the
   * calls; then {@link Event.Saved} or {@link Event.SaveFailed} comes in.
   *
   * @param ticket names this call in the event
   */
  void save(String name, byte[] content, long ticket);

  /** The file of the failovers in the same folder. */
  default HistoryFile history() {
    return HistoryFile.NONE;
  }

  /** The file of the longest delays in the same folder. */
  default HistoryFile delays() {
    return HistoryFile.NONE;
  }

  /** The longest flush in this folder since the last call; zero if none has ended. */
  default Duration takeLongestFlush() {
    return Duration.ZERO;
  }
}
