package dev.koi.cli.command;

import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.setup.Privileges;
import dev.koi.config.Bounds;
import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.config.EtcdInstallation;
import dev.koi.config.HostName;
import dev.koi.config.KeptName;
import dev.koi.config.KeyBook;
import dev.koi.config.KeyChange;
import dev.koi.config.KeyRow;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.PeersFile;
import dev.koi.config.Problem;
import dev.koi.config.Severity;
import dev.koi.config.doctor.Machine;
import dev.koi.config.keys.KeyFile;
import dev.koi.config.tls.CredentialFiles;
import dev.koi.config.tls.CredentialFiles.Kind;
import dev.koi.core.name.NodeName;
import dev.koi.services.GatewayInterface;
import dev.koi.wire.api.ExitCode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code koi config check}: every problem, then what the configuration promises. */
@Command
final class ConfigCheck implements Callable<Integer>, Documented {

  private static final String ONLY_GROUPS =
      ": `koi reconfigure` refuses this file, and a node that starts with it leaves out the faulty groups";

  private static final String SLIPS =
      " in names, units or folders: a node still starts, but does not run what you probably mean";

  private final Options options;
  private final World world;
  private @Nullable NodeName host;
  private final List<Problem> problems = new ArrayList<>();

  ConfigCheck(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  @Override
  public Page page() {
    return new Page(Purpose.FILES,
        "Checks a configuration. Prints all problems with file, line and column, then what it promises about"
            + " a failover. A key file that cannot be used and a group's class that this machine cannot hold"
            + " are errors, so run it on the node itself. It also lists the optional privileges that koinode"
            + " would lack if you started it.",
        "koi config check",
        "koi config check -f /etc/koi/koi.conf");
  }

  @Override
  public Integer call() {
    List<Path> files = ConfigKeys.files(options);
    Configuration configuration = load(files);
    List<Problem> ofServices = List.of();
    List<String> gaps = List.of();
    List<String> lapseRules = List.of();
    if (configuration != null) {
      keyFile(files, configuration.cluster().keyfile());
      String gateway = configuration.cluster().gateway();
      if (gateway != null && GatewayInterface.find(gateway) == null) {
        String text =
            "the gateway " + gateway + " is on no Ethernet subnet here; `ip route` shows the router";
        told(files, "cluster.tiebreak", Severity.WARNING, text);
      }
      EtcdConfig etcd = configuration.cluster().etcd();
      if (etcd != null && configuration.node().elector()) {
        etcd.credentials().files().forEach((key, file) -> etcdFile(files, key, file));
        etcdModule(files);
      }
      if (configuration.node().runner()) {
        FolderChecks folders = new FolderChecks(files, configuration, host);
        folders.run().stream().filter(this::isNew).forEach(problems::add);
        ofServices = folders.serviceProblems();
        gaps = folders.leaseGaps();
        lapseRules = folders.lapseRules();
      }
    }
    boolean starts = errors() == 0;
    String lacks = configuration == null || !starts ? null : Machine.here().lacks(configuration);
    if (lacks != null) {
      problems.add(new Problem(Severity.ERROR, files.getFirst().toString(), 1, 1, lacks));
    }
    long ofFiles = errors();
    problems.addAll(ofServices);
    long ofServiceConfs = errors() - ofFiles;
    long ofCertificates = configuration == null ? 0 : credentials(files, configuration);
    problems.replaceAll(problem -> problem.suspicion().isSlip() ? problem.asError() : problem);
    long slips = problems.stream().filter(problem -> problem.suspicion().isSlip()).count();
    int code = errors() + slips == 0 ? ExitCode.DONE : ExitCode.FAILED;
    List<String> bounds = new ArrayList<>();
    if (configuration != null && starts) {
      bounds.addAll(Bounds.describe(withPeers(configuration, files), gaps));
      bounds.addAll(lapseRules);
      bounds.addAll(limitations(configuration));
    }
    if (options.format == Options.Format.JSON) {
      world.out().println(ConfigKeys.json(List.of(), problems, bounds.toArray(String[]::new)));
      return code;
    }
    problems.forEach(world.out()::println);
    boolean several = configuration != null && !configuration.groups().named().isEmpty();
    String ofWhat = several ? " of a group of that class" : "";
    if (!starts) {
      String count = count(ofFiles);
      world.out().println(count + (onlyGroups(files) ? ONLY_GROUPS : ": no node starts with it"));
    } else if (lacks != null) {
      world.out().println("1 error: this node starts, and is never master" + ofWhat);
    }
    if (slips > 0) {
      world.out().println(count(slips) + (starts ? SLIPS : " more in names, units or folders"));
    }
    if (ofCertificates > 0) {
      world.out().println(count(ofCertificates) + " in certificates or keys: TLS does not work with them");
    }
    if (ofServiceConfs > 0) {
      String consequence = " in service.conf: this node is no candidate for the groups of these services";
      world.out().println(count(ofServiceConfs) + consequence);
    }
    if (!problems.isEmpty() && !bounds.isEmpty()) {
      world.out().println();
    }
    bounds.forEach(world.out()::println);
    return code;
  }

  /** The loader has reported a missing folder already if that is a slip. */
  private boolean isNew(Problem ofFolder) {
    String key = ofFolder.text().substring(0, ofFolder.text().indexOf(':') + 1);
    return problems.stream().noneMatch(p -> p.suspicion().isSlip() && p.text().startsWith(key));
  }

  /** Neither errors nor warnings: the file is right, and the node works without these privileges. */
  private static List<String> limitations(Configuration configuration) {
    List<String> missing = configuration.node().guards().on() ? Privileges.here().missing() : List.of();
    List<String> lines = new ArrayList<>();
    if (!missing.isEmpty()) {
      lines.add("optional privileges that koinode lacks if you start it from here:");
      missing.forEach(line -> lines.add("  " + line));
    }
    return lines;
  }

  private @Nullable Configuration load(List<Path> files) {
    String nameless = null;
    try {
      Configuration unnamed = Loader.loadAtStart(files, null).configuration();
      host = unnamed == null ? HostName.read() : KeptName.resolve(unnamed.node());
    } catch (IOException e) {
      nameless = e.getMessage() + ": write node.name, or start koinode with -n";
    }
    Loaded loaded = Loader.load(files, host);
    problems.addAll(loaded.problems());
    Configuration configuration = loaded.configuration();
    if (configuration != null && configuration.node().name() == null && nameless != null) {
      problems.add(new Problem(Severity.WARNING, files.getFirst().toString(), 1, 1, nameless));
    }
    return configuration;
  }

  /** A node reads it when it starts, and does not start without. */
  private void keyFile(List<Path> files, @Nullable String name) {
    if (name == null) {
      return;
    }
    try {
      KeyFile.read(Path.of(name));
    } catch (AccessDeniedException _) {
      String text = name + " is not checked: only the daemon's user may read it";
      told(files, "cluster.keyfile", Severity.WARNING, text);
    } catch (IOException e) {
      told(files, "cluster.keyfile", Severity.ERROR, Problems.of(e));
    }
  }

  private void etcdModule(List<Path> files) {
    try {
      EtcdInstallation.classPath();
    } catch (IOException e) {
      told(files, "store.backend", Severity.ERROR, Problems.of(e));
    }
  }

  /** A node starts with these, and is without HTTPS or etcd. Returns the number of errors. */
  private long credentials(List<Path> files, Configuration configuration) {
    long before = errors();
    for (CredentialFiles.Fault fault : CredentialFiles.read(configuration).faults(Instant.now())) {
      if (problems.stream().noneMatch(p -> p.text().startsWith(fault.setting() + ": "))) {
        boolean warns = fault.kind() == Kind.EXPIRING || fault.kind() == Kind.DENIED;
        String text = fault.text() + (fault.kind() == Kind.DENIED ? ", so it is not checked" : "");
        told(files, fault.setting(), warns ? Severity.WARNING : Severity.ERROR, text);
      }
    }
    return errors() - before;
  }

  private void etcdFile(List<Path> files, String key, Path file) {
    try {
      EtcdConfig.Credentials.read(file);
    } catch (AccessDeniedException _) {
      told(files, key, Severity.WARNING, file + " is not checked: only the daemon's user may read it");
    } catch (IOException e) {
      told(files, key, Severity.ERROR, Problems.of(e));
    }
  }

  /** Whether a node would start all the same. */
  private boolean onlyGroups(List<Path> files) {
    boolean keyFile =
        problems.stream()
            .filter(p -> p.severity() == Severity.ERROR)
            .anyMatch(p -> p.text().startsWith("cluster.keyfile") || p.text().startsWith("store."));
    return !keyFile && Loader.loadAtStart(files, host).configuration() != null;
  }

  private void told(List<Path> files, String key, Severity severity, String text) {
    try {
      KeyRow row = KeyBook.read(files).row(key);
      String file = row.file() == null ? files.getFirst().toString() : row.file();
      problems.add(new Problem(severity, file, Math.max(1, row.line()), 1, key + ": " + text));
    } catch (KeyChange.Refused e) {
      throw new IllegalStateException(e);
    }
  }

  private static String count(long errors) {
    return errors == 1 ? "1 error" : errors + " errors";
  }

  /** Apart from slips. */
  private long errors() {
    return problems.stream().filter(p -> p.severity() == Severity.ERROR && !p.suspicion().isSlip()).count();
  }

  /** With the electors that have joined since. The loader has reported a damaged peers file. */
  private static Configuration withPeers(Configuration configuration, List<Path> files) {
    try {
      return PeersFile.applied(configuration, files);
    } catch (IOException _) {
      return configuration;
    }
  }
}
