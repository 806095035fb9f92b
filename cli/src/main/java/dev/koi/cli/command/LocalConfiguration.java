package dev.koi.cli.command;

import dev.koi.cli.definition.Options;
import dev.koi.config.Configuration;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.PeersFile;
import dev.koi.config.Problem;
import dev.koi.config.Severity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The configuration of this machine's node, as koinode would read it. */
final class LocalConfiguration {

  private LocalConfiguration() {}

  /** Throws the first error in it, with its place. */
  static Configuration load(Options options) throws IOException {
    List<Path> files = options.files.isEmpty() ? Loader.defaultFiles() : options.files;
    return PeersFile.applied(valid(Loader.loadAtStart(files, null)), files);
  }

  /** What was loaded; throws its first error. */
  static Configuration valid(Loaded loaded) throws IOException {
    if (loaded.configuration() == null) {
      throw new IOException(
          loaded.problems().stream()
              .filter(problem -> problem.severity() == Severity.ERROR)
              .map(Problem::toString)
              .findFirst()
              .orElse("the configuration cannot be used"));
    }
    return loaded.configuration();
  }
}
