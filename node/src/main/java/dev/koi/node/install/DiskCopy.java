package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.ApplyProcedure;
import dev.koi.core.rollout.BackupProcedure;
import dev.koi.core.rollout.ConversionProcedure;
import dev.koi.core.rollout.DrillProcedure;
import dev.koi.core.rollout.GroupChange;
import dev.koi.core.rollout.HandBackProcedure;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.NodeUpgradeProcedure;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.PruneProcedure;
import dev.koi.core.rollout.ReinitProcedure;
import dev.koi.core.rollout.RestoreProcedure;
import dev.koi.core.rollout.RollingProcedure;
import dev.koi.core.rollout.RunningUnit;
import dev.koi.core.rollout.Target;
import dev.koi.core.rollout.UnitTakeover;
import dev.koi.core.rollout.UpgradeInquiryProcedure;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.DefinitionCopy;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.Reread;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.wire.api.Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The node's copy of the cluster definition on its disk. One thread of normal priority does all
 * work on the files.
 */
public final class DiskCopy implements DefinitionCopy, AutoCloseable {

  private interface Work {
    Result on(LocalNode node) throws IOException;
  }

  private final List<Path> files;
  private final Supplier<Reread.Fresh> running;
  private final Consumer<Event> inbox;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new BackgroundThreads("koi-definition"));
  private final ExecutorService listings =
      Executors.newCachedThreadPool(new BackgroundThreads("koi-backup-list"));

  // Only the first thread uses these. A key takes long to derive from a password.
  private Configuration.@Nullable Cluster cipherOf;
  private @Nullable DefinitionCipher cipher;

  /** For the node with these configuration files. */
  public DiskCopy(List<Path> files, Supplier<Reread.Fresh> running, Consumer<Event> inbox) {
    this.files = files;
    this.running = running;
    this.inbox = inbox;
  }

  @Override
  public void plan(Job<Result> job, Target target, Bundle bundle, boolean check) {
    submit(job, node -> planOn(node, target, bundle, check));
  }

  private Result planOn(LocalNode node, Target target, Bundle bundle, boolean check)
      throws IOException {
    return switch (Procedure.of(target)) {
      case ApplyProcedure _ -> planRevision(node, target, cipher(node).open(bundle), check);
      case ConversionProcedure _ ->
          planned(ConversionPlan.of(node, target, cipher(node).open(bundle), check));
      case DrillProcedure _ -> planned(DrillPlan.of(node, target, check));
      case HandBackProcedure _ -> planned(HandBack.plan(node, target, check));
      case RollingProcedure _ -> planned(OperationPlan.refusingEdits(node, target, check));
      // Only the check tells whether this node has the version already.
      case NodeUpgradeProcedure _ -> planned(OperationPlan.refusingEdits(node, target, true));
      case BackupProcedure _,
          PruneProcedure _,
          ReinitProcedure _,
          RestoreProcedure _,
          UpgradeInquiryProcedure _ ->
          planned(OperationPlan.of(node, target, check));
    };
  }

  private static Planned planned(NodePlan plan) {
    return new Planned(plan, List.of(), null);
  }

  private static Planned planRevision(
      LocalNode node, Target target, Definition wanted, boolean check) throws IOException {
    List<RunningUnit> returned = UnitTakeover.returnedBy(target);
    if (returned != null) {
      return planned(UnitTakeover.startPlan(returned, node.name()));
    }
    CopyPlan plan = new CopyPlan(node, target, wanted, _ -> true);
    if (check && plan.errors.isEmpty()) {
      PlanCheck.run(plan);
    }
    return plan.planned(DefinitionCipher.redactor(wanted));
  }

  @Override
  public void install(
      Job<Result> job, Target target, Bundle bundle, boolean settings, List<GroupChange> groups) {
    submit(
        job,
        node ->
            switch (Procedure.of(target)) {
              case ApplyProcedure _ -> installRevision(node, target, bundle, settings, groups);
              case ConversionProcedure _ -> installConversion(node, target, bundle, groups);
              case HandBackProcedure _ -> {
                HandBack.carryOut(node, target);
                yield new Installed();
              }
              case DrillProcedure _,
                  RollingProcedure _,
                  NodeUpgradeProcedure _,
                  BackupProcedure _,
                  PruneProcedure _,
                  ReinitProcedure _,
                  RestoreProcedure _,
                  UpgradeInquiryProcedure _ ->
                  new Installed();
            });
  }

  private Result installConversion(
      LocalNode node, Target target, Bundle bundle, List<GroupChange> groups) throws IOException {
    if (groups.stream().noneMatch(GroupChange::stopsGroup)) {
      return new Installed();
    }
    Definition wanted = cipher(node).open(bundle);
    return write(ConversionPlan.copyPlan(node, target, wanted), wanted, false);
  }

  private Result installRevision(
      LocalNode node, Target target, Bundle bundle, boolean settings, List<GroupChange> groups)
      throws IOException {
    List<RunningUnit> returned = UnitTakeover.returnedBy(target);
    if (returned != null) {
      RunningUnits.start(node, returned, groups);
      return new Installed();
    }
    Set<GroupName> names = groups.stream().map(GroupChange::group).collect(Collectors.toSet());
    Definition definition = cipher(node).open(bundle);
    CopyPlan plan = new CopyPlan(node, target, definition, names::contains);

    // The services that are stopped by now are those of the earlier plan.
    if (plan.errors.isEmpty() && !Set.copyOf(plan.groups()).equals(Set.copyOf(groups))) {
      return new Failed("a service's folder was changed during the roll-out");
    }
    return write(plan, definition, settings);
  }

  private static Result write(CopyPlan plan, Definition definition, boolean settings)
      throws IOException {
    if (!plan.errors.isEmpty()) {
      NodePlan refused = plan.planned(DefinitionCipher.redactor(definition)).plan();
      return new Failed(refused.errors().getFirst().toString());
    }
    PlanWriter.commit(plan, settings);
    FileTransaction.recover(plan.node.copyFolder());
    return new Installed();
  }

  @Override
  public void export(Job<Result> job) {
    submit(
        job,
        node -> {
          LocalExport export = LocalExport.of(node);
          Bundle bundle = cipher(node).seal(export.definition());
          return bundle.pieces().size() > Bundle.MAX_PIECES
              ? new Failed("its services' files are larger than a definition may be")
              : new Exported(bundle, export.warnings().stream().limit(20).toList());
        });
  }

  @Override
  public void listBackups(Job<Result> job, @Nullable String group) {
    submit(listings, job, node -> BackupList.read(node, group));
  }

  private void submit(Job<Result> job, Work work) {
    submit(
        thread,
        job,
        node -> {
          FileTransaction.recover(node.copyFolder());
          return work.on(node);
        });
  }

  private void submit(ExecutorService executor, Job<Result> job, Work work) {
    executor.execute(() -> inbox.accept(job.run(() -> attempt(work), Failed::new)));
  }

  private Result attempt(Work work) {
    try {
      return work.on(new LocalNode(files, running.get(), environment(), guard()));
    } catch (IOException e) {
      return new Failed(Words.of(e));
    } catch (UncheckedIOException e) {
      return new Failed(Words.of(Objects.requireNonNull(e.getCause())));
    } catch (IllegalArgumentException e) {
      return new Failed("the definition cannot be used: " + e.getMessage());
    }
  }

  private DefinitionCipher cipher(LocalNode node) throws IOException {
    Configuration.Cluster cluster = node.running().configuration().cluster();
    if (cipher == null || cluster.keyfile() != null || !cluster.equals(cipherOf)) {
      cipher = DefinitionCipher.of(cluster);
      cipherOf = cluster;
    }
    return cipher;
  }

  private static @Nullable Path guard() {
    Path guard = Path.of(System.getProperty("koi.guard", ""));
    return Files.isRegularFile(guard) ? guard : null;
  }

  /** The command koi is beside koinode in a checkout or a tarball, and otherwise in PATH. */
  private static Map<String, String> environment() {
    Map<String, String> environment = new HashMap<>(System.getenv());
    Path koi = Path.of(environment.getOrDefault("KOI_STARTED_AS", "koinode")).resolveSibling("koi");
    boolean beside = koi.getParent() != null && Files.isExecutable(koi);
    environment.put("KOI_CALLED", beside ? koi.toAbsolutePath().toString() : "koi");
    return environment;
  }

  @Override
  public void close() {
    thread.shutdownNow();
    listings.shutdownNow();
  }
}
