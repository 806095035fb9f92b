package dev.koi.node.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.ThreadFactory;

/**
 * Daemon threads that give up the real-time priority of the process, and so cannot delay a lease.
 */
public final class BackgroundThreads implements ThreadFactory {

  private static final int SCHED_OTHER = 0;
  private static final int CALLING_THREAD = 0;
  private static final long STACK_BYTES = 512 * 1024;

  private final String name;

  public BackgroundThreads(String name) {
    this.name = name;
  }

  @Override
  public Thread newThread(Runnable task) {
    return Thread.ofPlatform()
        .name(name)
        .daemon()
        .stackSize(STACK_BYTES)
        .unstarted(() -> {
          useNormalPriority();
          task.run();
        });
  }

  /**
   * The kernel always lets a thread lower its own priority, unless the policy is one that is lower
   * still.
   */
  @SuppressWarnings("restricted")
  private static void useNormalPriority() {
    Linker linker = Linker.nativeLinker();
    MethodHandle setScheduler =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("sched_setscheduler"),
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS));
    try (Arena arena = Arena.ofConfined()) {
      int _ = (int) setScheduler.invokeExact(CALLING_THREAD, SCHED_OTHER, arena.allocate(JAVA_INT));
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call sched_setscheduler", e);
    }
  }
}
