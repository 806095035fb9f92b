package dev.koi.node.real;

import dev.koi.config.file.DurableFiles;
import dev.koi.core.message.Action;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.log.Words;
import dev.koi.services.FolderScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers the files of a group's services, and writes a hidden copy of one whose folder is
 * removed, so that its {@code stop} can still run. For one thread; it blocks.
 */
final class RemovedServices {
  /** Of a group. The services beyond it are not remembered. */
  private static final int MAX_BYTES = 1024 * 1024;

  /** A stop may have to wait for other services. */
  private static final Duration KEPT = Duration.ofHours(1);

  private Map<ServiceName, FolderImage> images = Map.of();

  /** The copies of the services that the previous scan had, and this one lacks. */
  List<FolderScan.Service> copies(
      Path folder, List<FolderScan.Service> present, List<String> complaints) {
    Map<ServiceName, FolderImage> missing = new TreeMap<>(images);
    images = new TreeMap<>();
    int bytes = 0;
    for (FolderScan.Service service : present) {
      // A scan in the middle of a removal may find no stop, and then the former image stays.
      FolderImage image = missing.remove(service.name());
      try {
        if (service.scripts().containsKey(Action.STOP) && bytes < MAX_BYTES) {
          image = FolderImage.of(service.path());
        }
      } catch (IOException e) {
        complaints.add(
            "no copy of " + service.path() + " is kept to stop it after a removal: " + Words.of(e));
      }
      if (image != null) {
        images.put(service.name(), image);
        bytes += image.bytes();
      }
    }
    List<FolderScan.Service> copies = List.of();
    try {
      copies = missing.isEmpty() ? copies : write(folder, missing);
      deleteOldCopies(folder);
    } catch (IOException e) {
      complaints.add("the copy of a removed service cannot be written or deleted: " + Words.of(e));
    }
    return copies;
  }

  private static List<FolderScan.Service> write(Path folder, Map<ServiceName, FolderImage> missing)
      throws IOException {
    Path copy = Files.createTempDirectory(folder, ServiceSpec.COPY_PREFIX);
    for (FolderImage image : missing.values()) {
      image.writeInto(copy);
    }
    DurableFiles.setMode(copy, DurableFiles.PUBLIC_EXECUTABLE);
    return FolderScan.of(copy).services();
  }

  private static void deleteOldCopies(Path folder) throws IOException {
    for (Path entry : FolderScan.list(folder)) {
      if (entry.getFileName().toString().startsWith(ServiceSpec.COPY_PREFIX)
          && Files.getLastModifiedTime(entry).toInstant().plus(KEPT).isBefore(Instant.now())) {
        DurableFiles.deleteTree(entry);
      }
    }
  }
}
