package dev.koi.services.template;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds programs in PATH, in the system's folders, and in folders with a version in their name. */
final class ProgramFinder {

  private static final List<String> SYSTEM_FOLDERS =
      List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

  private final List<String> folders = new ArrayList<>();

  ProgramFinder(String pathVariable) {
    for (String folder : pathVariable.split(":", -1)) {
      if (folder.startsWith("/")) {
        folders.add(folder);
      }
    }
    folders.addAll(SYSTEM_FOLDERS);
  }

  /** The folders as a value for PATH. */
  String path() {
    return String.join(":", folders);
  }

  /** The absolute path. Links are kept, because programs such as redis-server go by their name. */
  Optional<Path> find(String program, List<String> patterns) throws IOException {
    List<Path> candidates = new ArrayList<>();
    if (program.contains("/")) {
      candidates.add(Path.of(program).toAbsolutePath().normalize());
    } else {
      folders.forEach(folder -> candidates.add(Path.of(folder, program)));
      for (String pattern : patterns) {
        expand(pattern).forEach(folder -> candidates.add(folder.resolve(program)));
      }
    }
    return candidates.stream()
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /** The end of an error message about something that is not installed. */
  static String installHint(@Nullable String debianPackage) {
    return debianPackage == null ? "" : " (on Debian: apt install " + debianPackage + ")";
  }

  /** The highest version first. */
  private static List<Path> expand(String pattern) throws IOException {
    List<Path> found = List.of(Path.of("/"));
    for (Path part : Path.of(pattern)) {
      List<Path> below = new ArrayList<>();
      for (Path folder : found) {
        if (!part.toString().contains("*")) {
          below.add(folder.resolve(part));
        } else if (Files.isDirectory(folder) && Files.isReadable(folder)) {
          try (DirectoryStream<Path> matches = Files.newDirectoryStream(folder, part.toString())) {
            matches.forEach(below::add);
          }
        }
      }
      found = below;
    }
    return found.stream().sorted(Comparator.comparing(ProgramFinder::padded).reversed()).toList();
  }

  private static String padded(Path path) {
    return NUMBER
        .matcher(path.toString())
        .replaceAll(number -> "0".repeat(9 - number.group().length()) + number.group());
  }
}
