package dev.koi.services.units;

import dev.koi.config.file.DurableFiles;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.FolderScan;
import dev.koi.services.template.GroupFolders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Makes the drop-ins on this machine agree with the services in the node's folders. For one thread;
 * it blocks.
 */
public final class UnitBlocks {

  /** It lies beside the programs koi and koinode. */
  private static final String PROGRAM = "koi-unblock-units";

  private static final String RETRY = "correct that; koinode tries again each minute";
  private static final int MAX_LINKS = 40;

  private record Known(ServiceOptions options, ServiceUnits units) {}

  private final Path launcher;
  private final Function<IOException, String> cause;
  private final Map<Path, Known> known = new HashMap<>();
  private boolean mustReload;

  /**
   * Nothing is read yet.
   *
   * @param launcher koi or koinode, as it was called
   * @param cause says what an I/O error means
   */
  public UnitBlocks(Path launcher, Function<IOException, String> cause) {
    this.launcher = launcher.toAbsolutePath();
    this.cause = cause;
  }

  /** The next update asks again about unchanged services, since their units may have changed. */
  public void forget() {
    known.clear();
  }

  /** Returns what is not blocked, and why. */
  public List<Finding> update(GroupFolders groups) {
    List<Finding> findings = new ArrayList<>();
    List<Path> unknown = new ArrayList<>();
    List<ServiceUnits> services = services(groups, unknown, findings);
    List<UnitBlock> blocks = UnitBlock.of(services);
    Path state = Path.of(groups.configuration().node().stateDir()).toAbsolutePath().normalize();
    List<Path> wanted = new ArrayList<>();
    for (UnitBlock block : blocks) {
      wanted.add(block.file());
      try {
        Map<Path, String> files = block.files(state, program());
        wanted.addAll(files.keySet());
        for (Map.Entry<Path, String> file : files.entrySet()) {
          write(block, file.getKey(), file.getValue());
        }
      } catch (IOException e) {
        findings.add(notBlocked(block, cause.apply(e)));
      }
    }
    try {
      removeOthers(wanted, UnitBlock.header(state), unknown, services);
      if (mustReload) {
        Systemctl.reload();
        mustReload = false;
      }
    } catch (IOException e) {
      findings.add(
          ProblemKind.UNIT_NOT_BLOCKED.of(
              "koi's drop-ins for systemd are not up to date: " + cause.apply(e), RETRY));
    }
    return findings;
  }

  /** {@code unknown} gets the folders whose units cannot be told now. Their drop-ins stay. */
  private List<ServiceUnits> services(
      GroupFolders groups, List<Path> unknown, List<Finding> findings) {
    List<ServiceUnits> services = new ArrayList<>();
    for (Map.Entry<String, Path> entry : groups.all().entrySet()) {
      GroupName group = new GroupName(entry.getKey());
      Path folder = entry.getValue().normalize();
      List<FolderScan.Service> found = List.of();
      try {
        found = Files.notExists(folder) ? found : FolderScan.of(folder).services();
      } catch (IOException _) {
        unknown.add(folder); // the runner reports that, and also a faulty service.conf
      }
      for (FolderScan.Service service : found) {
        if (!service.conf().errors().isEmpty()) {
          unknown.add(service.path());
          continue;
        }
        try {
          services.add(unitsOf(group, service));
        } catch (IOException e) {
          unknown.add(service.path());
          String text =
              "koi cannot tell which units would start %s without it: %s"
                  .formatted(service.name(), cause.apply(e));
          findings.add(
              ProblemKind.UNIT_NOT_BLOCKED
                  .of(text, RETRY)
                  .inGroup(group)
                  .ofService(service.name())
                  .asNotice());
        }
      }
    }
    return services;
  }

  private ServiceUnits unitsOf(GroupName group, FolderScan.Service service) throws IOException {
    ServiceOptions options = service.conf().options();
    Known before = known.get(service.path());
    if (before != null && before.options.equals(options) && before.units.group().equals(group)) {
      return before.units;
    }
    ServiceUnits units = ServiceUnits.find(group, service.name(), service.path(), options);
    for (UnitFacts unit : units.units()) {
      // It has failed because koi stopped its server, and would be listed so until the next boot.
      if (unit.failed() && units.kind() == ServiceUnits.Kind.DATABASE) {
        Systemctl.resetFailed(unit.id());
      }
    }
    known.put(service.path(), new Known(options, units));
    return units;
  }

  /**
   * Only the links to the launcher itself are followed. A link to its folder, such as /opt/koi,
   * leads to the next version after an upgrade.
   */
  private Path program() throws IOException {
    Path file = launcher;
    for (int links = 0; links < MAX_LINKS && Files.isSymbolicLink(file); links++) {
      file = file.resolveSibling(Files.readSymbolicLink(file));
    }
    Path program = file.resolveSibling(PROGRAM);
    return Files.exists(program.normalize()) ? program.normalize() : program.toRealPath();
  }

  private void write(UnitBlock block, Path file, String text) throws IOException {
    if (!Files.exists(file) || !read(file).equals(text)) {
      Path folder = file.resolveSibling("");
      if (Files.notExists(folder)) {
        DurableFiles.makeFolders(folder);
        DurableFiles.setMode(folder, DurableFiles.PUBLIC_EXECUTABLE);
      }
      DurableFiles.write(file, text, DurableFiles.PUBLIC);
      mustReload = true;
    } else if (file.equals(block.file())
        && !isRead(block.unit(), file)
        && !isRead(Systemctl.show(block.unit().id()), file)) {
      mustReload = true; // an earlier process has ended before its reload
    }
  }

  private static boolean isRead(UnitFacts unit, Path dropIn) {
    return !unit.loaded()
        || unit.dropIns().stream().anyMatch(path -> path.endsWith("/" + dropIn.getFileName()));
  }

  /** Another node on this machine, such as a witness, has another header. */
  private void removeOthers(
      List<Path> wanted, String header, List<Path> unknown, List<ServiceUnits> services)
      throws IOException {
    for (Path file : installed()) {
      String text = wanted.contains(file) ? "" : read(file);
      if (text.startsWith(header)
          && unknown.stream().noneMatch(folder -> UnitBlock.isFor(text, folder))
          && !awaitsPackage(file, text, services)) {
        Files.delete(file);
        if (wanted.stream().noneMatch(other -> unitOf(other).equals(unitOf(file)))) {
          Files.deleteIfExists(UnitBlock.loginFile(unitOf(file)));
        }
        mustReload = true;
        Path folder = file.resolveSibling("");
        if (FolderScan.list(folder).isEmpty()) {
          Files.delete(folder);
        }
      }
    }
  }

  /** A database's package starts its unit as soon as it is installed again. */
  private static boolean awaitsPackage(Path dropIn, String text, List<ServiceUnits> services)
      throws IOException {
    if (services.stream()
        .filter(one -> one.kind() == ServiceUnits.Kind.DATABASE)
        .noneMatch(one -> UnitBlock.isFor(text, one.folder()))) {
      return false;
    }
    UnitFacts facts = Systemctl.show(unitOf(dropIn));
    return !facts.loaded() || facts.isGenerated(); // from the init script that a removal leaves
  }

  private static String unitOf(Path dropIn) {
    return dropIn.getName(dropIn.getNameCount() - 2).toString().replaceFirst("\\.d$", "");
  }

  private static List<Path> installed() throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path folder : FolderScan.list(UnitBlock.UNIT_FOLDER)) {
      if (folder.toString().endsWith(".d")
          && Files.isDirectory(folder)
          && Files.isReadable(folder)) {
        try (DirectoryStream<Path> found =
            Files.newDirectoryStream(folder, UnitBlock.FILE_PREFIX + "*.conf")) {
          found.forEach(files::add);
        }
      }
    }
    return files;
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }

  private static Finding notBlocked(UnitBlock block, String cause) {
    String unit = block.unit().id();
    return ProblemKind.UNIT_NOT_BLOCKED
        .of(
            "systemd can start %s without koi: %s".formatted(unit, cause),
            "let koinode write to %s, or keep %s from starting at boot"
                .formatted(UnitBlock.UNIT_FOLDER, unit))
        .inGroup(block.service().group())
        .noticeUnless(block.unit().wanted());
  }
}
