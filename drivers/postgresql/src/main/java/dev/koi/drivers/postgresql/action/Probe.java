package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.facts.RepositoryNote;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Interfaces;
import dev.koi.drivers.postgresql.io.Marker;
import dev.koi.drivers.postgresql.io.Psql;
import dev.koi.drivers.postgresql.io.Repository;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.io.UnloggedTables;
import dev.koi.drivers.postgresql.plan.Parameters;
import java.util.List;

/** The steps of the probe that concern this node's own server. The script does a client's steps. */
public final class Probe {

  private static final long REPLAY_MILLIS = 30_000;
  private static final int SECONDS = 50;
  private static final int RETURN_SECONDS = 10;

  private final Instance pg;

  public Probe(Instance pg) {
    this.pg = pg;
  }

  public void run() {
    String step = pg.call().require("KOI_PROBE");
    switch (step) {
      case "allow" -> allow();
      case "setup" -> setUp();
      case "inspect" -> inspect();
      default -> throw Failure.unparsable("the variable KOI_PROBE", step);
    }
  }

  private void allow() {
    List<String> unlogged = new DataDirectory(pg).databasesWithUnloggedRows();
    if (!unlogged.isEmpty()) {
      throw new Failure(
          "Unlogged tables have rows"
              + new UnloggedTables(pg).examples(unlogged)
              + ", which every failover empties. Make them logged with ALTER TABLE ... SET LOGGED,"
              + " or TRUNCATE them; DELETE is not enough.");
    }
    if (!pg.call().get("KOI_DRILL_RETURN").isEmpty()) {
      // A server that takes no query may be why the drill has failed, and must not keep the group.
      Command.Result slots = query(unsafeSlotsQuery(), RETURN_SECONDS);
      refuseLossOf(slots.ok() ? slots.out() : "");
      return;
    }
    refuseLossOf(unsafeSlots());
    requireUnpublished();
    if (!pg.call().get("KOI_DRILL_FAULT").equals("move")
        && ask(Psql.script("probe-async"), "Cannot read the settings").equals("t")) {
      throw new Failure(
          "synchronous_commit is lowered, so this fault could lose commits. Leave out --fault.");
    }
    reportWork();
  }

  private void reportWork() {
    pg.out().busy(Text.lines(ask(Psql.script("long-work"), "Cannot list the sessions")));
  }

  private static void refuseLossOf(String slots) {
    if (!slots.isEmpty()) {
      throw new Failure(
          "A failover would lose these logical slots: %s. `koi status` says how to keep them."
              .formatted(slots));
    }
  }

  static String unsafeSlotsQuery() {
    return Psql.script("unsafe-slots") + "SELECT :'unsafe_slots';";
  }

  private String unsafeSlots() {
    return ask(unsafeSlotsQuery(), "Cannot read the slots");
  }

  private void requireUnpublished() {
    String publication =
        ask(Psql.script("probe-published") + "SELECT :'publication';", "Cannot read publications");
    if (!publication.isEmpty()) {
      throw new Failure(
          "The publication %s is FOR ALL TABLES of the database postgres, so the probe's writes"
                  .formatted(publication.replace('\n', ' '))
              + " would stop its subscribers. Publish only your own tables.");
    }
  }

  /** It forgets the clients that this master turns away itself. */
  private void setUp() {
    if (mayAwaitRestore()) {
      throw new Failure("The database is empty, and may be about to be restored from its stanza.");
    }
    requireUnpublished();
    ask(
        Psql.script("probe-state")
            + Psql.script("probe-setup")
            + Psql.script("probe-rejected")
            + "DELETE FROM koi_probe.clients WHERE (role, database, address, ssl)"
            + " IN (SELECT role, database, address, ssl FROM rejected); COMMIT;",
        "Cannot create the tables in the schema koi_probe");
    pg.set(Marker.PROBED);
  }

  /**
   * The probe's tables would make such a database look used, and status would advise no restore.
   */
  private boolean mayAwaitRestore() {
    if (!pg.parameters().writesToStanza() || DataDirectory.hasUserData(pg.data())) {
      return false;
    }
    RepositoryNote.State state = new Repository(pg).note().state();
    return state != RepositoryNote.State.OK;
  }

  private void inspect() {
    reportWork();
    long end = Time.millis() + REPLAY_MILLIS;
    while (!ask(Psql.script("probe-arrived"), "Cannot query the standby").equals("t")) {
      if (Time.millis() > end) {
        throw new Failure("The standby has not replayed a commit of 30 s ago.");
      }
      Time.sleep(100);
    }
    String slots = unsafeSlots();
    if (!slots.isEmpty()) {
      throw new Failure("The standby has not synchronized these logical slots yet: " + slots + ".");
    }
    String rejected =
        ask(
            Psql.script("probe-rejected")
                + "SELECT format('%I to the database %I from %s', role, database, host(address))"
                + " FROM rejected ORDER BY role, database, address DESC LIMIT 1;",
            "Cannot read the access rules");
    if (!rejected.isEmpty()) {
      throw new Failure(
          "pg_hba.conf does not admit the user %s, as that of the master does."
              .formatted(rejected.replace('\n', ' ')));
    }
  }

  /** A master also has the clients' address, which with BGP is in no subnet of the node. */
  private String subnetsAsMaster() {
    return (String.join(" ", Interfaces.subnets()) + " " + pg.call().get("KOI_PROBE_ADDRESS"))
        .strip();
  }

  private Command.Result query(String sql, int seconds) {
    return new Server(pg)
        .sql()
        .asClientOf("postgres")
        .within(seconds)
        .set("role", Parameters.REPLICATION_ROLE)
        .set("logical_slots", pg.parameters().keepsLogicalSlots())
        .set("series", pg.call().get("KOI_PROBE_SERIES"))
        .set("address", pg.call().get("KOI_PROBE_ADDRESS"))
        .set("subnets", subnetsAsMaster())
        .run(sql);
  }

  private String ask(String sql, String what) {
    Command.Result result = query(sql, SECONDS);
    if (!result.ok()) {
      throw new Failure(
          what + ": " + (result.timedOut() ? "no answer" : Text.before(result.errors(), "\n")));
    }
    return result.out();
  }
}
