package dev.koi.cli.keepalived;

/**
 * What became of some lines of the input.
 *
 * @param lastLine that of the closing brace, if the finding is about a whole block
 * @param subject the keyword
 */
public record Finding(Kind kind, Place place, int lastLine, String subject, String text) {

  /** In the order of the report. */
  public enum Kind {
    NOT_TRANSLATED("not-translated", "Not translated"),
    DIFFERENT("different", "Behaves differently"),
    NOT_NEEDED("not-needed", "Not translated, and not needed"),
    TRANSLATED("translated", "Translated");

    private final String word;
    private final String heading;

    Kind(String word, String heading) {
      this.word = word;
      this.heading = heading;
    }

    /** As in JSON. */
    public String word() {
      return word;
    }

    String heading() {
      return heading;
    }
  }
}
