package dev.koi.drivers.kit.contract;

/** Something that {@code status} has found, and the next step for the administrator. */
public record Finding(boolean degrades, String text, String advice) {

  public static Finding problem(String text, String advice) {
    return new Finding(true, text, advice);
  }

  public static Finding notice(String text, String advice) {
    return new Finding(false, text, advice);
  }

  /** A problem that must not change the verdict before {@code koi upgrade finalize}. */
  public static Finding level4Problem(Invocation call, String text, String advice) {
    return new Finding(call.featureLevel() >= 4, text, advice);
  }
}
