package dev.koi.cli.change;

import dev.koi.cli.definition.World;

/** Prints a line if Ctrl-C or another signal ends the command before this is closed. */
final class InterruptNotice implements AutoCloseable {

  private volatile boolean closed;

  InterruptNotice(World world, String text) {
    Thread hook =
        new Thread(
            () -> {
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
