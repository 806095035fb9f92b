package dev.koi.node.port;

import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A file with a history, of failovers or of delays. No decision depends on it, and no other write
 * waits for it.
 */
public interface HistoryFile {

  /** Keeps nothing. */
  HistoryFile NONE =
      new HistoryFile() {
        @Override
        public byte @Nullable [] read() {
          return null;
        }

        @Override
        public void replace(Supplier<byte[]> content) {}

        @Override
        public @Nullable String failure() {
          return null;
        }
      };

  /** Its content, null if there is no such file. At start only: it blocks. */
  byte @Nullable [] read() throws IOException;

  /**
   * Replaces it soon, whole or not at all. Another thread calls the supplier, unless a later one
   * comes first.
   */
  void replace(Supplier<byte[]> content);

  /** Why the last write failed; null if it did not. */
  @Nullable String failure();
}
