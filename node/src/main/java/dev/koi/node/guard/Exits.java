package dev.koi.node.guard;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.Collection;

/**
 * The end of processes that are no children of ours. The kernel tells it at once through a pidfd, also of one
 * that nobody has asked yet how it ended; {@link ProcessHandle#onExit} would look every 300 ms, and rarer.
 */
@SuppressWarnings("restricted") // Java has no pidfd
public final class Exits {

  /** The same on every architecture; glibc has a function for it only since 2.36. */
  private static final long PIDFD_OPEN = 434;

  private static final short POLLIN = 1;

  private static final Linker LINKER = Linker.nativeLinker();
  private static final MethodHandle SYSCALL =
      link(
          "syscall",
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT),
          Linker.Option.firstVariadicArg(1));
  private static final MethodHandle POLL =
      link("poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle CLOSE = link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private Exits() {}

  /** Whether all of them have ended within this time. */
  public static boolean await(Collection<ProcessHandle> those, Duration atMost)
      throws InterruptedException {
    long end = System.nanoTime() + atMost.toNanos();
    for (ProcessHandle process : those) {
      if (!await(process, end)) {
        return false;
      }
    }
    return true;
  }

  private static boolean await(ProcessHandle process, long end) throws InterruptedException {
    int descriptor = (int) call(SYSCALL, PIDFD_OPEN, (int) process.pid(), 0);
    try (Arena arena = Arena.ofConfined()) {
      // Asked after it was opened: its number may be a stranger's by now.
      if (!process.isAlive()) {
        return true;
      }
      MemorySegment wanted = arena.allocate(JAVA_LONG);
      wanted.set(JAVA_INT, 0, descriptor);
      wanted.set(JAVA_SHORT, Integer.BYTES, POLLIN);
      while (call(POLL, wanted, 1L, millisUntil(end)) <= 0) { // a signal ends it early
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (System.nanoTime() - end >= 0) {
          return false;
        }
      }
      return true;
    } finally {
      call(CLOSE, descriptor);
    }
  }

  private static int millisUntil(long end) {
    long left = Math.max(0, end - System.nanoTime());
    return (int) Math.min(Integer.MAX_VALUE, Duration.ofNanos(left + 999_999).toMillis());
  }

  private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), type, options);
  }

  private static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (Throwable impossible) { // a downcall throws nothing of its own
      throw new IllegalStateException("libc", impossible);
    }
  }
}
