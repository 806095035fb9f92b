package dev.koi.cli.command;

import dev.koi.cli.definition.World;
import dev.koi.cli.render.ProblemsText;
import dev.koi.config.Closest;
import dev.koi.core.problem.ProblemDescription;
import dev.koi.services.template.ProblemCatalog;
import dev.koi.wire.api.ExitCode;
import java.util.List;
import java.util.stream.Stream;

/** {@code koi help CODE}: what a problem means, and what to do about it. */
final class ProblemHelp {

  private ProblemHelp() {}

  /** The word may be in any case, and may have the brackets that status prints. */
  static int print(String word, World world) {
    String code = word.replace("[", "").replace("]", "");
    List<ProblemDescription> all = ProblemCatalog.all();
    if (word.equals("problems")) {
      return list(all, world);
    }
    for (ProblemDescription each : all) {
      if (each.code().equalsIgnoreCase(code)) {
        world.out().print(ProblemsText.describe(each, world.width()));
        return ExitCode.DONE;
      }
    }
    world.err().println("koi help: there is no problem code '" + code + "'; " + hint(code, all));
    world.err().println("`koi help problems` lists the codes.");
    return ExitCode.USAGE;
  }

  private static int list(List<ProblemDescription> all, World world) {
    int width = all.stream().mapToInt(each -> each.code().length()).max().orElse(0) + 2;
    all.stream()
        .map(
            each -> each.code() + " ".repeat(width - each.code().length()) + each.severity().word())
        .sorted()
        .forEach(world.out()::println);
    world.out().println("\n`koi help CODE` says what a problem means, and what to do about it.");
    return ExitCode.DONE;
  }

  private static String hint(String code, List<ProblemDescription> all) {
    if (code.startsWith("Koi")) {
      return "for an alert, give its label `code`, or a code that `koi status` shows";
    }
    // The first word names the subject, so a code with another one is no help.
    Stream<String> related =
        all.stream()
            .map(ProblemDescription::code)
            .filter(known -> Closest.to(subject(code), Stream.of(subject(known))).isPresent());
    return Closest.to(code, related)
        .map(meant -> "did you mean " + meant + "?")
        .orElse("if a script of yours reports it, `koi status` shows its advice");
  }

  private static String subject(String code) {
    return code.split("_", 2)[0];
  }
}
