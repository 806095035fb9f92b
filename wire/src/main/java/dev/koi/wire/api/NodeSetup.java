package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one node is set up, as far as that says what production lacks. It holds no secret.
 *
 * @param store whether its cluster has a store
 * @param virtualMachine whether it runs under a hypervisor
 * @param fenceDevices whether it has a section {@code fence}
 * @param fenceTiebreak whether it is one of two machines that switch each other off
 * @param reboots whether it has {@code node.last_resort reboot}
 * @param notifies whether it has a receiver of notifications
 * @param scraped whether its metrics are read regularly
 * @param services those that are installed on it
 */
@Json
public record NodeSetup(
    boolean store,
    boolean virtualMachine,
    boolean fenceDevices,
    boolean fenceTiebreak,
    boolean reboots,
    boolean notifies,
    boolean scraped,
    List<Installed> services) {

  public NodeSetup {
    services = Checks.list(services, "setup.services");
  }

  /**
   * One service of a node.
   *
   * @param group the name of its group
   * @param name its own
   * @param groupClass the class of its group
   * @param template empty if it has none
   * @param defined whether it comes from the cluster definition
   * @param exclusive whether it does something on the master that no other node may do
   * @param address whether it is only a virtual IP
   * @param backups unsupported, none, unscheduled or scheduled
   * @param drills whether it schedules drills
   * @param sharedDisk the disk that it shares with other nodes; null if none
   * @param docker whether it runs containers of Docker
   * @param lacks what its status says that it lacks
   */
  @Json
  public record Installed(
      String group,
      String groupClass,
      String name,
      String template,
      boolean defined,
      boolean exclusive,
      boolean address,
      String backups,
      boolean drills,
      @Nullable String sharedDisk,
      boolean docker,
      List<Lacking> lacks) {

    public static final String UNSUPPORTED = "unsupported";
    public static final String NONE = "none";
    public static final String UNSCHEDULED = "unscheduled";
    public static final String SCHEDULED = "scheduled";

    public Installed {
      Checks.present(group, "services.group");
      Checks.present(groupClass, "services.groupClass");
      Checks.present(name, "services.name");
      Checks.present(template, "services.template");
      Checks.present(backups, "services.backups");
      lacks = Checks.list(lacks, "services.lacks");
    }
  }

  /**
   * One line {@code KOI_LACKS} of a status.
   *
   * @param topic such as tls, memory or retention
   * @param line what to add to the service
   */
  @Json
  public record Lacking(String topic, String line) {

    /** The topic of an application whose group a short disturbance stops. */
    public static final String SUSPENSION = "suspension";

    public Lacking {
      Checks.present(topic, "lacks.topic");
      Checks.present(line, "lacks.line");
    }
  }
}
