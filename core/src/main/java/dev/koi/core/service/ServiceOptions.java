package dev.koi.core.service;

import dev.koi.core.guard.Leftover;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings in a service's {@code service.conf}.
 *
 * @param user who runs its actions; null: the daemon's user
 * @param environment variables that its actions get
 * @param role null: the default of its type
 * @param timeouts those that are set, by the name of the action ({@code start}, {@code follow})
 * @param statusInterval null: that of the group
 * @param fall how many checks in a row must fail before the service has failed
 * @param rise how many checks in a row must pass after a start before it may be promoted
 * @param replication null unless it says {@code replicated true}
 * @param leftovers those that the file names
 */
public record ServiceOptions(
    ServiceType type,
    @Nullable String user,
    Map<String, String> environment,
    @Nullable ServiceRole role,
    Map<String, Duration> timeouts,
    @Nullable Duration statusInterval,
    int fall,
    int rise,
    @Nullable Replicated replication,
    List<Leftover> leftovers) {

  /** Of a service without a service.conf. */
  public static final ServiceOptions DEFAULT =
      new ServiceOptions(
          new ServiceType.Scripts(), null, Map.of(), null, Map.of(), null, 1, 1, null, List.of());

  /**
   * The settings of a replicated service.
   *
   * @param syncReplicas how many standbys acknowledge a write, at least 1
   * @param blockWithoutStandbys whether writes block when fewer standbys than that are left
   * @param scripts those that are in its folder
   */
  public record Replicated(
      int syncReplicas, boolean blockWithoutStandbys, List<ReplicaAction> scripts) {

    public Replicated {
      scripts = List.copyOf(scripts);
    }

    /** As the file says them, before the folder was searched for scripts. */
    public Replicated(int syncReplicas, boolean blockWithoutStandbys) {
      this(syncReplicas, blockWithoutStandbys, List.of());
    }

    public boolean has(ReplicaAction script) {
      return scripts.contains(script);
    }

    /** Whether the scripts are there that every replicated service needs. */
    public boolean isComplete() {
      return has(ReplicaAction.POSITION) && has(ReplicaAction.FOLLOW);
    }
  }

  public ServiceOptions {
    environment = Collections.unmodifiableSortedMap(new TreeMap<>(environment));
    timeouts = Collections.unmodifiableSortedMap(new TreeMap<>(timeouts));
    leftovers = List.copyOf(leftovers);
  }

  /** The time-out of an action, by its name. */
  public Duration timeout(String action, Duration otherwise) {
    return timeouts.getOrDefault(action, otherwise);
  }

  /** The same with other replication settings. */
  public ServiceOptions withReplication(@Nullable Replicated other) {
    return new ServiceOptions(
        type, user, environment, role, timeouts, statusInterval, fall, rise, other, leftovers);
  }
}
