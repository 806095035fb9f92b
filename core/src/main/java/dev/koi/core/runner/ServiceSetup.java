package dev.koi.core.runner;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What follows on this node from a service's service.conf.
 *
 * @param adapter null: its scripts are run as they are
 * @param pending the service with changed settings, which apply once it has stopped; null if there
 *     are none
 * @param groupVariables tell its scripts about the group's other services. A change restarts
 *     nothing
 * @param reloadedVariables those of its environment that a roll-out puts into force by a reload
 */
public record ServiceSetup(
    @Nullable TypeAdapter adapter,
    Fitness fitness,
    @Nullable ServiceSpec pending,
    Map<String, String> groupVariables,
    List<String> reloadedVariables) {

  /** Of a service without a service.conf. */
  public static final ServiceSetup PLAIN = new ServiceSetup(null, Fitness.FIT, null);

  /**
   * Whether the settings can be used here. With any value but the first, the node is no candidate.
   */
  public enum Fitness {
    /** They can. */
    FIT,
    /** The present ones cannot, so the service runs on with earlier ones. */
    LAST_GOOD,
    /**
     * There are no earlier ones. No action runs, since one with wrong settings could confirm a
     * demotion.
     */
    UNUSABLE,
  }

  /** Without variables about other services. */
  public ServiceSetup(
      @Nullable TypeAdapter adapter, Fitness fitness, @Nullable ServiceSpec pending) {
    this(adapter, fitness, pending, Map.of(), List.of());
  }

  boolean isRunnable() {
    return fitness != Fitness.UNUSABLE;
  }
}
