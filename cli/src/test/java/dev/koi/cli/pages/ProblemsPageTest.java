package dev.koi.cli.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.problem.ProblemDescription;
import dev.koi.services.template.ProblemCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.junit.jupiter.api.Test;

/** Writes the tables of the problems' page with -Dkoi.rewrite=true, and otherwise compares them. */
class ProblemsPageTest {

  private static final Path PAGE = Path.of("../docs/reference/problems.md");
  private static final String MARK =
      "<!-- ProblemsPageTest writes the rest from the catalog. -->\n";

  @Test
  void thePageListsTheCatalog() throws IOException {
    String old = Files.readString(PAGE);
    assertThat(old).contains(MARK);
    StringBuilder page = new StringBuilder(old.substring(0, old.indexOf(MARK)) + MARK);
    ProblemCatalog.byOrigin()
        .forEach((origin, problems) -> {
          page.append("\n## " + origin + "\n\n");
          page.append("| code | severity | meaning | what to do |\n|---|---|---|---|\n");
          problems.stream()
              .sorted(Comparator.comparing(ProblemDescription::code))
              .forEach(each -> page.append(row(each)));
        });
    if (Boolean.getBoolean("koi.rewrite")) {
      Files.writeString(PAGE, page);
    }
    assertThat(PAGE).as("run this test with -Dkoi.rewrite=true").hasContent(page.toString());
  }

  private static String row(ProblemDescription problem) {
    return "| `%s` | %s | %s | %s |\n"
        .formatted(
            problem.code(),
            problem.severity().word(),
            problem.meaning().replace("|", "\\|"),
            problem.remedy().replace("|", "\\|"));
  }
}
