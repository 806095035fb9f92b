package dev.koi.node.guarding;

import dev.koi.core.message.Action;
import dev.koi.core.runner.Duty;
import dev.koi.node.port.Guards;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What is handed over to the guards, for them to run when the daemon cannot. */
final class Programs {

  private Programs() {}

  /** Those that take the services down, and after them those that remove leftovers. */
  static List<Guards.Program> of(List<Duty> duties, Clearing clearing) {
    List<Guards.Program> programs = new ArrayList<>();
    Map<String, Integer> numbers = new HashMap<>();
    for (Duty duty : duties) {
      String name = duty.service().text();
      int number = numbers.computeIfAbsent(name, _ -> numbers.size());
      programs.add(
          new Guards.Program(
              use(duty.action()),
              number,
              duty.rank(),
              duty.timeout(),
              duty.command(),
              duty.folder(),
              duty.environment()));
    }
    programs.addAll(clearing.programs(numbers.size()));
    return programs;
  }

  private static Guards.Use use(Action action) {
    return switch (action) {
      case DEMOTE -> Guards.Use.DEMOTE;
      case STOP -> Guards.Use.STOP;
      case STATUS -> Guards.Use.STATUS;
      case START, PROMOTE, FAILED ->
          throw new IllegalArgumentException("takes nothing down: " + action.word());
    };
  }
}
