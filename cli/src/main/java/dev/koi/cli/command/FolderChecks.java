package dev.koi.cli.command;

import dev.koi.cli.render.Problems;
import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.config.KeyBook;
import dev.koi.config.KeyChange;
import dev.koi.config.KeyRow;
import dev.koi.config.Problem;
import dev.koi.config.Severity;
import dev.koi.config.info.Position;
import dev.koi.config.recovery.RecoveryRequest;
import dev.koi.config.recovery.StoreFolder;
import dev.koi.core.agreed.GroupLimits;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.services.FolderScan;
import dev.koi.services.ScriptFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the folder of each group that may run on this node. What is wrong in a folder is never
 * an error: a node starts without it, and a file is often checked elsewhere than it is used.
 */
final class FolderChecks {

  private final List<Path> files;
  private final Configuration configuration;
  private final SortedMap<GroupName, GroupConfig> named;
  private final KeyBook book;
  private final List<Problem> problems = new ArrayList<>();
  private final ServiceConfChecks serviceConfs;
  private final LapseRules lapseRules;

  /**
   * For these files.
   *
   * @param host this node's name unless the files have one; null: unknown
   */
  FolderChecks(List<Path> files, Configuration configuration, @Nullable NodeName host) {
    this.files = files;
    this.configuration = configuration;
    this.lapseRules = new LapseRules(configuration);
    this.serviceConfs = new ServiceConfChecks(configuration, lapseRules);
    this.book = KeyBook.read(files);
    NodeName self = configuration.node().name() == null ? host : configuration.node().name();
    named = configuration.groups().named();
    named.values().removeIf(group -> self != null && !group.spec().allows(self));
  }

  List<Problem> run() {
    flatFolder();
    storeFolder();
    named.forEach((name, group) -> {
      String key = "group." + name + ".folder";
      Path folder = Path.of(group.folder());
      try {
        if (group.type() == GroupSpec.Type.PACKAGE) {
          lapseRules.addPackage(name);
          controlScript(key, folder.resolve(name.text()));
        } else if (services(name, key, folder) == 0) {
          report(key, Severity.WARNING, folder + " has no services");
        }
      } catch (IOException e) {
        unreadable(key, folder, e, "this node cannot run " + name);
      }
    });
    return List.copyOf(problems);
  }

  /**
   * Those in the service.conf files, after {@link #run}. A node starts in spite of their errors.
   */
  List<Problem> serviceProblems() {
    return serviceConfs.problems();
  }

  /** What a cut cannot end in time, after {@link #run}. */
  List<String> leaseGaps() {
    return serviceConfs.gaps();
  }

  /** Which groups are suspended and which are demoted, after {@link #run}. */
  List<String> lapseRules() {
    return lapseRules.lines();
  }

  /** Only where the state folder can be read, and no recovery is about to replace the store. */
  private void storeFolder() {
    Path state = Path.of(configuration.node().stateDir());
    StoreFolder store = StoreFolder.in(state);
    if (!configuration.cluster().hasStore()
        || !configuration.node().elector()
        || !Files.isReadable(store.path())
        || Files.exists(RecoveryRequest.file(state))) {
      return;
    }
    try {
      String mismatch = store.mismatch(configuration.cluster());
      if (mismatch != null) {
        report(
            "store.backend",
            Severity.WARNING,
            "koinode will not start: " + mismatch.replace("\n", "; "));
      }
    } catch (IOException e) {
      unreadable("node.state_dir", store.path(), e, "its backend is not checked");
    }
  }

  private void flatFolder() {
    String key =
        row("group.default.folder").file() == null ? "service.folder" : "group.default.folder";
    Path folder = Path.of(configuration.service().folder());
    try {
      if (services(GroupName.DEFAULT, key, folder) > 0) {
        countDefault(key, folder);
      }
    } catch (IOException e) {
      if (configuration.groups().named().isEmpty()) {
        unreadable(key, folder, e, "no service starts on this node");
      } else if (!(e instanceof NoSuchFileException)) {
        unreadable(key, folder, e, "this node cannot run default");
      }
    }
  }

  /** Only the folder tells whether {@code default} is one more group. */
  private void countDefault(String key, Path folder) {
    boolean store = configuration.cluster().hasStore();
    int limit = store ? GroupLimits.PER_NODE : GroupLimits.WITHOUT_STORE;
    if (named.size() >= limit) {
      report(
          key,
          Severity.ERROR,
          "the services in %s are the group default, which is one too many: %s at most %d groups"
              .formatted(
                  folder, store ? "a node runs" : "a cluster without cluster.electors has", limit));
    }
  }

  private int services(GroupName group, String key, Path folder) throws IOException {
    FolderScan scan = FolderScan.of(folder);
    scan.problems().forEach(p -> report(key, Severity.WARNING, p.text() + "; " + p.advice()));
    serviceConfs.check(group, scan);
    return scan.services().size();
  }

  private void controlScript(String key, Path path) throws IOException {
    ScriptFile script = ScriptFile.inspect(path);
    if (script == null) {
      throw new NoSuchFileException(path.toString());
    }
    var defect = script.defect();
    if (defect != null) {
      report(
          key,
          Severity.WARNING,
          path + " cannot be run: " + defect.cause() + "; " + defect.remedy());
    }
  }

  private void unreadable(String key, Path folder, IOException e, String consequence) {
    String text =
        e instanceof AccessDeniedException
            ? folder + " is not open to you: unless it is to the daemon's user, " + consequence
            : Problems.of(e) + ": " + consequence;
    report(key, Severity.WARNING, text);
  }

  private void report(String key, Severity severity, String text) {
    KeyRow row = row(key);
    Position at = row.file() == null ? sectionOf(key) : new Position(row.file(), row.line(), 1);
    problems.add(new Problem(severity, at.file(), at.line(), at.column(), key + ": " + text));
  }

  /** Where to point for a key that is not written. */
  private Position sectionOf(String key) {
    String[] parts = key.split("\\.", -1);
    Position section = parts.length == 3 ? book.sectionOf(new GroupName(parts[1])) : null;
    return section == null ? new Position(files.getFirst().toString(), 1, 1) : section;
  }

  private KeyRow row(String key) {
    try {
      return book.row(key);
    } catch (KeyChange.Refused e) {
      throw new IllegalStateException(e);
    }
  }
}
