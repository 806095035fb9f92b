package dev.koi.config;

import dev.koi.config.text.LookAlikes;

/** What became of a value's text. */
sealed interface Reading<T> {

  record Good<T>(T value) implements Reading<T> {}

  /**
   * Not a value.
   *
   * @param why a whole clause: "expected a number from 1 to 5, not '7'"
   */
  record Bad<T>(String why) implements Reading<T> {}

  static <T> Reading<T> good(T value) {
    return new Good<>(value);
  }

  static <T> Reading<T> expected(String what, String text) {
    String found = text.isEmpty() ? ", but there is no value" : ", not '" + text + "'";
    String lookAlike = LookAlikes.find(text);
    return new Bad<>("expected " + what + found + (lookAlike == null ? "" : "; " + lookAlike));
  }
}
