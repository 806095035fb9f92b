package dev.koi.drivers.postgresql.action;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.io.DataDirectory;
import dev.koi.drivers.postgresql.io.Instance;
import dev.koi.drivers.postgresql.io.Server;
import dev.koi.drivers.postgresql.plan.AdoptionRules;
import dev.koi.drivers.postgresql.plan.AdoptionRules.Trait;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Looks at a data directory that is not empty before its service is added. It changes nothing. */
public record Check(Instance pg) {

  public void run() {
    DataDirectory data = new DataDirectory(pg);
    Set<Trait> traits = EnumSet.allOf(Trait.class);
    traits.removeIf(trait -> !holds(trait, data));
    AdoptionRules rules = new AdoptionRules(pg.call(), traits, Disk.names(pg.data("pg_replslot")));
    Optional<String> refusal = rules.refusal();
    if (refusal.isPresent()) {
      throw new Failure(refusal.get());
    }
    rules.warnings().forEach(pg.out()::line);
  }

  private boolean holds(Trait trait, DataDirectory data) {
    return switch (trait) {
      case NO_DATABASE -> !data.hasDatabase();
      case MINIMAL_WAL -> data.hasDatabase() && data.control().walLevel().equals("minimal");
      case UNLOGGED_ROWS -> data.hasUnloggedRows();
      case USER_DATA -> DataDirectory.hasUserData(pg.data());
      case TABLESPACES -> !Disk.isEmpty(pg.data("pg_tblspc"));
      // For a service of the cluster definition, `validate` refuses this.
      case PATRONI -> pg.call().has("KOI_LOCAL") && new Server(pg).isManagedByPatroni();
    };
  }
}
