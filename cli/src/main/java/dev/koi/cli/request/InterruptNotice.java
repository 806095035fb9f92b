package dev.koi.cli.request;

import dev.koi.cli.definition.World;

/** Prints a line if Ctrl-C or another signal ends the command before this is closed. */
public final class InterruptNotice implements AutoCloseable {

  private volatile boolean closed;

  public InterruptNotice(World world, String text) {
    Thread hook =
        new Thread(() -> {
          if (!closed) {
            world.err().println("\n" + text);
            world.err().flush();
          }
        });
    Runtime.getRuntime().addShutdownHook(hook);
  }

  @Override
  public void close() {
    closed = true;
  }
}
