package dev.koi.cli.keepalived;

import dev.koi.config.text.ControlCharacters;

/** The input cannot be imported. The message has the place and the cause. */
public final class ImportException extends Exception {
  private static final long serialVersionUID = 1;

  ImportException(String message) {
    super(ControlCharacters.escaped(message));
  }

  ImportException(Place place, String cause) {
    this(place + ": " + cause);
  }
}
