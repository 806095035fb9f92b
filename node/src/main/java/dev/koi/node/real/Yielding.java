package dev.koi.node.real;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Runs long work one real-time priority lower. At the same priority it would share the processors
 * with the running daemon in slices of 100 ms, and make that late.
 */
@SuppressWarnings("restricted") // Java has no real-time priorities
public final class Yielding {

  private static final MethodHandle GET = link("sched_getparam");
  private static final MethodHandle SET = link("sched_setparam");

  private Yielding() {}

  /**
   * Runs it in this thread; all threads of the process are lowered meanwhile.
   *
   * @throws IOException if the threads cannot be listed
   */
  public static void run(Runnable work) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment parameter = arena.allocate(ValueLayout.JAVA_INT);
      int priority = call(GET, 0, parameter) == 0 ? parameter.get(ValueLayout.JAVA_INT, 0) : 0;
      if (priority < 2) {
        work.run();
        return;
      }
      setAll(priority - 1, parameter);
      try {
        work.run();
      } finally {
        setAll(priority, parameter);
      }
    }
  }

  /** The kernel refuses it for a thread of normal priority, which so stays as it is. */
  private static void setAll(int priority, MemorySegment parameter) throws IOException {
    parameter.set(ValueLayout.JAVA_INT, 0, priority);
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      threads.forEach(
          thread -> call(SET, Integer.parseInt(thread.getFileName().toString()), parameter));
    }
  }

  private static int call(MethodHandle function, int thread, MemorySegment parameter) {
    try {
      return (int) function.invokeExact(thread, parameter);
    } catch (Throwable impossible) { // a downcall throws nothing of its own
      throw new IllegalStateException("libc", impossible);
    }
  }

  private static MethodHandle link(String name) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
  }
}
