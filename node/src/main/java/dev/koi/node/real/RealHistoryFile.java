package dev.koi.node.real;

import dev.koi.config.file.DurableFiles;
import dev.koi.node.port.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the history on a thread of its own, so that the state file never queues behind it. */
final class RealHistoryFile implements HistoryFile {

  static final String NAME = "failovers";

  private static final long CLOSE_SECONDS = 2;

  private final Path path;
  private final AtomicReference<@Nullable Supplier<byte[]>> waiting = new AtomicReference<>();
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(new BackgroundThreads("koi-history"));
  private volatile @Nullable String failure;

  RealHistoryFile(Path folder) {
    this.path = folder.resolve(NAME);
  }

  @Override
  public byte @Nullable [] read() throws IOException {
    try {
      return Files.readAllBytes(path);
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  @Override
  public void replace(Supplier<byte[]> content) {
    if (waiting.getAndSet(content) == null) {
      writer.execute(this::write);
    }
  }

  private void write() {
    Supplier<byte[]> content = waiting.getAndSet(null);
    if (content != null) {
      try {
        DurableFiles.writeOwn(path, content.get());
        failure = null;
      } catch (IOException e) {
        failure = "cannot write " + path + ": " + e;
      }
    }
  }

  @Override
  public @Nullable String failure() {
    return failure;
  }

  /** Gives the last write a moment. If that does not suffice, the file stays as it was. */
  void close() throws InterruptedException {
    writer.shutdown();
    var _ = writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
  }
}
