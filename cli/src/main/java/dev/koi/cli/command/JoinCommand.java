package dev.koi.cli.command;

import dev.koi.cli.client.JoinClient;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.ExitCodes;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.SharedOptions;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.request.Reply;
import dev.koi.cli.setup.ConfigPlace;
import dev.koi.cli.setup.JoinFiles;
import dev.koi.cli.setup.NewCluster;
import dev.koi.cli.setup.OwnAddress;
import dev.koi.config.Configuration;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.HostName;
import dev.koi.config.InitOptions;
import dev.koi.config.InitOptions.Folders;
import dev.koi.config.TiebreakChoice;
import dev.koi.config.TiebreakText;
import dev.koi.config.join.JoinAnswer;
import dev.koi.config.join.JoinRequest;
import dev.koi.config.join.JoinToken;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.join.NodeRole;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.name.ZoneName;
import dev.koi.wire.api.Refusal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code koi join}: gets the key and the addresses from a running cluster, and writes koi.conf. */
@CommandLine.Command(name = "join")
final class JoinCommand implements Callable<Integer>, Documented {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final int DEFAULT_PORT = 42012;

  private final Options options;
  private final World world;

  @Spec private @Nullable CommandSpec spec;

  private @Nullable ZoneName label;

  @Parameters(
      paramLabel = "TOKEN",
      description = "From 'koi init' or 'koi join-token'; - reads it from standard input.")
  private String token = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "This node's name (default: the host's).")
  private @Nullable String name;

  @Option(names = "--zone", paramLabel = "NAME", description = ZoneOption.DESCRIPTION)
  private @Nullable String zone;

  @Option(
      names = "--address",
      paramLabel = "HOST",
      description = "Where the others reach this node (default: the address that it asks from).")
  private @Nullable String address;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "UDP port of this node (default: 42012).")
  private @Nullable Integer port;

  @Option(
      names = "--folder",
      paramLabel = "DIR",
      description = "Everything below this folder: koi.conf, state, run, services.")
  private @Nullable Path folder;

  @Option(
      names = {"--no-runner", "--witness"},
      description = "This node votes but runs no services.")
  private boolean noRunner;

  @Option(names = "--no-elector", description = "This node runs services but does not vote.")
  private boolean noElector;

  @Option(
      names = "--distant",
      description = "This node is a copy for disasters: no vote, and master only by order.")
  private boolean distant;

  @Option(
      names = "--replace",
      description =
          "This node takes the place of a lost node of its name. It inherits that node's role, zone"
              + " and port, unless other options name them.")
  private boolean replace;

  @Option(
      names = "--voter",
      description = "This node votes and runs services; it inherits no other role.")
  private boolean voter;

  @Option(names = "--no-zone", description = "This node inherits no zone.")
  private boolean noZone;

  @Option(
      names = "--force",
      description = "Replace koi.conf and koi.key if they exist; copies are kept.")
  private boolean force;

  @Option(
      names = "--if-missing",
      description =
          "Succeed without a change if this node is already in the token's cluster with these"
              + " options; fail with the differences if it is set up otherwise.")
  private boolean ifMissing;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to keep asking (default: 30s).")
  private @Nullable String timeout;

  JoinCommand(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  @Override
  public List<String> exitCodes() {
    return ExitCodes.WITH_DAEMON;
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.FILES,
        "Joins this machine to a running cluster. It gets the cluster key, encrypted, and writes"
            + " koi.conf and koi.key. Once started, the node becomes a voter by itself; the other"
            + " nodes need no change. If no answer came, run it again with the same token.",
        "koi join TOKEN",
        "koi join TOKEN --zone west",
        "koi join TOKEN --witness  # votes, and runs no services",
        "koi join TOKEN --name db-2 --replace  # in place of a lost machine");
  }

  @Override
  public Integer call() {
    try {
      label = ZoneOption.read(zone);
      if (timeout != null) {
        options.read(SharedOptions.TIMEOUT, List.of(timeout));
      }
    } catch (IllegalArgumentException e) {
      throw usage(String.valueOf(e.getMessage()));
    }
    if (options.files.size() > 1) {
      throw usage("writes one file: -f once");
    }
    if (noRunner && noElector) {
      throw usage("takes --no-runner or --no-elector, not both");
    }
    if (distant && (noRunner || noElector)) {
      throw usage("takes --distant without --witness and --no-elector; it has no vote anyway");
    }
    if (voter && (noRunner || noElector || distant)) {
      throw usage("takes --voter without --witness, --no-elector and --distant");
    }
    if (noZone && zone != null) {
      throw usage("takes --zone or --no-zone, not both");
    }
    if (force && ifMissing) {
      throw usage("takes --force or --if-missing, not both");
    }
    Reply reply = new Reply("koi join", options, world);
    try {
      return join(readToken(), name(), endpoint(), reply);
    } catch (IOException e) {
      return reply.failed(Problems.of(e));
    }
  }

  private int join(JoinToken parsed, NodeName self, Endpoint own, Reply reply) throws IOException {
    Path file = options.files.isEmpty() ? ConfigPlace.of(folder) : options.files.getFirst();
    Folders folders = folder == null ? Folders.standard() : NewCluster.below(folder);
    if (ifMissing && Files.exists(file)) {
      ExistingNode existing = new ExistingNode(file);
      existing.compareCluster(parsed);
      Configuration.Node node = existing.node();
      int wantedPort = inheritsPort() ? node.port() : own.port();
      if (inheritsRole()) {
        existing.compareNode(self, node.elector(), node.runner(), wantedPort, folders);
      } else {
        existing.compareNode(self, !noElector, !noRunner, wantedPort, folders);
        existing.compareDistant(distant);
      }
      existing.compareZone(label);
      if (address != null) {
        existing.compareAddress(own);
      }
      existing.requireNoDifference();
      return reply.done(ExistingNode.unchanged(file), Map.of("changed", false));
    }
    JoinFiles files = new JoinFiles(file, force);
    String attempt = files.begin();
    Path store = Path.of(folders.state(), "store");
    if (Files.exists(store)) {
      files.abandon();
      return reply.failed(
          "this machine has the store of an earlier cluster; stop koinode, and move "
              + store
              + " away");
    }
    JoinRequest request =
        new JoinRequest(
            self,
            attempt,
            !noElector,
            address == null ? null : own.host(),
            own.port(),
            replace,
            FeatureLevel.SUPPORTED,
            inheritsRole(),
            inheritsPort());
    Consumer<String> progress = options.format == Options.Format.JSON ? _ -> {} : this::progress;
    JoinClient.Result result =
        new JoinClient(Objects.requireNonNullElse(options.timeout, PATIENCE), progress)
            .ask(parsed, request);
    return switch (result.answer()) {
      case JoinAnswer.Granted grant when distant && !grant.allowsDistant() -> {
        files.abandon();
        yield reply.failed(
            ("--distant needs feature level %d: below it the node could get a vote. No file is"
                 + " written.\n"
                 + "next: in the cluster, run `koi member remove %s`, upgrade every node, and run"
                 + " `koi upgrade finalize`; then join with a new token")
                .formatted(FeatureLevel.DISTANT_NODES, self));
      }
      case JoinAnswer.Granted grant -> {
        List<String> said = new ArrayList<>();
        List<Endpoint> transport =
            reachable(grant.transport(), Objects.requireNonNull(result.from()));
        NodeRole role = role(grant.formerRole());
        JoinRequest admitted = request.inheriting(grant.formerRole(), grant.port());
        files.finish(
            grant,
            options(grant, admitted, role, transport, files.secret(grant), folders),
            said::add);
        if (replace) {
          said.addFirst(inheritance(grant.formerRole(), admitted));
        }
        said.addFirst(
            "joined cluster "
                + grant.clusterId()
                + " as "
                + self
                + " ("
                + words(role.kind())
                + ")");
        boolean witness = role.kind() == NodeRole.Kind.WITNESS;
        if (witness && grant.hasFence()) {
          files.passLeadOn();
        }
        (witness ? grant.witnessNotes() : grant.notes())
            .forEach(note -> said.add("warning: " + note));
        said.addAll(NextSteps.start(List.of(file), world));
        if (role.kind() != NodeRole.Kind.DISTANT
            && grant.electors().size() == 2
            && grant.tiebreak() == Tiebreak.NONE) {
          said.addAll(
              TiebreakText.guide(
                  "run `koi config set cluster.tiebreak CHOICE` and `koi reconfigure` on both"));
        }
        yield reply.done(String.join("\n", said), Map.of("changed", true));
      }
      case JoinAnswer.Refused _, JoinAnswer.UnknownToken _, JoinAnswer.Retry _ ->
          notGranted(result, files, reply);
    };
  }

  private boolean inheritsRole() {
    return replace && !voter && !noRunner && !noElector && !distant;
  }

  private boolean inheritsZone() {
    return replace && !noZone && label == null;
  }

  private boolean inheritsPort() {
    // An address that names its port gives the same one with any default.
    return replace
        && port == null
        && (address == null || Endpoint.of(address, 1).port() != endpoint().port());
  }

  private NodeRole role(@Nullable NodeRole former) {
    NodeRole.Kind member = noRunner ? NodeRole.Kind.WITNESS : NodeRole.Kind.VOTER;
    NodeRole.Kind named =
        distant ? NodeRole.Kind.DISTANT : noElector ? NodeRole.Kind.RUNNER : member;
    return new NodeRole(
        (former != null && inheritsRole()) ? former.kind() : named,
        (former != null && inheritsZone()) ? former.zone() : label);
  }

  private String inheritance(@Nullable NodeRole former, JoinRequest admitted) {
    List<String> parts = new ArrayList<>();
    if (former != null && inheritsRole()) {
      parts.add("role " + words(former.kind()));
    }
    if (former != null && inheritsZone()) {
      parts.add(former.zone() == null ? "no zone" : "zone " + former.zone().text());
    }
    if (inheritsPort() && admitted.port() != DEFAULT_PORT) {
      parts.add("port " + admitted.port());
    }
    return "inherited from the former %s: %s%s"
        .formatted(
            admitted.name(),
            parts.isEmpty() ? "nothing" : String.join(", ", parts),
            former == null ? "; the cluster has no record of a zone or a special role" : "");
  }

  private static String words(NodeRole.Kind kind) {
    return switch (kind) {
      case VOTER -> "voter";
      case WITNESS -> "witness";
      case RUNNER -> "runner";
      case DISTANT -> "distant copy";
    };
  }

  /** Says why the cluster has not admitted the node, and returns the exit code. */
  static int notGranted(JoinClient.Result result, JoinFiles files, Reply reply) throws IOException {
    return switch (result.answer()) {
      case JoinAnswer.Granted _ -> throw new IllegalArgumentException("the join was granted");
      case JoinAnswer.Refused refused -> {
        files.abandon();
        yield reply.failed(refused.why());
      }
      case JoinAnswer.UnknownToken _ -> {
        files.abandon();
        yield reply.failed(
            "the node at "
                + host(Objects.requireNonNull(result.from()))
                + " does not accept the token: it is for another cluster, or the key was rotated"
                + " since; `koi join-token` prints a new one");
      }
      case JoinAnswer.Retry retry ->
          reply.refused(
              Refusal.UNREACHABLE, retry.why() + "\nnext: run this again, with the same token");
    };
  }

  /** A first node may list itself as 127.0.0.1; from here it is at the address that answered. */
  static List<Endpoint> reachable(List<Endpoint> transport, InetSocketAddress leader) {
    if (leader.getAddress().isLoopbackAddress()) {
      return transport;
    }
    Endpoint answered = new Endpoint(host(leader), leader.getPort());
    return transport.stream().map(e -> OwnAddress.isLoopback(e) ? answered : e).distinct().toList();
  }

  private static String host(InetSocketAddress address) {
    return address.getAddress().getHostAddress();
  }

  private InitOptions options(
      JoinAnswer.Granted grant,
      JoinRequest request,
      NodeRole role,
      List<Endpoint> transport,
      InitOptions.Secret secret,
      Folders folders)
      throws IOException {
    return new InitOptions(
        request.name(),
        role.kind().isElector(),
        role.kind() != NodeRole.Kind.WITNESS,
        request.port(),
        grant.clusterId(),
        transport,
        new InitOptions.Named(grant.electors()),
        secret,
        Profile.named(grant.profile())
            .orElseThrow(() ->
                new IOException("unknown profile " + grant.profile() + "; upgrade this node")),
        folders,
        false,
        null,
        new TiebreakChoice(grant.tiebreak(), null),
        role.zone(),
        role.kind() == NodeRole.Kind.DISTANT);
  }

  private void progress(String line) {
    world.err().println(line);
    world.err().flush();
  }

  private JoinToken readToken() throws IOException {
    try {
      return JoinToken.parse(token.equals("-") ? world.in().line() : token);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private NodeName name() {
    if (name == null) {
      try {
        return HostName.read();
      } catch (IOException e) {
        throw usage("--name is needed: " + e.getMessage());
      }
    }
    if (!NodeName.isLegal(name)) {
      throw usage("--name has 1 to 64 letters, digits, dots, dashes or underscores");
    }
    return new NodeName(name);
  }

  /** The port, and the host if {@code --address} names one. */
  private Endpoint endpoint() {
    int number = Objects.requireNonNullElse(port, DEFAULT_PORT);
    if (number < 1 || number > 65_535) {
      throw usage("--port is a port from 1 to 65535, not " + port);
    }
    try {
      return address == null ? new Endpoint("", number) : Endpoint.of(address, number);
    } catch (IllegalArgumentException e) {
      throw usage("--address: " + e.getMessage());
    }
  }

  private ParameterException usage(String text) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), text);
  }
}
