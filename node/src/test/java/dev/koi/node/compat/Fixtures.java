package dev.koi.node.compat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** Access to the files that a release wrote. */
public enum Fixtures {
  LEVEL1,
  LEVEL2,
  LEVEL3,
  LEVEL4,
  LEVEL5,
  LEVEL6,
  LEVEL7;

  public Path resolve(String name) {
    return Path.of("..", "test", "fixtures", folderName(), name);
  }

  String folderName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The bytes of a fixture as the release wrote them; large ones are stored compressed. */
  public byte[] read(String name) throws IOException {
    Path compressed = resolve(name + ".gz");
    if (!Files.exists(compressed)) {
      return Files.readAllBytes(resolve(name));
    }
    try (InputStream in = new GZIPInputStream(Files.newInputStream(compressed))) {
      return in.readAllBytes();
    }
  }

  /** The names of the files below a folder of the fixtures, relative to it and without ".gz". */
  List<String> files(String folder) throws IOException {
    Path root = resolve(folder);
    try (Stream<Path> paths = Files.walk(root)) {
      return paths
          .filter(Files::isRegularFile)
          .map(path -> root.relativize(path).toString().replaceFirst("\\.gz$", ""))
          .sorted()
          .toList();
    }
  }

  /** Copies a folder of the fixtures: opening a journal may write to it. */
  Path copy(String folder, Path target) throws IOException {
    for (String name : files(folder)) {
      Files.createDirectories(target.resolve(name).getParent());
      Files.write(target.resolve(name), read(folder + "/" + name));
    }
    return target;
  }
}
