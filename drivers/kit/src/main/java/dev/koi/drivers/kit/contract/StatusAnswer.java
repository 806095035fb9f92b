package dev.koi.drivers.kit.contract;

/** The exit code of {@code status}, and the text that it reports. */
public record StatusAnswer(int code, String text) {

  public static StatusAnswer master(String text) {
    return new StatusAnswer(90, text);
  }

  public static StatusAnswer standby(String text) {
    return new StatusAnswer(91, text);
  }

  public static StatusAnswer stopped(String text) {
    return new StatusAnswer(92, text);
  }

  /** The service runs, but must not be master now. A standby is made to follow again. */
  public static StatusAnswer unfit(String text) {
    return new StatusAnswer(93, text);
  }
}
