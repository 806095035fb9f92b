package dev.koi.node.start;

import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.config.HostName;
import dev.koi.config.KeptName;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.PeersFile;
import dev.koi.config.Problem;
import dev.koi.config.Severity;
import dev.koi.config.Stated;
import dev.koi.config.keys.ClusterKey;
import dev.koi.core.name.NodeName;
import dev.koi.node.journal.DamagedJournal;
import dev.koi.node.journal.JournalFolder;
import dev.koi.node.log.Words;
import dev.koi.node.port.Reread;
import dev.koi.node.real.RealLedger;
import dev.koi.wire.seal.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the configuration's files and the key file that they name; at start, and again when told to. */
final class Reader {

  private final Options options;

  /** Where it was found at the start is where it is read again, even if another comes to be nearer. */
  private final List<Path> files;

  /** Applied to each reading without mistakes; it may change or refuse it. */
  private final Function<Reread.Fresh, Reread> restriction;

  /** Stretching a password is slow on purpose, and the start check reads it again and again. */
  private record Stretched(String password, int cluster, KeyRing keys) {}

  private volatile @Nullable Stretched stretched;

  Reader(Options options) {
    this(options, fresh -> fresh);
  }

  Reader(Options options, Function<Reread.Fresh, Reread> restriction) {
    this(options, options.files().isEmpty() ? Loader.defaultFiles() : options.files(), restriction);
  }

  private Reader(Options options, List<Path> files, Function<Reread.Fresh, Reread> restriction) {
    this.options = options;
    this.restriction = restriction;
    this.files = files;
  }

  List<Path> files() {
    return files;
  }

  /** One that only reads, and so may be used from any thread. */
  Reader unrestricted() {
    Reader other = new Reader(options, files, fresh -> fresh);
    other.stretched = stretched;
    return other;
  }

  /** For a node that starts: a group that breaks a rule is left out, with a warning. */
  Reread readAtStart() {
    return read(true);
  }

  /** Among the mistakes are the warnings that stand between them. */
  Reread read() {
    return read(false);
  }

  /** Leaves out the warnings, which would describe an empty configuration. */
  private static Reread notSetUp(Loaded loaded) {
    List<String> errors =
        loaded.problems().stream()
            .filter(problem -> problem.severity() == Severity.ERROR)
            .map(Problem::toString)
            .toList();
    String next = "This node is not set up. Run `koi init` on the first node, or `koi join` on another.";
    return new Reread.Mistakes(append(errors, next));
  }

  private Reread read(boolean starting) {
    NodeName otherwise = options.name();
    String nameless = "";
    try {
      otherwise = otherwise == null ? HostName.read() : otherwise;
    } catch (IOException e) {
      nameless = e.getMessage() + ": write node.name, or use -n";
    }
    Loaded loaded = load(starting, otherwise);
    if (starting && !files.isEmpty() && files.stream().allMatch(Files::notExists)) {
      return notSetUp(loaded);
    }
    try {
      NodeName earlier = options.name() == null ? earlierName(loaded) : null;
      if (earlier != null && !earlier.equals(otherwise)) {
        otherwise = earlier;
        loaded = load(starting, earlier);
      }
    } catch (IOException e) {
      return new Reread.Mistakes(List.of("node.state_dir: " + Words.of(e)));
    }
    List<String> lines = loaded.problems().stream().map(Problem::toString).toList();
    Configuration configuration = loaded.configuration();
    Stated stated = loaded.stated();
    if (configuration == null || stated == null) {
      return new Reread.Mistakes(lines);
    }
    List<String> warnings = new ArrayList<>();
    for (Problem problem : loaded.problems()) {
      if (problem.severity() == Severity.WARNING) {
        warnings.add(problem.toString());
      }
    }
    NodeName written = configuration.node().name();
    NodeName name = options.name() == null && written != null ? written : otherwise;
    if (name == null) {
      return new Reread.Mistakes(append(lines, nameless));
    }
    try {
      configuration = PeersFile.applied(configuration, files);
    } catch (IOException e) {
      return new Reread.Mistakes(append(lines, Words.of(e)));
    }
    EtcdConfig etcd = configuration.cluster().etcd();
    if (etcd != null && configuration.node().elector()) {
      for (Map.Entry<String, Path> file : etcd.credentials().files().entrySet()) {
        try {
          EtcdConfig.Credentials.read(file.getValue());
        } catch (IOException e) {
          return new Reread.Mistakes(append(lines, file.getKey() + ": " + Words.of(e)));
        }
      }
    }
    try {
      KeyRing keys = keys(configuration.cluster(), starting);
      return restriction.apply(new Reread.Fresh(configuration, stated, name, keys, warnings));
    } catch (IOException e) {
      return new Reread.Mistakes(append(lines, "cluster.keyfile: " + Words.of(e)));
    }
  }

  private KeyRing keys(Configuration.Cluster cluster, boolean starting) throws IOException {
    String password = cluster.password();
    if (!starting || password == null || cluster.keyfile() != null) {
      return ClusterKey.ring(cluster);
    }
    Stretched last = stretched;
    if (last == null || last.cluster() != cluster.id() || !last.password().equals(password)) {
      last = new Stretched(password, cluster.id(), ClusterKey.ring(cluster));
      stretched = last;
    }
    return last.keys();
  }

  private Loaded load(boolean starting, @Nullable NodeName otherwise) {
    return starting ? Loader.loadAtStart(files, otherwise) : Loader.load(files, otherwise);
  }

  /** The name under which this node has run; null if it has not, or if node.name is written. */
  private @Nullable NodeName earlierName(Loaded loaded) throws IOException {
    // The files may be wrong only for a node with the host's new name.
    Configuration configuration =
        loaded.configuration() == null ? load(true, null).configuration() : loaded.configuration();
    if (configuration == null || configuration.node().name() != null) {
      return null;
    }
    NodeName kept = KeptName.read(configuration.node());
    if (kept != null || !configuration.cluster().hasStore() || !configuration.node().elector()) {
      return kept;
    }
    try { // Up to 0.4.0, only the store had the name.
      var identity = JournalFolder.identityIn(Path.of(configuration.node().stateDir(), RealLedger.FOLDER));
      return identity == null ? null : identity.member().name();
    } catch (DamagedJournal | IOException _) {
      return null; // Opening the store reports this with its remedy, and refuses a wrong name.
    }
  }

  private static List<String> append(List<String> lines, String last) {
    List<String> all = new ArrayList<>(lines);
    all.add(last);
    return all;
  }
}
