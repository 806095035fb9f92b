package dev.koi.node.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The two calls by which a disk says that it is full or broken. A seam for tests, which cannot fill the disk
 * that they run on, nor make its flush fail.
 */
interface Drive {

  /** The file system itself. */
  Drive REAL =
      new Drive() {
        @Override
        public int write(FileChannel channel, ByteBuffer bytes, long at) throws IOException {
          return channel.write(bytes, at);
        }

        @Override
        public void force(FileChannel channel, boolean metadata) throws IOException {
          channel.force(metadata);
        }
      };

  /** The file system, which tells how long each flush took. */
  static Drive timed(Consumer<Duration> flushed) {
    return new Drive() {
      @Override
      public int write(FileChannel channel, ByteBuffer bytes, long at) throws IOException {
        return REAL.write(channel, bytes, at);
      }

      @Override
      public void force(FileChannel channel, boolean metadata) throws IOException {
        long start = System.nanoTime();
        REAL.force(channel, metadata);
        flushed.accept(Duration.ofNanos(System.nanoTime() - start));
      }
    };
  }

  int write(FileChannel channel, ByteBuffer bytes, long at) throws IOException;

  void force(FileChannel channel, boolean metadata) throws IOException;
}
