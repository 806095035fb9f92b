package dev.koi.cli.request;

import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.Objects;

/** Ends a command of several requests with the answer that stopped it. */
public final class Refused extends Exception {
  private static final long serialVersionUID = 1;

  private final Refusal refusal;

  public Refused(Refusal refusal, String message) {
    super(message);
    this.refusal = refusal;
  }

  public Refused(Response response) {
    this(
        Objects.requireNonNullElse(response.refusal(), Refusal.FAILED),
        Objects.requireNonNullElse(response.message(), "the daemon's answer is incomplete"));
  }

  /** With the exit code 1. */
  public static Refused because(String message) {
    return new Refused(Refusal.FAILED, message);
  }

  public Refusal refusal() {
    return refusal;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
