package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of master, newest first: {@code koi failovers -o json}.
 *
 * @param version of this format: {@value #VERSION}
 * @param suspensions the latest ones after which the same master resumed, newest first
 */
@Json
public record FailoversView(int version, List<Failover> failovers, List<Suspension> suspensions) {

  public static final int VERSION = 1;

  public FailoversView {
    Checks.version(version, VERSION);
    failovers = Checks.list(failovers, "failovers");
    suspensions = Checks.laterList(suspensions, "suspensions");
  }

  /**
   * A master was suspended, and resumed.
   *
   * @param id the same on every node
   * @param group the group's name
   * @param node the master
   * @param began when it stopped serving
   * @param outageMillis for how long it did not serve
   */
  @Json
  public record Suspension(String id, String group, String node, Instant began, long outageMillis) {

    public Suspension {
      Checks.present(id, "id");
      Checks.present(group, "group");
      Checks.present(node, "node");
      Checks.present(began, "began");
    }
  }

  /**
   * One change of master.
   *
   * @param id the same on every node, and while the entry is completed
   * @param from the old master; null if it is not known
   * @param to the new master; null while there is none
   * @param epoch of the new master
   * @param outageMillis the time without a master; null while it lasts
   * @param cause a stable word; a later version may add some
   * @param planned whether an order or a setting caused it, and no fault
   * @param why the cause as a sentence
   * @param by who gave the order; null if nobody did
   * @param reason the {@code --reason} of that order
   * @param outageIsMinimum no node that is still running saw the old master go, as after a power
   *     cut of all: the outage began at {@code began} or earlier
   * @param groupRemoved the group was removed before it had a new master, so the outage is over and
   *     has no length
   */
  @Json
  public record Failover(
      String id,
      String group,
      @Nullable String from,
      @Nullable String to,
      @Nullable Long epoch,
      Instant began,
      @Nullable Long outageMillis,
      String cause,
      boolean planned,
      String why,
      @Nullable String by,
      @Nullable String reason,
      List<Step> steps,
      boolean outageIsMinimum,
      boolean groupRemoved) {

    public Failover {
      Checks.present(id, "id");
      Checks.present(group, "group");
      Checks.present(began, "began");
      Checks.present(cause, "cause");
      Checks.present(why, "why");
      steps = Checks.list(steps, "steps");
    }

    /** Only a drill orders a fault. */
    public boolean isRehearsed() {
      return !planned && by != null;
    }
  }

  /**
   * A phase, or a script if it names a service.
   *
   * @param startMillis since the failover began
   * @param output of a script its last line; of a phase what ended it
   */
  @Json
  public record Step(
      String name,
      @Nullable String node,
      @Nullable String service,
      long startMillis,
      long durationMillis,
      boolean failed,
      @Nullable String output) {

    public Step {
      Checks.present(name, "name");
    }
  }
}
