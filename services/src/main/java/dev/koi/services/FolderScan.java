package dev.koi.services;

import dev.koi.config.info.Mistake;
import dev.koi.core.message.Action;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceProblem.Impact;
import dev.koi.core.name.ServiceName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One reading of the services folder: its services, and what in it is ignored or cannot be run. */
public final class FolderScan {

  /**
   * Begins the name of a folder that {@code koi service add} is still writing. It is not worth a
   * note.
   */
  public static final String STAGING_PREFIX = ".koi-new.";

  /** Of what a removed service has left. It is put back when the service is added again. */
  public static final String REMOVED_PREFIX = ".removed.";

  /** One or two digits and a hyphen are the priority. */
  private static final Pattern NAME = Pattern.compile("(?:(\\d{1,2})-)?(.+)", Pattern.DOTALL);

  /** Hidden files, and what editors, package managers and administrators set aside on purpose. */
  static final Pattern SET_ASIDE =
      Pattern.compile(
          "(?s)\\..*|.*~|#.*#|.*\\.(bak|old|new|orig|tmp|off|disabled|sample|example|dpkg-\\w+|rpm\\w+)");

  private static final Pattern DOCUMENT =
      Pattern.compile("(?i)readme|license|copying|notes|todo|makefile");
  static final List<String> SCRIPT_SUFFIXES = List.of(".sh", ".bash", ".py", ".pl", ".rb");

  /**
   * A service in the folder.
   *
   * @param single one executable for all actions, instead of a folder
   * @param scripts the executable ones, and a {@code demote} or {@code stop} that a demotion
   *     depends on
   * @param conf its service.conf, whose errors are not among the {@link #problems}
   * @param slips those of the folder, apart from those of its service.conf; not among them either
   */
  public record Service(
      ServiceName name,
      @Nullable Integer priority,
      Path path,
      boolean single,
      Map<Action, ScriptFile> scripts,
      boolean disabled,
      ServiceConf conf,
      List<Mistake> slips) {

    private Service with(ServiceConf other) {
      return new Service(name, priority, path, single, scripts, disabled, other, slips);
    }

    /** The same with a service.conf that is not to be used, for these reasons. */
    public Service refused(List<Mistake> errors) {
      ServiceConf refused =
          new ServiceConf(
              conf.options(), true, conf.errors(), List.of(), conf.positions(), List.of());
      return new Service(
          name, priority, path, single, scripts, disabled, refused.withErrors(errors), List.of());
    }
  }

  private final List<Service> services = new ArrayList<>();
  private final List<ServiceProblem> problems = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final Map<ServiceName, Path> taken = new HashMap<>();

  private FolderScan() {}

  /**
   * Reads the folder. It blocks.
   *
   * @throws IOException if an entry cannot be inspected: it must not count as removed then
   */
  public static FolderScan of(Path folder) throws IOException {
    FolderScan scan = new FolderScan();
    for (Path entry : list(folder)) {
      scan.read(entry);
    }
    scan.findConflicts();
    return scan;
  }

  private void findConflicts() {
    Map<String, ServiceConf> confs = new TreeMap<>();
    services.stream()
        .filter(s -> s.conf().applies())
        .forEach(s -> confs.put(s.path().toString(), s.conf()));
    services.replaceAll(service -> {
      if (!service.conf().applies()) {
        return service;
      }
      Map<String, ServiceConf> others = new TreeMap<>(confs);
      others.remove(service.path().toString());
      return service.with(
          service.conf().withErrors(ServiceConflicts.inGroup(service.conf(), others)));
    });
  }

  private static ServiceConf checkRole(ServiceConf conf, Map<Action, ScriptFile> scripts) {
    boolean unstoppable =
        conf.errors().isEmpty()
            && conf.options().type() instanceof ServiceType.Scripts
            && conf.options().role() == ServiceRole.STANDBY
            && !scripts.containsKey(Action.STOP);
    return unstoppable
        ? conf.withErrors(List.of(conf.mistake("role", "role standby needs a stop script")))
        : conf;
  }

  /** Why a script is of no use with these settings; null if it is run. */
  private static @Nullable String whyUnused(Action action, ServiceOptions options) {
    if (options.ranksOnly() && action == Action.FAILED) {
      return "with on_failure rank the service never counts as failed";
    }
    if (!(options.type() instanceof ServiceType.Scripts)) {
      return action == Action.FAILED ? null : "the service has type " + options.type().word();
    }
    boolean promotes = action == Action.PROMOTE || action == Action.DEMOTE;
    return promotes && options.role() == ServiceRole.STANDBY
        ? "the service has role standby"
        : null;
  }

  /** In the order of their file names. */
  public List<Service> services() {
    return List.copyOf(services);
  }

  /** Entries that look like a service or a script, and will not run. */
  public List<ServiceProblem> problems() {
    return List.copyOf(problems);
  }

  /** Ignored entries that nobody expects to run, such as a README or a backup. */
  public List<String> notes() {
    return List.copyOf(notes);
  }

  /** Whether nobody expects a file of this name to run. */
  public static boolean isSetAside(String name) {
    return SET_ASIDE.matcher(name).matches()
        || DOCUMENT.matcher(name.replaceFirst("\\.(md|txt|rst)$", "")).matches();
  }

  public static List<Path> list(Path folder) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
      stream.forEach(entries::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    entries.sort(Comparator.comparing(entry -> entry.getFileName().toString()));
    return entries;
  }

  private void read(Path entry) throws IOException {
    String fileName = entry.getFileName().toString();
    if (fileName.startsWith(STAGING_PREFIX)
        || fileName.startsWith(REMOVED_PREFIX)
        || fileName.equals(ServiceDigester.NODE_SPECIFIC_FILE)) {
      return;
    }
    if (fileName.indexOf('.') >= 0 || SET_ASIDE.matcher(fileName).matches()) {
      ignore(entry, fileName);
      return;
    }
    Matcher parts = NAME.matcher(fileName);
    if (!parts.matches()) {
      throw new IllegalStateException("a file without a name: " + entry);
    }
    ServiceName name = new ServiceName(parts.group(2));
    Integer priority = parts.group(1) == null ? null : Integer.valueOf(parts.group(1));
    Path first = taken.get(name);
    if (first != null) {
      String text = entry + " is ignored: " + first.getFileName() + " is the service " + name;
      problems.add(
          ServiceProblem.of(ProblemKind.SCRIPT_IGNORED.of(text, "rename or remove one of them"))
              .from(entry.toString()));
      return;
    }
    BasicFileAttributes attributes = attributes(entry);
    boolean single = attributes == null || !attributes.isDirectory();
    ServiceConf conf = single ? ServiceConf.NONE : ServiceConf.read(entry);
    Map<Action, ScriptFile> scripts =
        single ? singleScript(entry, fileName) : scriptsIn(entry, conf.options());
    if (!single || !scripts.isEmpty()) {
      boolean disabled = !single && attributes(entry.resolve("disabled")) != null;
      conf.warnings().forEach(warning -> notes.add(warning.toString()));
      conf = ReplicaScripts.inspect(entry, checkRole(conf, scripts), problems);
      conf =
          conf.checkedAgainst(file -> Files.exists(entry.resolve(file), LinkOption.NOFOLLOW_LINKS));
      List<Mistake> slips = List.of();
      if (!single) {
        ServiceSlips finder = new ServiceSlips(entry, scripts);
        conf = conf.withSlips(finder.misnamedConf());
        slips = finder.ofFolder(conf);
      }
      taken.put(name, entry);
      services.add(new Service(name, priority, entry, single, scripts, disabled, conf, slips));
    }
  }

  private void ignore(Path entry, String fileName) {
    if (fileName.indexOf('.') < 0) {
      notes.add(entry + " is ignored: an editor's backup");
      return;
    }
    String text = entry + " is ignored: a service's name has no period";
    if (!SET_ASIDE.matcher(fileName).matches() && looksLikeService(entry, fileName)) {
      String advice =
          "rename it without the period; if it is not a service, move it out of the folder";
      problems.add(
          ServiceProblem.of(ProblemKind.SCRIPT_IGNORED.of(text, advice)).from(entry.toString()));
    } else {
      notes.add(text);
    }
  }

  private static boolean looksLikeService(Path entry, String fileName) {
    if (!Files.isDirectory(entry)) {
      return Files.isExecutable(entry) || SCRIPT_SUFFIXES.stream().anyMatch(fileName::endsWith);
    }
    return List.of(Action.values()).stream()
        .anyMatch(action -> Files.exists(entry.resolve(action.word())));
  }

  private Map<Action, ScriptFile> singleScript(Path entry, String fileName) throws IOException {
    Map<Action, ScriptFile> scripts = new EnumMap<>(Action.class);
    ScriptFile file = ScriptFile.inspect(entry);
    if (file == null) {
      return scripts;
    }
    if (file.executable()) {
      List.of(Action.values()).forEach(action -> scripts.put(action, file));
    } else if (DOCUMENT.matcher(fileName).matches()) {
      notes.add(entry + " is ignored: it is not executable");
      return scripts;
    }
    report(file, file.executable(), Impact.DEGRADED);
    return scripts;
  }

  /**
   * A file that is not executable counts as absent, and so succeeds. That must not confirm a
   * demotion (SAFETY R5): where there is something to demote, {@code demote} and {@code stop} stay
   * in the service, and fail.
   */
  private Map<Action, ScriptFile> scriptsIn(Path folder, ServiceOptions options)
      throws IOException {
    Map<Action, ScriptFile> files = new EnumMap<>(Action.class);
    for (Action action : Action.values()) {
      ScriptFile file = ScriptFile.inspect(folder.resolve(action.word()));
      if (file == null) {
        reportMisnamed(folder, action);
      } else if (whyUnused(action, options) != null) {
        String text = file.path() + " is ignored: " + whyUnused(action, options);
        problems.add(
            ServiceProblem.of(ProblemKind.SCRIPT_IGNORED.of(text, "remove it"))
                .from(file.path().toString()));
      } else {
        files.put(action, file);
      }
    }
    boolean promotable =
        isExecutable(files.get(Action.PROMOTE))
            || isExecutable(files.get(Action.DEMOTE))
            || options.role() == ServiceRole.MASTER;
    Action demotes = files.containsKey(Action.DEMOTE) ? Action.DEMOTE : Action.STOP;
    Map<Action, ScriptFile> scripts = new EnumMap<>(Action.class);
    files.forEach((action, file) -> {
      boolean kept =
          file.executable() || (promotable && (action == Action.DEMOTE || action == Action.STOP));
      if (kept) {
        scripts.put(action, file);
      }
      report(file, kept, promotable && action == demotes ? Impact.CANNOT_DEMOTE : Impact.DEGRADED);
    });
    return scripts;
  }

  private void reportMisnamed(Path folder, Action action) {
    for (String suffix : SCRIPT_SUFFIXES) {
      Path file = folder.resolve(action.word() + suffix);
      if (Files.exists(file)) {
        String text = file + " is ignored: the script must be named " + action.word();
        problems.add(
            ServiceProblem.of(ProblemKind.SCRIPT_IGNORED.of(text, "rename it to " + action.word()))
                .from(file.toString()));
      }
    }
  }

  private void report(ScriptFile file, boolean kept, Impact impact) {
    Defect defect = file.defect();
    if (defect != null) {
      String text = file.path() + (kept ? " cannot be run: " : " is ignored: ") + defect.cause();
      String consequence = impact == Impact.CANNOT_DEMOTE ? "; it cannot confirm a demotion" : "";
      problems.add(
          new ServiceProblem(
                  impact, ProblemKind.SCRIPT_UNUSABLE.of(text + consequence, defect.remedy()))
              .from(file.path().toString()));
    }
  }

  private static boolean isExecutable(@Nullable ScriptFile file) {
    return file != null && file.executable();
  }

  private static @Nullable BasicFileAttributes attributes(Path file) throws IOException {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class);
    } catch (NoSuchFileException _) {
      return null;
    }
  }
}
