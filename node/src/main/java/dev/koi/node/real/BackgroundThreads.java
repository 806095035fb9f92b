package dev.koi.node.real;

import java.util.concurrent.ThreadFactory;

/**
 * Daemon threads that give up the real-time priority of the process, and so cannot delay a lease.
 */
public final class BackgroundThreads implements ThreadFactory {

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
        .unstarted(
            () -> {
              ThreadScheduling.useNormalPriority();
              task.run();
            });
  }
}
