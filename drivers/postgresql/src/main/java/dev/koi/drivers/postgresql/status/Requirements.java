package dev.koi.drivers.postgresql.status;

import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.io.Checklist;
import dev.koi.drivers.kit.io.Checklist.Item;
import dev.koi.drivers.kit.io.DatabaseOwner;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.facts.ServerFacts;
import dev.koi.drivers.postgresql.io.ConnectedClients;
import dev.koi.drivers.postgresql.io.FormerDirectories;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.LogRotation;
import dev.koi.drivers.postgresql.io.MasterView;
import dev.koi.drivers.postgresql.io.Monitor;
import dev.koi.drivers.postgresql.io.OwnerRole;
import dev.koi.drivers.postgresql.io.ReplicationRole;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.Staging;
import dev.koi.drivers.postgresql.io.UnloggedTables;
import dev.koi.drivers.postgresql.plan.HealthRules;
import dev.koi.drivers.postgresql.plan.Pooler;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * The list of what the driver relies on, and checks for as long as the server answers. {@link
 * CommitCheck} comes before it, because it decides about a lapse.
 */
public final class Requirements {
  private final Checklist checklist = new Checklist();
  private final TlsCheck tls = new TlsCheck();
  private final RestoreCheck restore = new RestoreCheck();
  private final AtomicReference<Optional<MasterView>> lastMaster =
      new AtomicReference<>(Optional.empty());

  /** The checks that are quick, and run within {@code status}. */
  List<Runnable> immediate(
      Instance pg, HealthRules rules, Monitor monitor, DiskCheck disk, boolean postponed) {
    return List.of(
        disk::report,
        new LogRotation(pg)::startIfDue,
        () -> disk.prepareForFailover(rules.server()),
        () -> rules.commits(pg.isInDefinition()).forEach(pg.out()::finding),
        new ArchiveCheck(pg, rules)::run,
        () -> tls.run(pg, rules.server(), postponed),
        new UnitRestartCheck(pg)::run,
        () -> new ConfigurationCheck(pg, monitor).run(rules, postponed));
  }

  /** Prints the last results of the checks that may wait for a lock or for another machine. */
  void reportPeriodic(Instance pg, HealthRules rules, boolean isMaster) {
    Function<Output, Instance> at = out -> new Instance(pg.call(), out);
    ServerFacts.State state = rules.server().state();
    List<Item> items = new ArrayList<>();
    if (isMaster && state == ServerFacts.State.PRIMARY) {
      items.add(
          new Item(
              "objects",
              "its role and its tables",
              out -> {
                new ReplicationRole(at.apply(out)).restore();
                new ProbeCheck(at.apply(out)).run();
              }));
      if (!rules.server().readOnly().equals("server")) {
        new DatabaseOwner(pg.call())
            .report(
                pg.out(),
                new Repository(pg)::mayHoldDataToRestore,
                out -> new OwnerRole(at.apply(out)))
            .ifPresent(items::add);
      }
      if (pg.call().featureLevel() >= 7) {
        items.add(
            new Item(
                "clients",
                "its clients",
                out -> new ConnectedClients(at.apply(out)).lockedOut().forEach(out::finding)));
      }
      if (!pg.call().flag("DISCARD_UNLOGGED")) {
        items.add(
            new Item(
                "unlogged",
                "its unlogged tables",
                Duration.ofMinutes(5),
                out -> new UnloggedTables(at.apply(out)).report()));
      }
      if (Pooler.anyListed(pg.call())) {
        items.add(new Item("poolers", "its poolers", out -> new PoolerCheck(at.apply(out)).run()));
      }
      if (pg.parameters().writesToStanza()
          && new Repository(pg).note().state() == RepositoryNote.State.OK) {
        items.add(
            new Item(
                "archive",
                "the WAL archive",
                Duration.ofSeconds(28),
                out -> restore.run(at.apply(out))));
      }
    }
    if (state == ServerFacts.State.STREAMING && pg.call().hasOtherMaster()) {
      items.add(
          new Item(
              "standby",
              "a new login at the master",
              out -> new StandbyCheck(at.apply(out)).run()));
      if (Pooler.anyListed(pg.call())) {
        items.add(
            new Item(
                "poolers",
                "its poolers",
                out -> new SuccessorPoolers(at.apply(out)).run(lastMaster)));
      }
    }
    String server = new Server(pg).lockFile().pid() + " " + rules.server().isPrimary() + " ";
    if (state == ServerFacts.State.IDLE
        || (!rules.server().isPrimary() && !pg.call().hasOtherMaster())) {
      // A failover chooses among the standbys by these findings, so they outlast the master.
      List.of("poolers", "machine")
          .forEach(name -> checklist.repeat(pg.out(), pg.conditions(), name, server));
      checklist.repeat(ServingCheck.only(pg.out()), pg.conditions(), "standby", server);
    } else {
      if (state == ServerFacts.State.PAUSED) {
        checklist.repeat(pg.out(), pg.conditions(), "poolers", server);
      }
      items.add(
          new Item(
              "machine",
              "what the databases need",
              Duration.ofMinutes(5),
              out -> new MachineCheck(at.apply(out)).look(rules)));
    }
    if (Files.exists(Staging.restored(pg).path())) {
      items.add(
          new Item(
              "leftover",
              "what a restore has left",
              out -> new FormerDirectories(at.apply(out)).removeUnfinishedRestore()));
    }
    String situation = server + pg.call().master() + " " + pg.call().featureLevel();
    checklist.report(pg.call(), pg.out(), pg.conditions(), situation, items);
  }
}
