package dev.koi.sim.guard;

import dev.koi.sim.Chance;
import java.util.ArrayList;
import java.util.List;

/**
 * Draws the inputs of a transcript: any services and faults, and what a daemon may ask in between.
 */
final class RandomTranscript {

  private static final List<String> CODES =
      List.of("0", "1", "90", "91", "92", "93", "126", "127", "signal");

  private final Chance chance;
  private final List<String> lines = new ArrayList<>();
  private int millis;
  private int epoch = 7;
  private boolean daemonLives = true;

  private RandomTranscript(long seed) {
    chance = new Chance(seed);
  }

  static Transcript of(long seed) {
    RandomTranscript drawn = new RandomTranscript(seed);
    drawn.lines.add("case seed " + seed);
    drawn.settings();
    drawn.inputs();
    return new Transcript(drawn.lines);
  }

  private void settings() {
    if (chance.once(0.15)) {
      lines.add("crash-only");
    }
    double trouble = chance.pick(List.of(0.1, 0.3, 0.7));
    for (String service : List.of("a", "b", "c").subList(0, chance.between(1, 3))) {
      lines.add("rank " + service + " " + chance.between(0, 2));
      if (chance.once(0.3)) {
        lines.add("timeout " + service + " " + chance.between(10, 150));
      }
      for (String use :
          chance.once(0.25) ? List.of("leftover") : List.of("demote", "stop", "status")) {
        if (chance.once(0.8)) {
          String good = use.equals("status") ? "91" : "0";
          lines.add(
              String.join(
                  " ",
                  use,
                  service,
                  outcome(good, trouble),
                  outcome(good, trouble),
                  outcome(good, trouble)));
        }
      }
    }
  }

  private String outcome(String good, double trouble) {
    if (!chance.once(trouble)) {
      return good + "@" + chance.between(1, 30);
    }
    return chance.once(0.3)
        ? chance.pick(List.of("hangs", "unkillable", "missing"))
        : chance.pick(CODES) + "@" + chance.between(1, 120);
  }

  private void inputs() {
    add("arm " + epoch);
    for (int count = chance.between(3, 14); count > 0; count--) {
      millis += chance.between(1, chance.pick(List.of(10, 100, 400)));
      if (daemonLives && chance.once(0.5)) {
        daemonInput();
      } else {
        fault();
      }
    }
    millis += chance.between(300, 1500);
    add("end");
  }

  private void daemonInput() {
    switch (chance.between(0, 9)) {
      case 0 -> add("cut " + (epoch - chance.between(0, 1)));
      case 1 -> add("recover " + epoch);
      case 2 -> add("arm " + epoch);
      case 3 -> {
        // The cell is filled again only when both guards have disarmed it.
        add("guard 0 resumes");
        add("guard 1 resumes");
        add("disarm " + epoch);
        millis += chance.between(1, 50);
        add("arm " + ++epoch);
      }
      case 4 -> add("guard " + chance.between(0, 1) + " starts");
      case 5 -> add("renew " + (millis + chance.between(-200, 50)));
      case 6 -> {
        add("handover");
        add("daemon-dies");
        daemonLives = chance.once(0.5);
        if (daemonLives) {
          millis += chance.between(1, 400);
          add("successor");
        }
      }
      default -> {
        add("daemon-dies");
        daemonLives = false;
      }
    }
  }

  private void fault() {
    switch (chance.between(0, 9)) {
      case 0 -> add("guard " + chance.between(0, 1) + " dies");
      case 1, 2 -> add("guard " + chance.between(0, 1) + " stops");
      case 3, 4 -> add("guard " + chance.between(0, 1) + " resumes");
      case 5 -> add(chance.once(0.5) ? "killable" : "suspend " + chance.between(1, 600));
      case 6 -> add(daemonLives || chance.once(0.7) ? "killable" : "next-daemon");
      default -> {
        String name = chance.pick(List.of("server", "child", "promote", "older"));
        add("process " + name + (chance.once(0.2) ? " unkillable" : ""));
      }
    }
  }

  private void add(String input) {
    lines.add(millis + " " + input);
  }
}
