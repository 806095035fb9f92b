package dev.koi.cli.command;

import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.request.Consent;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.Steps;
import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.config.file.BoundedFile;
import dev.koi.config.recovery.RecoveryRequest;
import dev.koi.config.recovery.StoreFolder;
import dev.koi.core.problem.ProblemKind;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.backup.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that replace this node's store. Each leaves a {@link RecoveryRequest} for koinode.
 */
abstract class RecoveryCommand implements Callable<Integer>, Documented {

  private static final String OTHERS =
      "On every other voter that still exists, run `koi rejoin`; no master is elected while one of"
          + " them runs with the old store.\n"
          + "New machines join with `koi join-token`; `koi member remove NAME` forgets a lost"
          + " one.\n"
          + "A replicated service waits for `koi promote NODE --accept-data-loss`; see `koi"
          + " status`.";

  final Options options;
  final World world;
  final Steps steps;

  private final RecoveryRequest.Kind kind;

  @Option(names = "--yes", description = "Do not ask; needed where there is no terminal.")
  private boolean yes;

  RecoveryCommand(RecoveryRequest.Kind kind, Options options, World world) {
    this.kind = kind;
    this.options = options;
    this.world = world;
    this.steps = new Steps(options, world);
  }

  /**
   * What is asked for.
   *
   * @param question to which the administrator must say yes
   * @param backup the file's bytes, for a restore
   * @param next what to do afterwards
   */
  @SuppressWarnings("ArrayRecordComponent") // passed on, and never compared
  record Intent(String question, byte @Nullable [] backup, String next) {}

  /** Checks all that can be checked; changes nothing. */
  abstract Intent check(Path stateFolder, @Nullable EtcdConfig etcd)
      throws IOException, Steps.Failed;

  /** Adapts what was checked to the node's role. */
  Intent forNode(Configuration.Node node, Intent checked) throws Steps.Failed {
    return checked;
  }

  /** Whether it may replace a store in etcd. */
  boolean overwrites() {
    return false;
  }

  @Override
  public final Integer call() {
    Reply reply = new Reply("koi " + kind.word(), options, world);
    try {
      Configuration configuration = LocalConfiguration.load(options);
      if (!configuration.cluster().hasStore() || !configuration.node().elector()) {
        return reply.failed(
            "this node keeps no store: it needs `elector true` and cluster.electors");
      }
      Path folder = Path.of(configuration.node().stateDir());
      Intent intent = check(folder, configuration.cluster().etcd());
      options.yes = yes;
      intent = forNode(configuration.node(), intent);
      Response refusal = Consent.refusal(intent.question(), options, world);
      if (refusal != null) {
        Steps.message(refusal);
      }
      if (!Files.isDirectory(folder)) {
        Files.createDirectories(folder);
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
      }
      boolean running = steps.ask(Request.of(Command.LOCAL)).code() == ExitCode.DONE;
      new RecoveryRequest(kind, Instant.now(), overwrites()).write(folder, intent.backup());
      String what = configuration.cluster().etcd() == null ? "store" : "store folder of this node";
      String kept =
          "The earlier "
              + what
              + ", if any, is kept as "
              + folder.resolve("store.old-DATE")
              + ".\n";
      if (!running) {
        return reply.done(
            "Prepared. Start koinode within an hour to carry it out. " + kept + intent.next());
      }
      restart(folder);
      if (Files.exists(StoreFolder.in(folder).etcdSeed())) {
        EtcdRestore.await(StoreFolder.in(folder), steps);
      }
      return reply.done("Done. " + kept + intent.next());
    } catch (IOException e) {
      return reply.failed(Problems.of(e));
    } catch (Steps.Failed e) {
      return e.report(reply);
    }
  }

  /** A reload that finds the request stops the node's services and opens the store anew. */
  private void restart(Path folder) throws IOException, Steps.Failed {
    steps.progress("stopping this node's services and replacing its store");
    Response response = steps.ask(Request.of(Command.RECONFIGURE));
    if (Files.exists(RecoveryRequest.file(folder))) {
      RecoveryRequest.withdraw(folder);
      throw new Steps.Failed(
          response.refusal(),
          "koinode did not take the request, so it is withdrawn: "
              + response.message()
              + "\nnext: stop koinode, run this command again, and start koinode");
    }
    Steps.message(response);
  }

  /**
   * The names of the members if the store has a leader, asked of this node or else of the others.
   */
  final List<String> workingMembers() {
    steps.progress("checking whether the cluster has a quorum");
    MembersView view = steps.ask(Request.of(Command.MEMBER_LIST)).members();
    return view == null
        ? List.of()
        : view.members().stream().map(m -> String.valueOf(m.name())).toList();
  }

  /** A command that begins a new store, which on a distant node is a takeover (SAFETY C3). */
  abstract static class Founding extends RecoveryCommand {

    @Option(
        names = DistantTakeover.FLAG,
        description =
            "On a distant node: your word that the main site is off and stays off; needed there"
                + " without a terminal.")
    private boolean mainSiteIsOff;

    @Override
    Intent forNode(Configuration.Node node, Intent checked) throws Steps.Failed {
      if (!node.distant()) {
        if (mainSiteIsOff) {
          throw new Steps.Failed(
              Refusal.NOT_ELIGIBLE, DistantTakeover.FLAG + " is for a node with node.distant");
        }
        return checked;
      }
      Intent intent =
          DistantTakeover.check(
              steps.ask(Request.of(Command.STATUS)).status(), mainSiteIsOff, world);
      options.yes = mainSiteIsOff; // --yes alone does not say it
      return checked.backup() == null
          ? intent
          : new Intent(
              checked.question() + "\n" + intent.question(), checked.backup(), intent.next());
    }

    Founding(RecoveryRequest.Kind kind, Options options, World world) {
      super(kind, options, world);
    }
  }

  /** {@code koi restore}. */
  @CommandLine.Command(name = "restore")
  static final class Restore extends Founding {

    @Parameters(paramLabel = "FILE", description = "What 'koi backup' wrote.")
    private Path file = Path.of("");

    @Option(
        names = "--overwrite",
        description = "With backend etcd: replace the store under the prefix. It is not kept.")
    private boolean overwrite;

    @Override
    boolean overwrites() {
      return overwrite;
    }

    Restore(Options options, World world) {
      super(RecoveryRequest.Kind.RESTORE, options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.STORE,
          "Begins a new store on this node from a backup. Stop koinode on the other voters first,"
              + " and run 'koi rejoin' there afterwards. This node's services are restarted, and"
              + " its earlier store is kept. A damaged backup changes nothing. With backend etcd it"
              + " writes the backup under store.prefix, which must be empty unless --overwrite is"
              + " given. A backup of either backend restores into both.",
          "koi restore /var/backups/koi.backup");
    }

    @Override
    Intent check(Path stateFolder, @Nullable EtcdConfig etcd) throws IOException, Steps.Failed {
      byte[] bytes;
      String content;
      try {
        bytes = BoundedFile.read(file, Backup.MAX_BYTES);
        content = BackupCommand.describe(Backup.decode(bytes));
      } catch (Backup.Unusable | BoundedFile.Refused e) {
        throw new IOException(
            file + " cannot be restored: " + e.getMessage() + ". Nothing is changed.", e);
      }
      List<String> members = workingMembers();
      StatusView status = members.isEmpty() ? null : steps.ask(Request.of(Command.STATUS)).status();
      if (status != null && !EtcdRestore.isSameStore(status.store(), etcd)) {
        throw new Steps.Failed(
            Refusal.NOT_ELIGIBLE,
            "the cluster is running with another store than this node's koi.conf names, and a"
                + " restore would begin a second one\n"
                + "next: stop koinode on every elector, and run this again");
      }
      if (etcd != null) {
        return intoEtcd(bytes, content, etcd.prefix(), !members.isEmpty());
      }
      boolean elsewhere =
          members.size() == 1 && steps.ask(Request.of(Command.LOCAL)).code() != ExitCode.DONE;
      if (members.size() > 1 || elsewhere) {
        throw new Steps.Failed(
            Refusal.NOT_ELIGIBLE,
            "the cluster is running with a quorum ("
                + String.join(", ", members)
                + "), and a restore would begin a second one\n"
                + "next: stop koinode on the other voters, and run this again");
      }
      return new Intent(
          "Replace the cluster's state by "
              + content
              + "? Later changes are lost. Every node that this one"
              + " cannot reach must be off, or there can be two masters.",
          bytes,
          OTHERS);
    }

    private Intent intoEtcd(byte[] bytes, String content, String prefix, boolean occupied)
        throws Steps.Failed {
      if (occupied && !overwrite) {
        throw new Steps.Failed(
            Refusal.NOT_ELIGIBLE,
            "etcd holds the running cluster's store under "
                + prefix
                + ". Nothing is changed.\n"
                + "next: take `koi backup` of it, and add --overwrite to replace it; or choose"
                + " another store.prefix");
      }
      return new Intent(
          "Write "
              + content
              + " to etcd under "
              + prefix
              + (overwrite ? ", deleting the store there" : "")
              + "? Later changes are lost. Every node with another store that this one cannot reach"
              + " must be off, or there can be two masters.",
          bytes,
          """
          On every other elector that has a journal of the embedded store, run `koi rejoin`.
          `koi status` shows when the store is in use.
          A replicated service waits for `koi promote NODE --accept-data-loss`.\
          """);
    }
  }

  /** {@code koi force-new-cluster}. */
  @CommandLine.Command(name = "force-new-cluster")
  static final class ForceNewCluster extends Founding {

    ForceNewCluster(Options options, World world) {
      super(RecoveryRequest.Kind.FORCE_NEW_CLUSTER, options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.STORE,
          "Makes this node the only voter. Use it when the quorum is lost for good. It begins a new"
              + " store from this node's copy, which may lack the latest writes. The lost machines"
              + " must be off: if they are only cut off, there will be two clusters and two"
              + " masters. On a distant node it takes over from the main site, and says what is"
              + " lost.",
          "koi force-new-cluster",
          "koi force-new-cluster --main-site-is-off  # on a distant node");
    }

    @Override
    Intent check(Path stateFolder, @Nullable EtcdConfig etcd) throws IOException, Steps.Failed {
      if (etcd != null) {
        throw new Steps.Failed(
            Refusal.NOT_ELIGIBLE,
            "the store is etcd, where one elector is enough and nothing can be forced\n"
                + "next: bring back a majority of etcd's members; if its data is lost, run `koi"
                + " restore FILE`");
      }
      if (!StoreFolder.in(stateFolder).hasJournal()) {
        throw new IOException(
            "this node has no copy of the store; use another voter, or `koi restore`");
      }
      if (!workingMembers().isEmpty()) {
        throw new Steps.Failed(
            Refusal.NOT_ELIGIBLE,
            "the cluster has a quorum, so nothing needs to be forced; `koi member remove` removes a"
                + " lost voter");
      }
      return new Intent(
          "Make this node the only voter? Every node that it cannot reach must be off and stay off,"
              + " or there will be two masters.",
          null,
          OTHERS);
    }
  }

  /** {@code koi rejoin}. */
  @CommandLine.Command(name = "rejoin")
  static final class Rejoin extends RecoveryCommand {

    Rejoin(Options options, World world) {
      super(RecoveryRequest.Kind.REJOIN, options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.STORE,
          "Sets this node's store aside and copies the cluster's. Run it on the other"
              + " voters after 'koi restore' or 'koi force-new-cluster', or on one whose store is"
              + " damaged. The node gets its vote back by itself.",
          "koi rejoin");
    }

    @Override
    Intent check(Path stateFolder, @Nullable EtcdConfig etcd) throws Steps.Failed {
      StatusView status = etcd == null ? steps.ask(Request.of(Command.STATUS)).status() : null;
      LocalView local = status == null ? null : steps.ask(Request.of(Command.LOCAL)).local();
      if (status != null && local != null && DistantTakeover.hasTakenOver(status, local.name())) {
        throw new Steps.Failed(
            Refusal.NOT_ELIGIBLE,
            "this node has taken over from the main site, and without its store no node would"
                + " serve. Nothing is changed.\n"
                + "next: run `koi rejoin` on the voters of the main site. To give the takeover and"
                + " its writes up instead, stop koinode here first");
      }
      boolean works =
          status != null
              && status.leader() != null
              && status.problems().stream().noneMatch(one -> one.is(ProblemKind.STORE_FOREIGN));
      String caution =
          works
              ? "No other store is heard, so the cluster has none left if all its voters rejoin.\n"
              : "";
      return new Intent(
          caution
              + "Set this node's copy of the store aside, and take the cluster's? Its services are"
              + " restarted.",
          null,
          etcd == null
              ? caution + "`koi member list` shows when this node votes again."
              : "The node reads the store from etcd once one is there; `koi status` shows it.");
    }
  }
}
