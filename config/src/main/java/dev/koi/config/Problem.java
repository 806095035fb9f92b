package dev.koi.config;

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

  /** The same where it is refused. What is refused is not ignored, so the text no longer says so. */
  public Problem asError() {
    String refused =
        text.replace(": ignored, and so are the groups in it", ", with groups in it")
            .replaceFirst(": ignored(?=;|$)|^ignored: ", "")
            .replaceFirst("^ignored;", "unknown file name;")
            .replace(" is ignored", " has no effect")
            .replace(" are ignored", " have no effect");
    return new Problem(Severity.ERROR, file, line, column, refused, suspicion);
  }

  @Override
  public String toString() {
    String where = file.isEmpty() ? "" : file + ":" + line + ":" + column + ": ";
    return where + severity + ": " + text;
  }
}
