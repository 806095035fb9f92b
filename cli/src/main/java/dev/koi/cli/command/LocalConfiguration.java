package dev.koi.cli.command;

import dev.koi.cli.definition.Options;
import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.config.PeersFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The configuration of this machine's node, as koinode would read it. */
final class LocalConfiguration {

  private LocalConfiguration() {}

  /** Throws the first error in it, with its place. */
  static Configuration load(Options options) throws IOException {
    List<Path> files = options.files.isEmpty() ? Loader.defaultFiles() : options.files;
    return PeersFile.applied(Loader.loadAtStart(files, null).valid(), files);
  }
}
