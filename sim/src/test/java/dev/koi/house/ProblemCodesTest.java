package dev.koi.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.problem.LegacyProblems;
import dev.koi.core.problem.ProblemDescription;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.problem.Severity;
import dev.koi.services.template.ProblemCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The catalog has the codes that the daemon, the drivers and the templates report, and no others.
 */
@Tag("cold")
class ProblemCodesTest {

  private static final String CODE = "([A-Z][A-Z0-9]*_[A-Z0-9_]+)";
  private static final List<ProblemDescription> CATALOG = ProblemCatalog.all();

  private static String sources;

  @BeforeAll
  static void readSources() throws IOException {
    StringBuilder all = new StringBuilder();
    for (String folder :
        List.of(
            "templates",
            "guard",
            "drivers/kit/src/main",
            "drivers/postgresql/src/main",
            "drivers/mariadb/src/main")) {
      try (Stream<Path> files = Files.walk(House.here().root().resolve(folder))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (!file.toString().matches(".*\\.(conf|md)")) {
            all.append(Files.readString(file));
          }
        }
      }
    }
    sources = all.toString();
  }

  @Test
  void eachCodeIsDeclaredOnceInTheFormThatScriptsMayPrint() {
    assertThat(codes(Severity.values()))
        .doesNotHaveDuplicates()
        .allMatch(code -> code.matches(CODE) && code.length() <= 48);
  }

  @Test
  void eachReportedCodeIsDeclaredWithItsSeverity() {
    // A code stands in the tag of a line, or is the first argument of a function in Java or shell.
    List<String> reported =
        found(
            "[ \"']\\[" + CODE + "[] ]",
            "(?:notice|problem|critical|finding)(?:\\(\\s*\"| \"?)" + CODE);
    assertThat(reported)
        .isNotEmpty()
        .isSubsetOf(codes(Severity.values()))
        .noneMatch(ProblemKind::has);
    assertThat(found("[\\[\"]" + CODE + " critical", "critical(?:\\(\\s*\"| )" + CODE))
        .isNotEmpty()
        .isSubsetOf(codes(Severity.CRITICAL));
  }

  @Test
  void noShippedScriptPrintsAProblemWithoutACode() {
    assertThat(found("[\"'](KOI_(?:PROBLEM|NOTICE) [^\\[\"].*)")).isEmpty();
  }

  @Test
  void eachDeclaredCodeIsReported() {
    assertThat(codes(Severity.values())).filteredOn(code -> !isReported(code)).isEmpty();
  }

  private static boolean isReported(String code) {
    if (!ProblemKind.has(code)) {
      return Stream.of("\"", "]", " ").anyMatch(end -> sources.contains(code + end));
    }
    return CompiledClasses.ALL.get(ProblemKind.class).getField(code).getAccessesToSelf().stream()
        .anyMatch(use ->
            !use.getOriginOwner().getPackageName().equals(LegacyProblems.class.getPackageName()));
  }

  private static List<String> codes(Severity... severities) {
    return CATALOG.stream()
        .filter(each -> Set.of(severities).contains(each.severity()))
        .map(ProblemDescription::code)
        .toList();
  }

  private static List<String> found(String... patterns) {
    return Stream.of(patterns)
        .flatMap(regex -> Pattern.compile(regex).matcher(sources).results())
        .map(match -> match.group(1))
        .distinct()
        .toList();
  }
}
