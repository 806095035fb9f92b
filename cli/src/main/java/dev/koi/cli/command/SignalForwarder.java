package dev.koi.cli.command;

import dev.koi.cli.definition.World;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a child process, and passes on the signals that would otherwise end only this one. The JDK
 * receives signals through sun.misc.Signal alone, which is called by reflection because its
 * compiler warning cannot be suppressed.
 */
final class SignalForwarder {

  private static final List<String> SIGNALS = List.of("HUP", "INT", "TERM", "USR1");

  private final World world;
  private @Nullable Process child;

  SignalForwarder(World world) {
    this.world = world;
  }

  /** Returns the child's exit code, or 128 plus the signal that ended it. */
  int run(ProcessBuilder builder) throws IOException {
    Process started = start(builder);
    try {
      return started.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the command runs", e);
    }
  }

  /** Under the lock, so that a signal that arrives meanwhile waits for the child. */
  private synchronized Process start(ProcessBuilder builder) throws IOException {
    for (String name : SIGNALS) {
      handle(name);
    }
    Process started = builder.start();
    child = started;
    return started;
  }

  private synchronized void forward(String name) {
    boolean sentByTerminal = name.equals("INT") && world.in().terminal().getAsBoolean();
    if (child == null || !child.isAlive() || sentByTerminal) {
      return;
    }
    if (name.equals("TERM")) {
      child.destroy();
      return;
    }
    try {
      new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " " + child.pid()).start();
    } catch (IOException e) {
      world.err().println("koi exec: cannot pass SIG" + name + " on: " + e.getMessage());
    }
  }

  /**
   * A signal that the caller ignores, as nohup does, stays ignored: the JVM installs no handler
   * then.
   */
  @SuppressWarnings("ReferenceEquality") // a proxy is equal to itself
  private void handle(String name) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "handle" -> {
                forward(name);
                yield null;
              }
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> System.identityHashCode(proxy);
              default -> "forwards SIG" + name;
            };
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> type = Class.forName("sun.misc.SignalHandler");
      Object proxy = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
      Object which = signal.getConstructor(String.class).newInstance(name);
      signal.getMethod("handle", signal, type).invoke(null, which, proxy);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK gives no access to signals", e);
    }
  }
}
