package dev.koi.wire.config;

/**
 * Something in a configuration that a person should read.
 *
 * @param file empty when no file was found at all
 * @param line from 1
 * @param column from 1
 * @param text what is wrong and what was expected
 * @param suspicion of a warning
 */
public record Problem(
    Severity severity, String file, int line, int column, String text, Suspicion suspicion) {

  /** One that is not about a slip. */
  public Problem(Severity severity, String file, int line, int column, String text) {
    this(severity, file, line, column, text, Suspicion.NONE);
  }

  /** The same where it is refused. */
  public Problem asError() {
    return new Problem(Severity.ERROR, file, line, column, text, suspicion);
  }

  @Override
  public String toString() {
    String where = file.isEmpty() ? "" : file + ":" + line + ":" + column + ": ";
    return where + severity + ": " + text;
  }
}
