package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.core.time.Moment;
import dev.koi.node.port.Doze;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handler;
import dev.koi.node.port.Journal;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class LoopTest {

  private static final Duration LONG = Duration.ofHours(1);

  private final RealClock clock = new RealClock();
  private final List<String> journal = new ArrayList<>();
  private final Journal write = (level, text) -> journal.add(level + " " + text);
  private final Loop loop = new Loop(clock, write);
  private final Nap nap = new Nap();

  @Test
  void eventsAreHandledInTheOrderOfTheirPosting() throws InterruptedException {
    Recorder recorder = new Recorder(4, LONG);
    for (long i = 0; i < 4; i++) {
      loop.accept(new Event.Saved(i));
    }
    loop.run(recorder, nap);
    assertThat(recorder.handled)
        .containsExactly(new Event.Saved(0), new Event.Saved(1), new Event.Saved(2), new Event.Saved(3));
  }

  @Test
  void itSaysWhetherAnotherEventWaitsAlready() throws InterruptedException {
    Recorder recorder = new Recorder(3, LONG);
    for (long i = 0; i < 3; i++) {
      loop.accept(new Event.Saved(i));
    }
    loop.run(recorder, nap);
    assertThat(recorder.followed).containsExactly(true, true, false);
  }

  @Test
  void whatIsPutOffForTheNextEventIsNotPutOffForEver() throws InterruptedException {
    Recorder recorder = new Recorder(100, LONG);
    for (long i = 0; i < 200; i++) {
      loop.accept(new Event.Saved(i));
    }
    loop.run(recorder, nap);
    assertThat(recorder.followed.indexOf(false)).isEqualTo(64);
  }

  @Test
  void aTickPutsNothingOff() throws InterruptedException {
    Recorder recorder = new Recorder(1, Duration.ofMillis(-1));
    loop.accept(new Event.Saved(1));
    loop.run(recorder, nap);
    assertThat(recorder.followed).containsExactly(false);
  }

  @Test
  void itWakesAtTheAskedMomentAndNotBefore() throws InterruptedException {
    Moment begun = clock.now();
    Recorder recorder = new Recorder(1, Duration.ofMillis(20));
    loop.run(recorder, nap);
    assertThat(recorder.handled).containsExactly(new Event.Tick());
    assertThat(clock.now().since(begun)).isGreaterThanOrEqualTo(Duration.ofMillis(20));
  }

  @Test
  void aMomentThatHasPassedComesBeforeWaitingEvents() throws InterruptedException {
    Recorder recorder = new Recorder(1, Duration.ofMillis(-1));
    loop.accept(new Event.Saved(1));
    loop.run(recorder, nap);
    assertThat(recorder.handled).containsExactly(new Event.Tick());
  }

  @Test
  void whatAnotherThreadPostsEndsTheSleep() throws InterruptedException {
    Recorder recorder = new Recorder(1, LONG);
    Thread.ofVirtual().start(() -> loop.accept(new Event.Saved(1)));
    loop.run(recorder, nap);
    assertThat(recorder.handled).containsExactly(new Event.Saved(1));
  }

  @Test
  void aQuestionDoesNotWakeWhoSoonWakesAnyway() throws InterruptedException {
    Event asked = new Event.Asked(1, Request.of(Command.STATUS));
    Recorder recorder =
        new Recorder(4, LONG) {
          @Override
          public Doze doze() {
            return handled.size() == 1 ? Doze.THROUGH_QUESTIONS : Doze.LIGHT;
          }
        };
    Nap wakeful =
        new Nap() {
          @Override
          public void await(long nanos) {
            int ends = ended;
            if (recorder.handled.size() == 1) {
              elsewhere(asked);
              assertThat(ended).isEqualTo(ends);
              elsewhere(new Event.Saved(1));
              assertThat(ended).isEqualTo(ends + 1);
            } else {
              elsewhere(asked);
              assertThat(ended).isEqualTo(ends + 1);
            }
          }
        };
    loop.run(recorder, wakeful);
    assertThat(recorder.handled).containsExactly(asked, asked, new Event.Saved(1), asked);
  }

  private void elsewhere(Event event) {
    try {
      Thread.ofVirtual().start(() -> loop.accept(event)).join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void whatTheSleepItselfPostsIsHandledNext() throws InterruptedException {
    Recorder recorder = new Recorder(1, LONG);
    loop.run(
        recorder,
        new Nap() {
          @Override
          public void await(long nanos) {
            loop.accept(new Event.Saved(2));
          }
        });
    assertThat(recorder.handled).containsExactly(new Event.Saved(2));
  }

  /** People who ask without a pause must not keep it from hearing the others: it would lose its lead. */
  @Test
  void whatComesFromTheNetworkIsHeardHoweverMuchIsPosted() throws InterruptedException {
    Event heard = new Event.Saved(-1);
    Recorder busy =
        new Recorder(200, LONG) {
          @Override
          public void handle(Event event, BooleanSupplier more) {
            super.handle(event, more);
            loop.accept(new Event.Saved(handled.size()));
          }
        };
    loop.accept(new Event.Saved(0));
    loop.run(
        busy,
        new Nap() {
          @Override
          public void await(long nanos) {
            assertThat(nanos).isZero();
            loop.accept(heard);
          }
        });
    assertThat(busy.handled.indexOf(heard)).isBetween(1, 130);
  }

  /** With slow events, the next question of a client that polls is always waiting already. */
  @Test
  void aSlowLoopReadsTheNetworkWhileQuestionsKeepComing() throws InterruptedException {
    Event datagram = new Event.Arrived(new InetSocketAddress(1), new byte[0]);
    Recorder slow =
        new Recorder(8, LONG) {
          @Override
          public void handle(Event event, BooleanSupplier more) {
            super.handle(event, more);
            pass(Loop.LONGEST_UNREAD);
            if (event instanceof Event.Asked) {
              loop.accept(new Event.Asked(handled.size(), Request.of(Command.STATUS)));
            }
          }
        };
    loop.accept(new Event.Asked(0, Request.of(Command.STATUS)));
    loop.run(slow, receiving(datagram, 1));
    assertThat(slow.handled.indexOf(datagram)).isBetween(1, 3);
  }

  @Test
  void aSlowLoopLeavesAFloodInTheKernel() throws InterruptedException {
    Event datagram = new Event.Arrived(new InetSocketAddress(1), new byte[0]);
    Recorder slow =
        new Recorder(10, LONG) {
          @Override
          public void handle(Event event, BooleanSupplier more) {
            super.handle(event, more);
            pass(Loop.LONGEST_UNREAD);
          }
        };
    loop.run(slow, receiving(datagram, 5));
    assertThat(reads).isEqualTo(2);
  }

  private int reads;

  private Nap receiving(Event datagram, int count) {
    return new Nap() {
      @Override
      public void await(long nanos) {
        reads++;
        for (int i = 0; i < count; i++) {
          loop.accept(datagram);
        }
      }
    };
  }

  private void pass(Duration time) {
    Moment end = clock.now().plus(time);
    while (end.since(clock.now()).isPositive()) {
      Thread.onSpinWait();
    }
  }

  @Test
  void aBrokenHandlerStopsItWithTheLastFiftyEventsWrittenDown() {
    for (long i = 1; i <= 60; i++) {
      loop.accept(new Event.Saved(i));
    }
    Handler broken =
        new Recorder(100, LONG) {
          @Override
          public void handle(Event event, BooleanSupplier more) {
            super.handle(event, more);
            if (event.equals(new Event.Saved(60))) {
              throw new IllegalStateException("two masters");
            }
          }
        };
    assertThatThrownBy(() -> loop.run(broken, nap)).isInstanceOf(IllegalStateException.class);
    assertThat(journal).hasSize(1);
    assertThat(journal.getFirst().lines()).hasSize(51);
    assertThat(journal.getFirst())
        .startsWith("ERROR stopped by java.lang.IllegalStateException: two masters")
        .contains("Saved[ticket=11]", "Saved[ticket=60]")
        .doesNotContain("Saved[ticket=10]");
  }

  private static class Nap implements Loop.Sleep {
    private final Semaphore end = new Semaphore(0);
    volatile int ended;

    @Override
    public void await(long nanos) {
      try {
        if (end.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
          end.drainPermits();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time, in the test that asks
    public void end() {
      ended++;
      end.release();
    }
  }

  private class Recorder implements Handler {
    final List<Event> handled = new ArrayList<>();
    final List<Boolean> followed = new ArrayList<>();
    private final int wanted;
    private final Moment wake;

    Recorder(int wanted, Duration wakeAfter) {
      this.wanted = wanted;
      this.wake = clock.now().plus(wakeAfter);
    }

    @Override
    public void handle(Event event, BooleanSupplier more) {
      handled.add(event);
      followed.add(more.getAsBoolean());
    }

    @Override
    public Moment nextWake() {
      return wake;
    }

    @Override
    public boolean hasEnded() {
      return handled.size() >= wanted;
    }
  }
}
