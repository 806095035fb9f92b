package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
import java.util.Set;

/** Decides what each occasion of the script {@code impact} puts at risk. */
public final class ImpactRules {

  /** What the driver has to look for. */
  public enum Concern {
    /** Every server starts as a standby, which empties unlogged tables. */
    UNLOGGED_ROWS,
    SLOTS,
    ASYNC_COMMITS,
    WORK,
    COLLATIONS,
  }

  private ImpactRules() {}

  public static Set<Concern> concerns(String occasion, boolean onMaster) {
    return switch (occasion) {
      case "move" -> Set.of(Concern.UNLOGGED_ROWS, Concern.SLOTS, Concern.WORK);
      case "failover" ->
          Set.of(Concern.UNLOGGED_ROWS, Concern.SLOTS, Concern.ASYNC_COMMITS, Concern.WORK);
      case "restart" ->
          onMaster
              ? Set.of(Concern.UNLOGGED_ROWS, Concern.WORK, Concern.COLLATIONS)
              : Set.of(Concern.WORK);
      case "successor" -> Set.of(Concern.SLOTS, Concern.COLLATIONS);
      default -> throw Failure.unparsable("the variable KOI_IMPACT", occasion);
    };
  }
}
