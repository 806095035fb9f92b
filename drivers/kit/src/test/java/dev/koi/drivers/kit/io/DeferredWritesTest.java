package dev.koi.drivers.kit.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeferredWritesTest {

  @Test
  void aStalledDiskBlocksNoCallerAndGetsTheLatestTextAfterwards() throws InterruptedException {
    CompletableFuture<Boolean> stall = new CompletableFuture<>();
    BlockingQueue<String> begun = new LinkedBlockingQueue<>();
    DeferredWrites writes = new DeferredWrites((_, text) -> begun.add(text) && stall.join());
    Path file = Path.of("note");

    assertThat(writes.write(file, "first")).isTrue();
    assertThat(begun.poll(1, TimeUnit.MINUTES)).isEqualTo("first");
    writes.write(file, "second");
    writes.write(file, "third");
    assertThat(writes.read(file)).isEqualTo("third");
    assertThat(writes.longestWait()).isPositive();

    stall.complete(true);
    assertThat(begun.poll(1, TimeUnit.MINUTES)).isEqualTo("third");
  }
}
