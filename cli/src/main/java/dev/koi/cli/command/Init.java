package dev.koi.cli.command;

import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.request.Reply;
import dev.koi.cli.setup.ConfigPlace;
import dev.koi.cli.setup.NewCluster;
import dev.koi.cli.setup.NodeList;
import dev.koi.cli.setup.OwnAddress;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.HostName;
import dev.koi.config.InitOptions;
import dev.koi.config.InitOptions.Folders;
import dev.koi.config.TiebreakChoice;
import dev.koi.config.TiebreakText;
import dev.koi.config.keys.KeyFile;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.name.ZoneName;
import dev.koi.wire.seal.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code koi init}: writes koi.conf for one node, or for a whole cluster on loopback. */
@Command
final class Init implements Callable<Integer>, Documented {

  private static final int MOST_ON_LOOPBACK = 9;

  private final Options options;
  private final World world;

  @Spec private @Nullable CommandSpec spec;

  private @Nullable ZoneName label;

  @Option(names = "--name", paramLabel = "NAME", description = "This node's name (default: the host's).")
  private @Nullable String name;

  @Option(names = "--zone", paramLabel = "NAME", description = ZoneOption.DESCRIPTION)
  private @Nullable String zone;

  @Option(
      names = "--address",
      paramLabel = "LIST",
      description = "All nodes, this one too: NAME=ADDRESS, separated by commas, with :PORT behind it if the"
          + " port differs. Host names alone are the nodes' names too; addresses alone leave them unknown:"
          + " then there is no store (default: this node alone, at the address of its default route; the"
          + " others use 'koi join').")
  private @Nullable String address;

  @Option(names = "--port", paramLabel = "PORT", description = "UDP port of this node (default: 42012).")
  private int port = 42012;

  @Option(names = "--cluster-id", paramLabel = "ID", description = "The cluster's number (default: 13).")
  private int clusterId = 13;

  @Option(
      names = "--folder",
      paramLabel = "DIR",
      description = "Everything below this folder: koi.conf, state, run, services.")
  private @Nullable Path folder;

  @Option(names = "--keyfile", paramLabel = "FILE", description = "The key (default: a new one is made).")
  private @Nullable Path keyfile;

  @Option(names = "--password", paramLabel = "TEXT", description = "A password instead of a key file.")
  private @Nullable String password;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description =
          "instant, fast, normal, relaxed, patient or watchdog (default: normal; with --etcd relaxed).")
  private @Nullable String profile;

  @Option(
      names = "--last-resort",
      paramLabel = "none|reboot",
      description = "What the guards do with a machine that cannot demote for certain: none or reboot"
          + " (default: none).")
  private String lastResort = "none";

  @Option(names = "--no-runner", description = "This node votes but runs no services.")
  private boolean noRunner;

  @Option(names = "--no-elector", description = "This node runs services but does not vote.")
  private boolean noElector;

  @Option(
      names = "--electors",
      paramLabel = "LIST",
      description = "Who votes and keeps the store: names of nodes, or how many of --address from the first"
          + " (default: all). More than half of them decide.")
  private @Nullable String electors;

  @Option(
      names = "--no-store",
      description = "As in the original: a quorum of electors, and no keys and values that all agree on.")
  private boolean noStore;

  @Option(
      names = "--tiebreak",
      paramLabel = "CHOICE",
      arity = "1..2",
      hideParamSyntax = true,
      description = "How one of two machines continues without the other: manual, fence, or gateway and the"
          + " router's IPv4 address (default: none).")
  private List<String> tiebreak = new ArrayList<>();

  @Option(
      names = "--etcd",
      paramLabel = "URLS",
      description = "Keep the store in etcd: its members' client URLs, separated by commas.")
  private @Nullable String etcd;

  @Option(
      names = "--etcd-prefix",
      paramLabel = "PREFIX",
      description = "What this cluster's keys in etcd begin with (default: /koi/).")
  private @Nullable String etcdPrefix;

  @Option(
      names = "--loopback",
      paramLabel = "N",
      description = "N nodes named a, b, c ... on this machine, below --folder (default: .), with"
          + " ports from --port on.")
  private @Nullable Integer loopback;

  @Option(names = "--force", description = "Overwrite files that are there.")
  private boolean force;

  @Option(
      names = "--if-missing",
      description = "Succeed without a change if koi.conf already has what these options would write; fail"
          + " with the differences if it has something else.")
  private boolean ifMissing;

  Init(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  @Override
  public Page page() {
    return new Page(Purpose.FILES,
        "Writes a koi.conf and a key. Without --address it creates a cluster of this node, and prints tokens"
            + " for 'koi join' on the others. With --loopback it writes a whole cluster on this machine. Of"
            + " the nodes that it knows by name all keep the store (cluster.electors), unless --electors"
            + " names fewer.",
        "koi init  # the first node",
        "koi init --name a --address a=10.0.0.1,b=10.0.0.2,c=10.0.0.3",
        "koi init --address db-1,db-2,db-3  # nodes that are called like their hosts",
        "koi init --name w --no-runner --address a=10.0.0.1,b=10.0.0.2,w=10.0.0.3  # w only votes",
        "koi init --zone east  # the first node of a cluster in several zones",
        "koi init --tiebreak fence  # the first of two machines",
        "koi init --loopback 3 --folder ./demo  # to try koi out");
  }

  @Override
  public Integer call() {
    if (etcd == null ? etcdPrefix != null : noStore) {
      throw usage(etcd == null ? "--etcd-prefix needs --etcd" : "takes --etcd or --no-store, not both");
    }
    if (force && ifMissing) {
      throw usage("takes --force or --if-missing, not both");
    }
    try {
      label = ZoneOption.read(zone);
    } catch (IllegalArgumentException e) {
      throw usage(String.valueOf(e.getMessage()));
    }
    Reply reply = new Reply("koi init", options, world);
    List<String> said = new ArrayList<>();
    try {
      NewCluster cluster = new NewCluster(said::add, force);
      Result result = loopback == null ? one(cluster, said) : onLoopback(cluster, loopback, said);
      if (tiebreak().kind() != Tiebreak.NONE) {
        said.add(TiebreakText.promise(tiebreak().kind()));
      }
      return reply.done(
          String.join("\n", said), Map.of("changed", result.changed(), "tokens", result.tokens()));
    } catch (NodeList.Mistyped e) {
      throw usage(e.text());
    } catch (IOException e) {
      said.forEach(world.err()::println); // what was written before stays there
      return reply.failed(Problems.of(e));
    }
  }

  private record Result(boolean changed, List<String> tokens) {}

  private Result one(NewCluster cluster, List<String> said) throws IOException, NodeList.Mistyped {
    if (options.files.size() > 1) {
      throw usage("writes one file: -f once");
    }
    Path file = options.files.isEmpty() ? ConfigPlace.of(folder) : options.files.getFirst();
    List<String> found = address == null ? OwnAddress.candidates() : List.of(address);
    NodeList nodes = NodeList.parse(found.size() == 1 ? found.getFirst() : "127.0.0.1", port);
    ExistingNode existing = ifMissing && Files.exists(file) ? new ExistingNode(file) : null;
    NodeName self = name != null ? called(name) : existing != null ? existing.nodeName() : ofHost();
    InitOptions.Voters voters = voters(nodes, self);
    Folders folders = folder == null ? Folders.standard() : NewCluster.below(folder);
    boolean alone = voters.equals(new InitOptions.Named(List.of(self))) && nodes.names().size() <= 1;
    // A file that lists several nodes may be copied to the others, so it gets only a name that was given.
    boolean named = name != null || alone || existing != null;
    Own own = new Own(named ? self : null, isElector(voters, self), port, folders);
    Path key = file.resolveSibling("koi.key");
    if (existing != null) {
      existing.compareInit(node(own, nodes, voters, secret(key)), address != null || electors != null);
      existing.requireNoDifference();
      said.add(ExistingNode.unchanged(file));
      // A script that is run again needs tokens as it did the first time. They are stored nowhere.
      List<Endpoint> places = existing.transport().stream().filter(e -> !e.multicast()).toList();
      boolean reachable = address != null || !places.stream().allMatch(OwnAddress::isLoopback);
      boolean joinable = alone && etcd == null && reachable && !places.isEmpty();
      return new Result(
          false, joinable ? NextSteps.tokens(existing.ring(), places, tiebreak().kind()) : List.of());
    }
    InitOptions.Secret secret = secret(cluster, key);
    cluster.write(file, node(own, nodes, voters, secret));
    if (voters instanceof InitOptions.Counted && !noStore && tiebreak().gateway() == null) {
      said.add(
          "no store: nobody said what the nodes are called (--address NAME=ADDRESS,NAME=ADDRESS)");
    }
    Endpoint first = nodes.endpoints().getFirst();
    if (alone && address == null) {
      said.add("this node is " + self + " at " + first.text() + " (--name and --address say otherwise)");
    }
    if (nodes.count(electors) == 2 && etcd == null && tiebreak().kind() == Tiebreak.NONE) {
      said.addAll(TiebreakText.choices());
    }
    if (tiebreak().gateway() != null) {
      said.addAll(NextSteps.withGateway(world));
      return new Result(true, List.of());
    }
    said.addAll(NextSteps.start(List.of(file), world));
    if (alone && etcd != null) {
      said.add("To add a node, see \"Members and commands\" in docs/how-to/etcd.md");
    } else if (alone && found.size() != 1) {
      String why = found.isEmpty() ? "no network address" : "several addresses, " + String.join(", ", found);
      said.add("This machine has " + why + ". To add a node: koi join-token --address HOST");
    } else if (alone) {
      return new Result(true, tokens(secret, nodes, said));
    }
    return new Result(true, List.of());
  }

  private List<String> tokens(InitOptions.Secret secret, NodeList nodes, List<String> said) {
    try {
      KeyRing ring =
          switch (secret) {
            case InitOptions.Password(String text) -> KeyRing.ofPassword(text, clusterId);
            case InitOptions.KeyFilePath(String path) -> KeyFile.read(Path.of(path)).ring();
          };
      List<String> tokens = NextSteps.tokens(ring, nodes.endpoints(), tiebreak().kind());
      said.addAll(NextSteps.join(tokens));
      if (tiebreak().kind() == Tiebreak.NONE) {
        said.addAll(TiebreakText.guide("run `koi config set cluster.tiebreak CHOICE` before the start"));
      }
      return tokens;
    } catch (IOException e) {
      said.add("No join token was made: " + Problems.of(e));
      return List.of();
    }
  }

  private Result onLoopback(NewCluster cluster, int count, List<String> said)
      throws IOException, NodeList.Mistyped {
    if (count < 1 || count > MOST_ON_LOOPBACK) {
      throw usage("--loopback takes 1 to " + MOST_ON_LOOPBACK + " nodes, not " + count);
    }
    Path base = folder == null ? Path.of("") : folder;
    List<Endpoint> endpoints = new ArrayList<>();
    List<NodeName> names = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      endpoints.add(new Endpoint("127.0.0.1", port + i));
      names.add(new NodeName(String.valueOf((char) ('a' + i))));
    }
    NodeList nodes = new NodeList(endpoints, names);
    InitOptions.Voters voters = voters(nodes, names.getFirst());
    List<Own> each = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      NodeName letter = names.get(i);
      Folders below = NewCluster.below(base.resolve(letter.text()));
      each.add(new Own(letter, isElector(voters, letter), port + i, below));
    }
    Path key = base.resolve("koi.key");
    Map<Path, Own> missing = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      Path file = base.resolve(names.get(i).text()).resolve("koi.conf");
      if (ifMissing && Files.exists(file)) {
        ExistingNode existing = new ExistingNode(file);
        existing.compareInit(node(each.get(i), nodes, voters, secret(key)), true);
        existing.requireNoDifference();
        said.add(ExistingNode.unchanged(file));
      } else {
        missing.put(file, each.get(i));
      }
    }
    if (missing.isEmpty()) {
      return new Result(false, List.of());
    }
    InitOptions.Secret secret = secret(cluster, key);
    for (Map.Entry<Path, Own> entry : missing.entrySet()) {
      cluster.write(entry.getKey(), node(entry.getValue(), nodes, voters, secret));
    }
    said.addAll(NextSteps.start(List.copyOf(missing.keySet()), world));
    return new Result(true, List.of());
  }

  /** What differs from node to node. */
  private record Own(@Nullable NodeName name, boolean elector, int port, Folders folders) {}

  private InitOptions node(
      Own own, NodeList nodes, InitOptions.Voters voters, InitOptions.Secret secret) {
    return new InitOptions(
        own.name(),
        own.elector(),
        !noRunner,
        own.port(),
        clusterId,
        nodes.endpoints(),
        voters,
        secret,
        profile(),
        own.folders(),
        reboots(),
        etcd == null ? null : new InitOptions.Etcd(etcd, etcdPrefix),
        tiebreak(),
        label,
        false);
  }

  private InitOptions.Voters voters(NodeList nodes, NodeName self) throws NodeList.Mistyped {
    List<NodeName> names = nodes.electors(electors, self);
    Tiebreak kind = tiebreak().kind();
    if (kind != Tiebreak.NONE && nodes.count(electors) > 2) {
      throw usage("--tiebreak is for two machines: of " + nodes.count(electors) + " a majority decides");
    }
    if (kind.usesStore() && (noStore || etcd != null || names.isEmpty())) {
      throw usage("--tiebreak " + kind.word() + " needs the embedded store: "
          + (names.isEmpty() ? "write --address NAME=ADDRESS,NAME=ADDRESS" : "omit --no-store and --etcd"));
    }
    if (kind == Tiebreak.GATEWAY && (loopback != null || etcd != null)) {
      throw usage("--tiebreak gateway excludes --loopback and --etcd");
    }
    if (kind == Tiebreak.GATEWAY && (nodes.count(null) != 2 || nodes.count(electors) != 2)) {
      throw usage("--tiebreak gateway needs both machines in --address, and both as electors");
    }
    return noStore || kind == Tiebreak.GATEWAY || names.isEmpty()
        ? new InitOptions.Counted(nodes.count(electors))
        : new InitOptions.Named(names);
  }

  private boolean isElector(InitOptions.Voters voters, NodeName self) {
    return switch (voters) {
      case InitOptions.Counted _ -> !noElector;
      case InitOptions.Named(List<NodeName> names) -> {
        boolean listed = names.contains(self);
        if (listed && noElector) {
          throw usage("--no-elector: " + self + " votes unless --electors names others, on every node");
        }
        yield listed;
      }
    };
  }

  private NodeName called(String text) {
    if (!NodeName.isLegal(text)) {
      throw usage("--name has 1 to 64 letters, digits, dots, dashes or underscores");
    }
    return new NodeName(text);
  }

  /** What koinode calls this node if nothing is written. */
  private NodeName ofHost() {
    try {
      return HostName.read();
    } catch (IOException e) {
      throw usage("--name is needed: " + e.getMessage());
    }
  }

  private InitOptions.Secret secret(NewCluster cluster, Path fresh) throws IOException {
    return secret(password == null && keyfile == null ? cluster.keyAt(fresh) : fresh);
  }

  /** What the options name, without making a key. */
  private InitOptions.Secret secret(Path defaultKey) {
    if (password != null && keyfile != null) {
      throw usage("takes --password or --keyfile, not both");
    }
    if (password != null) {
      return new InitOptions.Password(password);
    }
    Path file = keyfile == null ? defaultKey : keyfile;
    return new InitOptions.KeyFilePath(file.toAbsolutePath().normalize().toString());
  }

  private Profile profile() {
    return Profile.named(profile != null ? profile : etcd == null ? "normal" : "relaxed")
        .orElseThrow(
            () ->
                usage("--profile is instant, fast, normal, relaxed, patient or watchdog, not '"
                    + profile + "'"));
  }

  private TiebreakChoice tiebreak() {
    try {
      return tiebreak.isEmpty() ? TiebreakChoice.NONE : TiebreakChoice.parse(String.join(" ", tiebreak));
    } catch (IllegalArgumentException e) {
      throw usage("--tiebreak: " + e.getMessage());
    }
  }

  private boolean reboots() {
    return switch (lastResort) {
      case "none" -> false;
      case "reboot" -> true;
      default -> throw usage("--last-resort is none or reboot, not '" + lastResort + "'");
    };
  }

  private RuntimeException usage(String text) {
    return spec == null
        ? new IllegalArgumentException(text)
        : new ParameterException(spec.commandLine(), text);
  }
}
