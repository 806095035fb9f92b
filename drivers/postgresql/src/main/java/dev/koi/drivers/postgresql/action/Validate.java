package dev.koi.drivers.postgresql.action;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.DatabaseOwner;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.facts.Repositories;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.io.Backrest;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.ConnectedClients;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.FormerDirectories;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.OwnerRole;
import dev.koi.drivers.postgresql.io.PoolerConsole;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.Trial;
import dev.koi.drivers.postgresql.plan.BackrestConfig;
import dev.koi.drivers.postgresql.plan.Pooler;
import dev.koi.drivers.postgresql.plan.RepositoryRules;
import dev.koi.drivers.postgresql.plan.SettingsRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests a change before any node gets it. A fault that was there before must not keep the
 * administrator from changing the service.
 */
public record Validate(Instance pg) {

  public void run() {
    Invocation call = pg.call();
    Server server = new Server(pg);
    SettingsRules.unhealthy(call, name -> new Configuration(pg).probe(name).out())
        .ifPresent(Validate::refuse);
    long version = pg.programVersion();
    SettingsRules.contradiction(pg.parameters(), version).ifPresent(Validate::refuse);
    SettingsRules.untested(version).ifPresent(pg.out()::line);
    SettingsRules.translated(call).ifPresent(pg.out()::line);
    new Backrest(pg).retention().objection().ifPresent(Validate::refuse);
    if (call.has("KEEP_ASIDE") && call.changes("KEEP_ASIDE")) {
      new FormerDirectories(pg).announceLimit(call.number("KEEP_ASIDE", 0));
    }
    Pooler.listed(call).forEach(pooler -> PoolerConsole.password(pg, pooler));
    if (call.has("TLS_CA") && Command.find(call, "openssl").isPresent()) {
      checkCertificate();
    }
    if (call.changes("PEER_NETWORKS", "REPLICATION_HOSTS")) {
      // Open connections outlast the reload, so the roll-out itself would not notice.
      new Configuration(pg).peers().notAdmitted(pg.parameters()).forEach(pg.out()::line);
    }
    boolean hasRules = Files.exists(pg.serviceFile("pg_hba.conf"));
    boolean adopts = server.isReady() && !server.isManaged();
    if (adopts && !hasRules) {
      checkLogin(server);
    }
    new DatabaseOwner(call).validate(pg.out(), new OwnerRole(pg), () -> runsPrimary(server));
    if (pg.parameters().hasStanza()) {
      checkStanza(version);
    } else if (Files.exists(new Backrest(pg).configFile())) {
      refuse("pgbackrest.conf has no effect without the parameter stanza.");
    }
    if (hasRules
        || Stream.of("KOI_SETTINGS", "TLS_CERT", "LOCALE", "ENCODING").anyMatch(call::has)) {
      try (Trial trial = new Trial(pg)) {
        trial.run();
      }
    }
    if (call.has("KOI_CHANGED") && !call.catchesUp() && server.isReady() && server.isManaged()) {
      checkClients();
    }
    if (!call.catchesUp() && SettingsRules.mayChange(call, "wal_level")) {
      checkLogicalSlots();
    }
    // This comes last, so that a preview can make all other checks while Patroni runs.
    if (server.isManagedByPatroni()) {
      refuse(
          "All else is valid, but Patroni still manages "
              + pg.data()
              + ". Pause it, then stop it on each node.");
    }
  }

  private static boolean runsPrimary(Server server) {
    return server.isReady()
        && Psql.answer(server.sql().within(10).run("SELECT pg_is_in_recovery()")).equals("f");
  }

  private static void refuse(String reason) {
    throw new Failure(reason);
  }

  /** Open connections outlast the reload, so the roll-out itself would not notice. */
  private void checkClients() {
    try {
      String file = Psql.answer(new Server(pg).sql().within(10).run("SHOW hba_file"));
      String rules = new Configuration(pg).accessRules().applyTo(Disk.readRaw(Path.of(file)));
      new ConnectedClients(pg)
          .lockedOutBy(new String(rules.getBytes(ISO_8859_1), UTF_8))
          .ifPresent(clients -> caution("would reject a client that is connected now: " + clients));
    } catch (Failure e) {
      pg.out().line("The connected clients were not compared with the new rules: " + e.text());
    }
  }

  private void caution(String text) {
    pg.out().line("KOI_CAUTION " + text);
  }

  private void checkLogicalSlots() {
    List<String> slots = new DataDirectory(pg).slots(true).stream().map(Disk::name).toList();
    if (!slots.isEmpty()) {
      SettingsRules.unusableSlots(slots, new Configuration(pg).plannedValue("wal_level"))
          .ifPresent(Validate::refuse);
    }
  }

  private void checkLogin(Server server) {
    Command.Result login = server.sql().within(10).run("SELECT 1");
    if (!login.ok()) {
      refuse(
          "koi cannot log in to the server in %s: %s. Add the rule `local all %s peer`."
              .formatted(pg.data(), Text.afterLast(login.errors(), "FATAL:  "), Processes.user()));
    }
  }

  private void checkCertificate() {
    Invocation call = pg.call();
    String certificate = call.get("TLS_CERT");
    String authority = call.get("TLS_CA");
    String host = pg.parameters().replicationHost(call.node()).orElse(call.node());
    // libpq trusts only this file, not the system's authorities.
    Command verify =
        new Command(call, "openssl", "verify", "-CAfile", authority, "-no-CApath", "-no-CAstore")
            .add("-untrusted", certificate)
            .add(host.matches(".*:.*|\\d+(\\.\\d+){3}") ? "-verify_ip" : "-verify_hostname", host);
    if (call.catchesUp()) {
      verify.add(
          "-no_check_time"); // the other nodes have it already, and `status` names its expiry
    }
    Command.Result result = verify.add(certificate).run();
    if (!result.ok()) {
      Matcher error =
          Pattern.compile("(?m)^error \\d.*: *(.*)").matcher(result.out() + "\n" + result.errors());
      String text =
          "tls_cert: standbys would not accept it for the name "
              + host
              + ": "
              + (error.find() ? error.group(1) : Text.before(result.errors(), "\n"));
      if (call.changes("TLS_CERT", "TLS_CA", "REPLICATION_HOSTS", certificate, authority)) {
        refuse(text);
      }
      pg.out().line(text);
    }
  }

  private void checkStanza(long version) {
    Invocation call = pg.call();
    Repository repository = new Repository(pg);
    Backrest backrest = new Backrest(pg);
    BackrestConfig config = backrest.config();
    if (config.losesFile(call) && !call.catchesUp()) {
      refuse(config.missingFilesAdvice().strip());
    }
    boolean changed =
        call.changes("STANZA", "REHEARSAL", "pgbackrest.conf")
            || config.files().values().stream().anyMatch(call::changes);
    if (call.has("KOI_CHANGED")
        && call.changes("STANZA")
        && !call.catchesUp()
        && repository.note().state() == RepositoryNote.State.OK) {
      caution("gets another stanza, so koi no longer lists or restores its present backups");
    }
    if (changed && !call.catchesUp()) {
      checkRepositories(repository);
    } else if (repository.note().state() == RepositoryNote.State.FAILING) {
      pg.out().line("The repository of pgBackRest fails: " + repository.note().cause());
    }
    if (call.changes("STANZA", "POSTGRES", "pgbackrest.conf")) {
      repository.requireReleaseFor(version);
    }
    String stanza = pg.parameters().stanza();
    if (pg.parameters().writesToStanza() && pg.read(Marker.KOI_REHEARSAL).equals(stanza)) {
      refuse(
          "This database comes from a rehearsal, and must not write to the stanza "
              + stanza
              + ". Give it another.");
    }
  }

  /** One that is lost must not block the way to the others, unless this change loses it. */
  private void checkRepositories(Repository repository) {
    new Backrest(pg).requireValidConfig();
    Repositories found = repository.readAndCheckFolders();
    boolean writes = pg.parameters().writesToStanza();
    boolean worked =
        writes
            && pg.call().has("KOI_CHANGED")
            && repository.note().state() == RepositoryNote.State.OK;
    String unreadable =
        new Backrest(pg).config().missingFilesAdvice() + RepositoryRules.unreadable(found);
    if (found.allFail() || (worked && !found.failures().isEmpty())) {
      refuse(unreadable);
    }
    if (!found.failures().isEmpty()) {
      pg.out().line(unreadable);
    }
    if (writes) {
      found.all().keySet().stream()
          .skip(1)
          .forEach(key ->
              pg.out()
                  .line(
                      "repo"
                          + key
                          + " gets WAL and backups too, and archiving stops while it fails"));
    }
  }
}
