package dev.koi.core.service;

import dev.koi.core.guard.Leftover;
import dev.koi.core.replication.OtherZone;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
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
 * @param settings of the program that it runs; its scripts apply them
 * @param standbyOf null unless it may only run beside a standby of another group
 * @param ranksOnly {@code on_failure rank}: a failing status only ranks the node lower
 * @param probing how other nodes use it as a client does
 * @param suspend whether its group may be suspended; null: by its type
 * @param dependencies the services of other groups that it starts after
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
    List<Leftover> leftovers,
    Map<String, String> settings,
    @Nullable StandbyOf standbyOf,
    boolean ranksOnly,
    Probing probing,
    @Nullable Boolean suspend,
    Dependencies dependencies) {

  /** The script that prepares a planned move. A service declares it by giving it a time-out. */
  public static final String PREPARE = "prepare";

  /** The script that says what planned work or a failover would lose. */
  public static final String IMPACT = "impact";

  /** Of a service without a service.conf. */
  public static final ServiceOptions DEFAULT =
      new ServiceOptions(
          new ServiceType.Scripts(), null, Map.of(), null, Map.of(), null, 1, 1, null, List.of());

  /**
   * The settings of a replicated service.
   *
   * @param syncReplicas how many standbys acknowledge a write; 0 with a {@code maxFailoverLag}
   * @param blockWithoutStandbys whether writes block when fewer standbys than that are left
   * @param scripts those that are in its folder
   * @param promotable whether this node may become master
   * @param synchronous whether this node may acknowledge writes as a standby
   * @param maxFailoverLag null unless replication is asynchronous (SAFETY D7)
   * @param backups null if the master takes none by itself
   * @param database whether it comes from one of koi's templates for databases
   * @param otherZone whether a write waits for a standby outside the master's zone
   */
  public record Replicated(
      int syncReplicas,
      boolean blockWithoutStandbys,
      List<ReplicaAction> scripts,
      boolean promotable,
      boolean synchronous,
      @Nullable Long maxFailoverLag,
      @Nullable BackupSchedule backups,
      boolean database,
      OtherZone otherZone) {

    public Replicated {
      scripts = List.copyOf(scripts);
    }

    /** As its service.conf describes it, which does not name a template. */
    public Replicated(
        int syncReplicas,
        boolean blockWithoutStandbys,
        List<ReplicaAction> scripts,
        boolean promotable,
        boolean synchronous,
        @Nullable Long maxFailoverLag,
        @Nullable BackupSchedule backups) {
      this(
          syncReplicas,
          blockWithoutStandbys,
          scripts,
          promotable,
          synchronous,
          maxFailoverLag,
          backups,
          false,
          OtherZone.PREFER);
    }

    /** Of a synchronous replica without restrictions and backups. */
    public Replicated(int syncReplicas, boolean blockWithoutStandbys, List<ReplicaAction> scripts) {
      this(syncReplicas, blockWithoutStandbys, scripts, true, true, null, null);
    }

    public Replicated withScripts(List<ReplicaAction> found) {
      return new Replicated(
          syncReplicas,
          blockWithoutStandbys,
          found,
          promotable,
          synchronous,
          maxFailoverLag,
          backups,
          database,
          otherZone);
    }

    public Replicated asDatabase() {
      return new Replicated(
          syncReplicas,
          blockWithoutStandbys,
          scripts,
          promotable,
          synchronous,
          maxFailoverLag,
          backups,
          true,
          otherZone);
    }

    public Replicated with(OtherZone choice) {
      return new Replicated(
          syncReplicas,
          blockWithoutStandbys,
          scripts,
          promotable,
          synchronous,
          maxFailoverLag,
          backups,
          database,
          choice);
    }

    /** Whether it asks for something that a leader of level 2 would ignore. */
    public boolean needsLevel3() {
      return !promotable || !synchronous || maxFailoverLag != null;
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
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /** Without settings, and tied to no other group. */
  public ServiceOptions(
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
    this(
        type,
        user,
        environment,
        role,
        timeouts,
        statusInterval,
        fall,
        rise,
        replication,
        leftovers,
        Map.of(),
        null,
        false,
        Probing.DEFAULT,
        null,
        Dependencies.NONE);
  }

  /**
   * The variable that carries the settings, a line {@code NAME=VALUE} for each; none without any.
   */
  public Map<String, String> settingsVariable() {
    StringBuilder lines = new StringBuilder();
    settings.forEach((name, value) -> lines.append(name).append('=').append(value).append('\n'));
    return settings.isEmpty() ? Map.of() : Map.of("KOI_SETTINGS", lines.toString());
  }

  /** The first mount point or block device that it names or implies; null if it has none. */
  public @Nullable Leftover mount() {
    return Stream.concat(leftovers.stream(), ImpliedLeftovers.of(this).stream())
        .filter(leftover -> leftover.kind() == Leftover.Kind.MOUNT)
        .findFirst()
        .orElse(null);
  }

  /** Whether its {@link #mount} lies below that of the other service. */
  public boolean mountsBelow(ServiceOptions other) {
    Leftover inner = mount();
    Leftover outer = inner == null ? null : other.mount();
    return inner != null && outer != null && inner.isBelow(outer);
  }

  /** Whether it declares that freezing its processes ends all its effects (SAFETY S1). */
  public boolean mayBeFrozen() {
    return Boolean.TRUE.equals(suspend)
        && !isDatabase()
        && (type instanceof ServiceType.Scripts
            || type instanceof ServiceType.Run
            || type instanceof ServiceType.Systemd);
  }

  /** See {@link Replicated#database}. */
  public boolean isDatabase() {
    return replication != null && replication.database();
  }

  /** The time-out of an action, by its name. */
  public Duration timeout(String action, Duration otherwise) {
    return timeouts.getOrDefault(action, otherwise);
  }

  /** How long a planned move waits for the service; zero if it does not declare that step. */
  public Duration prepareTimeout() {
    return timeout(PREPARE, Duration.ZERO);
  }

  /** How long a plan waits for the service's answer; zero if it does not declare that step. */
  public Duration impactTimeout() {
    return timeout(IMPACT, Duration.ZERO);
  }

  /** The same with a time-out for this action, unless it has one. */
  public ServiceOptions withDefaultTimeout(String action, Duration time) {
    Map<String, Duration> all = new TreeMap<>(timeouts);
    all.putIfAbsent(action, time);
    return new ServiceOptions(
        type,
        user,
        environment,
        role,
        all,
        statusInterval,
        fall,
        rise,
        replication,
        leftovers,
        settings,
        standbyOf,
        ranksOnly,
        probing,
        suspend,
        dependencies);
  }

  /** The same with other replication settings. */
  public ServiceOptions withReplication(@Nullable Replicated other) {
    return new ServiceOptions(
        type,
        user,
        environment,
        role,
        timeouts,
        statusInterval,
        fall,
        rise,
        other,
        leftovers,
        settings,
        standbyOf,
        ranksOnly,
        probing,
        suspend,
        dependencies);
  }
}
