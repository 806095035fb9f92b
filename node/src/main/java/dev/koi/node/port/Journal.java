package dev.koi.node.port;

import java.io.PrintWriter;
import java.io.StringWriter;

/** What the daemon says while it works. */
public interface Journal {

  void say(Level level, String text);

  /** Logs an exception that the daemon survives, with its stack trace. */
  default void fault(String text, Throwable cause) {
    StringWriter trace = new StringWriter();
    cause.printStackTrace(new PrintWriter(trace));
    say(Level.ERROR, text + ": " + trace.toString().strip());
  }

  /** How much it matters. */
  enum Level {
    TRACE,
    INFO,
    WARN,
    ERROR,
  }
}
