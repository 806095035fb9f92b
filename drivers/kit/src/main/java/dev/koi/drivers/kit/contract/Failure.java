package dev.koi.drivers.kit.contract;

/** Ends an action with exit code 1. The message is the last line that the administrator sees. */
public sealed class Failure extends RuntimeException {
  private static final long serialVersionUID = 1;

  public Failure(String message) {
    super(message);
  }

  public Failure(String message, Throwable cause) {
    super(message, cause);
  }

  /** The action lacks a program or a socket, which says nothing about the server. */
  public static final class NotStarted extends Failure {
    private static final long serialVersionUID = 1;

    public NotStarted(Failure failure) {
      super(failure.text(), failure);
    }
  }

  /** For output that a driver does not understand. It is quoted, and never guessed at. */
  public static Failure unparsable(String what, String text) {
    String start = text.length() > 200 ? text.substring(0, 200) + "..." : text;
    return new Failure("Cannot understand " + what + ": \"" + start.replace("\n", "\\n") + "\"");
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
