package dev.koi.config;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What loading gave.
 *
 * @param configuration null if and only if a problem is an error
 * @param problems in the order of files and lines
 * @param stated the same key by key; null with the configuration
 */
public record Loaded(
    @Nullable Configuration configuration, List<Problem> problems, @Nullable Stated stated) {

  public Loaded {
    problems = List.copyOf(problems);
  }

  /** Returns the configuration, or throws its first error. */
  public Configuration valid() throws IOException {
    if (configuration == null) {
      Optional<Problem> first = problems.stream().filter(p -> p.severity() == Severity.ERROR).findFirst();
      throw new IOException(first.map(Problem::toString).orElse("the configuration cannot be used"));
    }
    return configuration;
  }
}
