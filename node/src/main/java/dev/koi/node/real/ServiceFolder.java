package dev.koi.node.real;

import dev.koi.core.message.Action;
import dev.koi.core.message.DefinitionDrift;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.log.Words;
import dev.koi.node.port.Event;
import dev.koi.services.Defect;
import dev.koi.services.FolderScan;
import dev.koi.services.ScriptFile;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceDigester;
import dev.koi.services.ServiceMarker;
import dev.koi.services.TemplateStamp;
import dev.koi.services.definition.Redaction;
import dev.koi.services.template.GroupStorage;
import dev.koi.services.template.TemplateCatalog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the services folder (the original's rules: contract, section 3). */
public final class ServiceFolder {

  /**
   * How much of a script is hashed. Scripts are shorter; a big binary that serves as one would cost a
   * second at each look, so that beyond this its length and time of change stand for the rest.
   */
  private static final int HASHED_BYTES = 1024 * 1024;

  private final GroupName group;
  private final Path folder;
  private final Path workingDir;
  private final ServiceConfigurer configurer;
  private final RemovedServices removed = new RemovedServices();
  private final ServiceConfEdits edits = new ServiceConfEdits();

  /**
   * @param workingDir service.workingdir: where single executables run
   * @param guard koi-guard, which users, roles and types need; null if it is not installed
   */
  public ServiceFolder(GroupName group, Path folder, Path workingDir, RealScripts.@Nullable Home guard) {
    this.configurer = new ServiceConfigurer(group, guard);
    this.group = group;
    this.folder = folder.toAbsolutePath();
    this.workingDir = workingDir.toAbsolutePath();
  }

  Path path() {
    return folder;
  }

  /** What it holds now, by name. It blocks. */
  public Event.Look scan() {
    try {
      FolderScan scan = FolderScan.of(folder);
      List<ServiceSpec> services = new ArrayList<>();
      List<ServiceProblem> problems = new ArrayList<>(scan.problems());
      GroupStorage storage = new GroupStorage(scan.services().stream().map(GroupStorage.Member::of).toList());
      for (FolderScan.Service service : edits.review(scan.services())) {
        ServiceSpec configured = configurer.configure(spec(service), service, problems);
        services.add(
            configured
                .withGroupVariables(storage.scriptVariables(service.name().text()))
                .withReloadedVariables(reloadedVariables(service.path())));
        reportEdits(service.path(), problems);
      }
      List<String> complaints = new ArrayList<>(scan.notes());
      problems.forEach(problem -> complaints.add(problem.text() + "; " + problem.advice()));
      List<ServiceDigest> digests = ServiceDigester.of(folder, scan, complaints);
      Redaction secrets = secretFiles(scan, complaints);
      List<ServiceSpec> copies = new ArrayList<>();
      for (FolderScan.Service copy : removed.copies(folder, scan.services(), complaints)) {
        copies.add(configurer.configure(spec(copy), copy, new ArrayList<>()));
      }
      return new Event.Found(group, services, complaints, problems, digests, secrets, copies);
    } catch (IOException e) {
      boolean missing = Files.notExists(folder, LinkOption.NOFOLLOW_LINKS);
      String cause = missing ? " does not exist" : " cannot be read: " + Words.of(e);
      return new Event.Unread(group, "the services folder " + folder + cause, missing);
    }
  }

  /** No reload follows an edit by hand, so only a restart puts that into force. */
  private static List<String> reloadedVariables(Path service) throws IOException {
    ServiceMarker marker = ServiceMarker.read(service);
    return marker == null || marker.editedIn(service).contains(ServiceConf.FILE_NAME)
        ? List.of()
        : TemplateCatalog.reloadedVariables(
            TemplateStamp.read(service).map(TemplateStamp::template).orElse(""));
  }

  /** An edit in an emergency must work, so the service goes on running. */
  private static void reportEdits(Path service, List<ServiceProblem> problems) throws IOException {
    ServiceMarker marker = ServiceMarker.read(service);
    List<String> edited = marker == null ? List.of() : marker.editedIn(service);
    for (String name : edited) {
      if (marker != null && !marker.hasContent(service, name)) {
        problems.add(DefinitionDrift.problem(service.toString(), edited));
        return;
      }
    }
    if (!edited.isEmpty()) {
      problems.add(DefinitionDrift.otherModes(service.toString(), edited));
    }
  }

  private static Redaction secretFiles(FolderScan scan, List<String> complaints) {
    Redaction all = Redaction.NONE;
    for (FolderScan.Service service : scan.services()) {
      try {
        all = all.and(Redaction.ofFilesIn(service.path()));
      } catch (IOException e) {
        complaints.add("the secret files of " + service.name() + " may show in its output: " + Words.of(e));
      }
    }
    return all;
  }

  private ServiceSpec spec(FolderScan.Service service) throws IOException {
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    Map<Path, Script> hashed = new HashMap<>(); // a single executable serves all actions
    for (Map.Entry<Action, ScriptFile> entry : service.scripts().entrySet()) {
      Path path = entry.getValue().path();
      Script script = hashed.containsKey(path) ? hashed.get(path) : script(entry.getValue());
      hashed.put(path, script);
      scripts.put(entry.getKey(), script);
    }
    Path runsIn = service.single() ? workingDir : service.path();
    return new ServiceSpec(
        service.name(), service.priority(), service.single(), runsIn.toString(), scripts, service.disabled());
  }

  static Script script(ScriptFile file) throws IOException {
    String path = file.path().toString();
    Defect defect = file.defect();
    String cause = defect == null ? null : defect.cause();
    if (!file.executable()) {
      return new Script(path, 0, 0, "", false, cause);
    }
    try {
      Map<String, Object> facts = Files.readAttributes(file.path(), "unix:dev,ino");
      return new Script(path, number(facts, "dev"), number(facts, "ino"), hash(file.path()), true, cause);
    } catch (NoSuchFileException _) {
      return Script.whatever(path); // removed just now, which the next scan will find
    }
  }

  private static long number(Map<String, Object> facts, String name) throws IOException {
    if (facts.get(name) instanceof Number number) {
      return number.longValue();
    }
    throw new IOException("its file system does not tell its " + name);
  }

  private static String hash(Path file) throws IOException {
    MessageDigest digest = sha256();
    try (InputStream in = Files.newInputStream(file)) {
      digest.update(in.readNBytes(HASHED_BYTES));
    }
    long size = Files.size(file);
    if (size <= HASHED_BYTES) {
      return HexFormat.of().formatHex(digest.digest());
    }
    digest.update(ByteBuffer.allocate(Long.BYTES).putLong(size).flip());
    return HexFormat.of().formatHex(digest.digest()) + "-" + Files.getLastModifiedTime(file).toMillis();
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
