package dev.koi.node.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Lowers the priority of single threads of this process. The kernel refuses that only if the thread
 * has ended or its policy is lower still, so a refusal is no error.
 */
public final class ThreadScheduling {

  private static final Path THREADS = Path.of("/proc/self/task");
  private static final int SCHED_OTHER = 0;
  private static final int CALLING_THREAD = 0;

  /** Fields of a thread's stat in proc(5), counted from the first one behind its name. */
  private static final int REALTIME_PRIORITY = 40 - 3;

  private static final int POLICY = 41 - 3;

  private static final MethodHandle SET_SCHEDULER = link();

  private ThreadScheduling() {}

  /** The calling thread gives up its real-time priority. */
  static void useNormalPriority() {
    set(CALLING_THREAD, SCHED_OTHER, 0);
  }

  /**
   * Lets the event loop preempt the JIT compiler, which is busiest during a failover, because that
   * code seldom runs. The compiler keeps its real-time policy: it takes locks that the event loop
   * needs, so no busy process may delay it. Compiler threads that start later inherit the priority.
   *
   * @throws IOException if the kernel does not show the threads
   */
  public static void lowerCompilerPriority() throws IOException {
    if (Runtime.getRuntime().availableProcessors() == 1) {
      return; // the JVM waits for some locks with sched_yield, which never runs a lower priority
    }
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
      for (Path thread : threads) {
        try {
          lowerIfCompiler(thread);
        } catch (IOException e) {
          if (Files.exists(thread)) { // otherwise it has just ended
            throw e;
          }
        }
      }
    }
  }

  private static void lowerIfCompiler(Path thread) throws IOException {
    String stat = Files.readString(thread.resolve("stat"));
    if (!stat.contains(" CompilerThre)")) { // the kernel keeps 15 characters of a name
      return;
    }
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
    int priority = Integer.parseInt(fields[REALTIME_PRIORITY]);
    if (priority > 1) {
      int id = Integer.parseInt(stat.substring(0, stat.indexOf(' ')));
      set(id, Integer.parseInt(fields[POLICY]), priority - 1);
    }
  }

  private static void set(int thread, int policy, int priority) {
    try (Arena arena = Arena.ofConfined()) {
      int _ =
          (int) SET_SCHEDULER.invokeExact(thread, policy, arena.allocateFrom(JAVA_INT, priority));
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call sched_setscheduler", e);
    }
  }

  @SuppressWarnings("restricted")
  private static MethodHandle link() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("sched_setscheduler"),
        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS));
  }
}
