package dev.koi.node.events;

import dev.koi.core.runner.Ending;

/** How a program ended that was to succeed, for people: its last line often says why. */
public final class EndingWords {

  private EndingWords() {}

  public static String of(Ending.Report report) {
    String how =
        switch (report.ending()) {
          case Ending.Exited e -> "exit code " + e.code();
          case Ending.Signalled s -> "killed by signal " + s.signal();
          case Ending.NotBegun n -> n.why();
        };
    return report.lastLines().isEmpty() ? how : how + ": " + report.lastLines().getLast();
  }
}
