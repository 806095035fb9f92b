package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.port.Event;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class ElectorRunTest {

  @Test
  void anExceptionInAnyOfItsThreadsStopsIt() throws Exception {
    CompletableFuture<Thread> loop = new CompletableFuture<>();
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    CompletableFuture<Event> received = new CompletableFuture<>();
    ElectorRun run =
        ElectorRun.start(
            "shop",
            (_, _) -> {},
            (mailbox, ready) -> {
              mailbox.open(events::add);
              ready.run();
              Thread.ofPlatform()
                  .start(() -> {
                    throw new IllegalStateException("broken");
                  });
              received.complete(events.take());
              loop.complete(Thread.currentThread());
            });
    loop.get().join();
    assertThat(received.get()).isInstanceOf(Event.Stop.class);
    assertThat(run.failure()).contains("internal error", "broken");
    assertThat(run.isServing()).isFalse();
  }

  @Test
  void itIsNotOverWhileAThreadMayStillWrite() throws Exception {
    CompletableFuture<Thread> loop = new CompletableFuture<>();
    CompletableFuture<Thread> writer = new CompletableFuture<>();
    CompletableFuture<Boolean> flushed = new CompletableFuture<>();
    ElectorRun run =
        ElectorRun.start(
            "shop",
            (_, _) -> {},
            (_, _) -> {
              writer.complete(Thread.ofPlatform().name("koi-journal").start(flushed::join));
              loop.complete(Thread.currentThread());
              throw new IOException("the journal was not finished");
            });
    loop.get().join();
    assertThat(run.failure()).isEqualTo("the journal was not finished");
    assertThat(run.hasEnded()).isTrue();
    assertThat(run.isOver()).isFalse();
    flushed.complete(true);
    writer.get().join();
    assertThat(run.isOver()).isTrue();
  }
}
