package dev.koi.drivers.kit.contract;

import java.util.List;
import java.util.function.Supplier;

/** What a script prints. */
@FunctionalInterface
public interface Output {

  void line(String text);

  /** Sets the text beside the service in {@code koi status}. */
  default void report(String text) {
    line("KOI_REPORT " + text);
  }

  /** Restarts the script's time-out, if the text has changed. */
  default void progress(String text) {
    line("KOI_PROGRESS " + text);
  }

  /** Has the daemon record an event. Only {@code status} may print it, once for each repair. */
  default void repaired(String text) {
    line("KOI_REPAIRED " + text.replace('\n', ' '));
  }

  /** Says in a master's {@code status} that applications may use it. */
  default void usable(String token) {
    line("KOI_USABLE " + token);
  }

  /** What a server has said to a probe or to {@code prepare}. It goes only to the daemon's log. */
  default void quote(String text) {
    line("KOI_QUOTE " + text.replace('\n', ' '));
  }

  /** Names work that a change of master would interrupt. */
  default void busy(List<String> work) {
    work.stream().limit(5).forEach(text -> line("KOI_BUSY " + text.replace('\n', ' ')));
  }

  /** Names what the occasion of the script {@code impact} loses for certain. */
  default void loses(String text) {
    line("KOI_LOSES " + text.replace('\n', ' '));
  }

  /** Names what that occasion may lose or damage. */
  default void endangers(String text) {
    line("KOI_ENDANGERS " + text.replace('\n', ' '));
  }

  /** Adds to each progress why the work is done, for {@code koi status} and {@code koi why}. */
  default Output explainingProgress(Supplier<String> reason) {
    return text ->
        line(
            text.startsWith("KOI_PROGRESS ") && !reason.get().isEmpty()
                ? text + " (" + reason.get() + ")"
                : text);
  }

  default void finding(Finding finding) {
    line(finding.line());
    line("KOI_ADVICE " + finding.advice().replace('\n', ' '));
  }
}
