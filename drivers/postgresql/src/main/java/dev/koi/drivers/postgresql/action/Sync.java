package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.io.Configuration;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.ServerLog;
import dev.koi.drivers.postgresql.plan.Standbys;
import java.util.List;

/** Makes commits wait for the standbys that koi names, and returns when that is in force. */
public record Sync(Instance pg) {

  public void run() {
    Server server = new Server(pg);
    Configuration configuration = new Configuration(pg);
    ServerLog log = new ServerLog(pg);
    if (!server.isReady()) {
      throw new Failure("PostgreSQL is not running");
    }
    Standbys standbys = request();
    // After maintenance this may run before `status`, and would hide a lapse by repairing it.
    Configuration.ExpectedSync expected = configuration.expectedSync();
    String actual = log.require(server.sql().within(20).run("SHOW synchronous_standby_names"));
    if (!expected.allows(actual)
        || (server.isManaged()
            && configuration.overrides().contains("synchronous_standby_names"))) {
      pg.set(Marker.UNPROTECTED);
    }
    // Until the new setting is in force, `status` accepts the one before it too.
    if (!Disk.hasContent(pg.file(Marker.SYNC_BEFORE))) {
      pg.writeUsingReserve(pg.file(Marker.SYNC_BEFORE), expected.current() + "\n");
    }
    configuration.writeRole(standbys);
    server.reload();

    boolean waitsAgain = !standbys.setting().isEmpty() && pg.has(Marker.ASYNCHRONOUS);
    Command.Result result =
        server
            .sql()
            .set("sync_setting", standbys.setting())
            .set("names", String.join(",", standbys.names()))
            .set("checkpoint", waitsAgain)
            .run(Psql.script("require-sync") + Psql.script("sync"));
    if (!result.ok()) {
      Command.Result probe = configuration.probe("port");
      if (!probe.ok()) {
        throw new Failure(
            "The synchronous standbys cannot be changed until this is corrected: "
                + probe.errors());
      }
    }
    log.require(result, "PostgreSQL did not confirm its synchronous standbys.");
    pg.clear(Marker.SYNC_BEFORE);
    if (waitsAgain) {
      pg.clear(Marker.ASYNCHRONOUS);
    }
    dropSlotsOfRemovedMembers();
  }

  /** Reads what koi asks for, and notes for the next call if commits will not wait. */
  Standbys request() {
    Standbys standbys = Standbys.requested(pg.call());
    if (standbys.setting().isEmpty()) {
      pg.set(Marker.ASYNCHRONOUS);
    }
    return standbys;
  }

  /**
   * Drops the slots of the nodes that were members of the cluster at the last call, and are none
   * now. The absence of a name alone proves nothing: a runner that is only listed in koi.conf is
   * never a member.
   */
  void dropSlotsOfRemovedMembers() {
    if (!pg.call().has("KOI_CLUSTER_MEMBERS")) {
      return;
    }
    try {
      // Without a list, each unused slot outside the replica set counts.
      String listed =
          Disk.hasContent(pg.file(Marker.MEMBERS))
              ? pg.read(Marker.MEMBERS)
              : onSlots("unwanted-slots", Standbys.wantedSlots(pg.call()));
      List<String> former = Text.words(listed.replace(',', ' '));
      List<String> members = Standbys.memberSlots(pg.call(), former);
      List<String> removed = former.stream().filter(slot -> !members.contains(slot)).toList();
      if (!removed.isEmpty()) {
        Text.lines(onSlots("drop-slots", removed)).forEach(pg.out()::line);
      }
      pg.set(Marker.MEMBERS, String.join(",", members));
    } catch (Failure e) {
      pg.out().line(e.text()); // the next call tries again
    }
  }

  private String onSlots(String script, List<String> names) {
    return new Server(pg)
        .sql()
        .within(20)
        .set("names", String.join(",", names))
        .runScript(script)
        .orFail("Cannot drop the slots of former members");
  }
}
