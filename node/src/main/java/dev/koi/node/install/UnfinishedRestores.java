package dev.koi.node.install;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.services.ServiceConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** Has a file in the state folder for each service whose drill may have left a restored copy. */
record UnfinishedRestores(Path stateDir) {

  private static final String PREFIX = "drill-copy.";

  /** Returns the file, which is to be deleted once the copy is gone. */
  Path add(GroupName group, ProbeCall.Service service) throws IOException {
    return Files.write(
        stateDir.resolve(PREFIX + group + "." + service.name()),
        List.of(group.text(), service.name().text(), service.folder()),
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.SYNC);
  }

  List<Path> files() throws IOException {
    if (Files.notExists(stateDir)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(stateDir)) {
      return all.filter(file -> file.getFileName().toString().startsWith(PREFIX)).toList();
    }
  }

  /** A call with the file's service, as that is installed now. */
  static ProbeCall read(Path file) throws IOException {
    List<String> lines = Files.readAllLines(file);
    if (lines.size() != 3 || !Files.isDirectory(Path.of(lines.getLast()))) {
      throw new IOException("it names no installed service");
    }
    String folder = lines.getLast();
    var service =
        new ProbeCall.Service(
            new ServiceName(lines.get(1)), folder, ServiceConf.read(Path.of(folder)).options());
    return ProbeCall.local(
        new GroupName(lines.getFirst()), List.of(service), ProbeCall.Step.VERIFY, "0", "");
  }
}
