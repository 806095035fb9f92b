package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.IssuedCertificate;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Reserve;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.SizedMemory;
import dev.koi.drivers.postgresql.io.WalArchive;
import dev.koi.drivers.postgresql.plan.AccessRules;
import dev.koi.drivers.postgresql.plan.Parameters;
import dev.koi.drivers.postgresql.plan.SettingsText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Sets the stopped server up to run without koi. Only the master's copy becomes writable. */
public final class HandBack {
  private final Instance pg;
  private final Parameters parameters;
  private final Configuration configuration;
  private final Path ownFile;
  private final boolean applies;

  public HandBack(Instance pg) {
    this.pg = pg;
    parameters = pg.parameters();
    // koi shows each line as a step, so nothing else may be printed.
    configuration = new Configuration(new Instance(pg.call(), _ -> {}));
    ownFile = pg.config("postgresql.conf");
    applies = pg.call().require("KOI_HAND_BACK").equals("apply");
  }

  public void run() {
    if (applies && !new Server(pg).processes().isEmpty()) {
      throw new Failure("PostgreSQL still runs in " + pg.data() + ".");
    }
    if (!new DataDirectory(pg).isUsable()) {
      if (pg.call().isMaster()) {
        throw new Failure(pg.data() + " holds no complete database.");
      }
      step("remove koi's settings", this::removeSettings);
      todo(pg.data() + " holds no complete copy; do not start it");
      return;
    }
    Path target = Files.exists(ownFile) ? Disk.real(ownFile) : ownFile;
    if (!Files.isWritable(target) || !Files.isWritable(Disk.parent(target))) {
      throw new Failure(Processes.user() + " must be able to write " + target + " and its folder.");
    }
    Path rules = Path.of(configuration.value("hba_file"));
    String what = parameters.writesToStanza() ? "settings and archiving" : "settings";
    step(
        "keep its " + what + " in " + ownFile + ", without synchronous standbys",
        this::keepSettings);
    step(
        "keep the access rules in " + rules + ", except those for replication",
        () -> Disk.rewriteRaw(rules, AccessRules.handedBack(Disk.readRaw(rules))));
    if (new IssuedCertificate(pg).isConfigured()) {
      todo(
          "replace the certificate and key in %s soon: koi no longer renews them"
              .formatted(pg.config(IssuedCertificate.HANDED_BACK)));
    }
    step("drop koi's replication slots", this::dropSlots);
    WalArchive archive = new WalArchive(pg);
    if (!archive.spooled().isEmpty()) {
      todo("archive the WAL files that still wait in " + archive.spool());
    }
    if (pg.call().isMaster()) {
      releaseMaster();
    } else {
      step("leave this copy stopped and read-only", this::keepReadOnly);
      todo(
          pg.data()
              + " gets no more writes; delete it, or make it a standby of "
              + pg.call().master());
    }
  }

  private void step(String text, Runnable change) {
    if (applies) {
      change.run();
    }
    pg.out().line(text);
  }

  private void todo(String text) {
    pg.out().line("KOI_TODO " + text);
  }

  private void removeSettings() {
    Disk.delete(configuration.dropIn());
    configuration.removeOverrides();
    pg.clear(Marker.PINNED);
    new Reserve(pg).release();
  }

  private void keepSettings() {
    List<String> lines = new ArrayList<>();
    lines.add("# The settings that this server had under koi. They override those above.");
    if (!parameters.config().equals(parameters.data())) {
      lines.add(SettingsText.line("data_directory", parameters.data()));
    }
    new SizedMemory(pg)
        .recorded().stream()
            .flatMap(size -> size.settings().keySet().stream())
            .forEach(name -> lines.add(SettingsText.line(name, configuration.value(name))));
    lines.add("port = " + parameters.port());
    lines.add(SettingsText.line("listen_addresses", parameters.listen()));
    if (pg.call().has("SOCKET_DIR")) {
      lines.add(SettingsText.line("unix_socket_directories", pg.call().get("SOCKET_DIR")));
    }
    lines.add(SettingsText.line("synchronous_standby_names", ""));
    lines.add(SettingsText.line("primary_conninfo", ""));
    for (String name : List.of("max_slot_wal_keep_size", "archive_timeout")) {
      lines.add(SettingsText.line(name, configuration.value(name)));
    }
    IssuedCertificate issued = new IssuedCertificate(pg);
    if (issued.isConfigured()) {
      lines.addAll(issued.handBack());
    }
    // The server's working directory stays right after a major upgrade.
    SettingsText text = configuration.text();
    lines.addAll(text.shared(text.backrest().command("\"$PWD\"")));
    Disk.rewriteRaw(
        ownFile, SettingsText.merge(Disk.readRaw(ownFile), lines.stream().map(Disk::raw).toList()));
    removeSettings();
    Disk.sync(pg.config(""));
    configuration.requireValid(ownFile);
  }

  /** A slot is only its folder while no server runs. */
  private void dropSlots() {
    for (Path slot : new DataDirectory(pg).slots(false)) {
      if (Disk.name(slot).startsWith("koi_")) {
        Path doomed = Path.of(slot + ".tmp"); // the server removes what is left under this name
        Disk.rename(slot, doomed);
        Disk.deleteTree(doomed);
      }
    }
    Disk.sync(pg.data("pg_replslot"));
  }

  private void keepReadOnly() {
    configuration.disableAutostart();
    pg.set(Marker.STANDBY_SIGNAL);
    Disk.sync(pg.data());
  }

  private void releaseMaster() {
    step(
        "remove standby.signal: this copy is the writable one",
        () -> {
          pg.clear(Marker.STANDBY_SIGNAL, Marker.KOI_PROMOTED);
          Disk.sync(pg.data());
        });
    nameUnit();
    if (parameters.writesToStanza()) {
      String command = configuration.text().backrest().command(SettingsText.commandWord(pg.data()));
      String socket =
          pg.call().has("SOCKET_DIR") ? " --pg1-socket-path=" + pg.call().get("SOCKET_DIR") : "";
      todo(
          "koi takes no more backups; schedule this for %s: %s --pg1-port=%s%s --start-fast backup"
              .formatted(Processes.user(), command, parameters.port(), socket));
    }
    todo(
        "remove koi's role: DROP OWNED BY %1$s; DROP ROLE %1$s"
            .formatted(Parameters.REPLICATION_ROLE));
  }

  /** Tells koi what runs the server from now on. */
  private void nameUnit() {
    String cluster = Text.after(parameters.config(), "/etc/postgresql/");
    String version = Text.before(cluster, "/");
    if (Files.exists(pg.config("start.conf"))
        && Disk.parent(pg.postgres())
            .toString()
            .equals("/usr/lib/postgresql/" + version + "/bin")) {
      step("set start.conf to auto", configuration::enableAutostart);
      pg.out()
          .line("KOI_START postgresql@" + version + "-" + Text.after(cluster, "/") + ".service");
      if (Command.find(pg.call(), "systemctl").isPresent()
          && new Command(pg.call(), "systemctl", "is-enabled", "postgresql.service")
              .run()
              .out()
              .matches("disabled|masked")) {
        todo("enable the unit postgresql.service, or the server does not start at boot");
      }
    } else if (pg.call().has("PACKAGE_UNIT")) {
      pg.out().line("KOI_ENABLE " + pg.call().get("PACKAGE_UNIT"));
    } else {
      List.of(pg.postgres().toString(), "-D", parameters.config())
          .forEach(word -> pg.out().line("KOI_RUN " + word));
      pg.out().line("KOI_STOP_SIGNAL INT");
    }
  }
}
