package dev.koi.services.template;

import dev.koi.core.service.ServiceOptions;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a template finds the systemd units that would run its server without koi.
 *
 * @param patterns of the names that the script may print
 * @param script prints one name on each line
 * @param functions the file that it loads
 */
public record ServerUnits(List<String> patterns, Template.File script, Template.File functions) {

  private static final String OF_HAND_BACKS = "*-standalone.service";

  /** Runs this release's script, so the answer does not depend on the service's own. It blocks. */
  public static List<String> of(Template template, ServiceOptions options)
      throws TemplateException, IOException {
    ServerUnits units = template.units();
    return units == null
        ? List.of()
        : units.accepted(
            TemplateCheck.run(template, units.script, options.user(), options.environment()));
  }

  /** The script runs as the service's user, who must not have root block any other unit. */
  List<String> accepted(List<String> lines) {
    return lines.stream()
        .filter(line -> line.matches("\\w[\\w@:.\\\\-]{0,250}"))
        .filter(line ->
            Stream.concat(patterns.stream(), Stream.of(OF_HAND_BACKS))
                .map(pattern -> FileSystems.getDefault().getPathMatcher("glob:" + pattern))
                .anyMatch(matcher -> matcher.matches(Path.of(line))))
        .toList();
  }
}
