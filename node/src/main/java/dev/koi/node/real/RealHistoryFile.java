package dev.koi.node.real;

import dev.koi.config.file.DurableFiles;
import dev.koi.node.port.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes a history on the thread for histories, so that the state file never queues behind it. */
final class RealHistoryFile implements HistoryFile {

  private final Path path;
  private final AtomicReference<@Nullable Supplier<byte[]>> waiting = new AtomicReference<>();
  private final Executor writer;
  private volatile @Nullable String failure;

  RealHistoryFile(Path path, Executor writer) {
    this.path = path;
    this.writer = writer;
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
}
