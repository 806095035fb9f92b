package dev.koi.core.replication;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the {@code status} of a replicated service has said about it, beside its role and problems.
 *
 * @param restartPending what only a restart would apply; null if nothing
 * @param masterFirst whether the master must be restarted before its standbys
 * @param settings a digest of each setting that should be equal on all replicas; null if it names
 *     none
 * @param lastBackup in seconds since 1970; 0 if there is no backup, null if it does not say
 * @param archiverFailing null if it does not archive its log
 * @param setAside the copies of data that are no longer in use
 * @param soleCopies those of them that may hold acknowledged writes which the master lacks
 * @param withoutBackups whether it says that it can neither take a backup nor restore one
 * @param wantsFirstBackup it gets a backup while it has none, also without a schedule. Only its own
 *     node knows this.
 * @param usable the token with which applications may use this master; null if they may not
 */
public record ReplicaFacts(
    @Nullable String restartPending,
    boolean masterFirst,
    @Nullable SortedMap<String, Integer> settings,
    @Nullable Long lastBackup,
    @Nullable Boolean archiverFailing,
    List<String> setAside,
    List<String> soleCopies,
    boolean withoutBackups,
    boolean wantsFirstBackup,
    @Nullable String usable) {

  public static final ReplicaFacts NONE =
      new ReplicaFacts(null, false, null, null, null, List.of(), List.of(), false);

  public ReplicaFacts {
    settings = settings == null ? null : Collections.unmodifiableSortedMap(new TreeMap<>(settings));
    setAside = List.copyOf(setAside);
    soleCopies = List.copyOf(soleCopies);
  }

  /** The facts that other nodes hear. */
  public ReplicaFacts(
      @Nullable String restartPending,
      boolean masterFirst,
      @Nullable SortedMap<String, Integer> settings,
      @Nullable Long lastBackup,
      @Nullable Boolean archiverFailing,
      List<String> setAside,
      List<String> soleCopies,
      boolean withoutBackups) {
    this(
        restartPending,
        masterFirst,
        settings,
        lastBackup,
        archiverFailing,
        setAside,
        soleCopies,
        withoutBackups,
        false,
        null);
  }

  /** Whether only a restart would apply the configured value of this setting. */
  private boolean awaitsRestart(String setting) {
    return restartPending != null && List.of(restartPending.split("[,; ]+", -1)).contains(setting);
  }

  /**
   * The settings that differ from the other's; none unless both name theirs. One whose restart is
   * pending is left out, since that is reported.
   */
  public List<String> settingsOtherThan(ReplicaFacts other) {
    SortedMap<String, Integer> own = settings;
    SortedMap<String, Integer> theirs = other.settings;
    if (own == null || theirs == null) {
      return List.of();
    }
    SortedSet<String> names = new TreeSet<>(own.keySet());
    names.addAll(theirs.keySet());
    return names.stream()
        .filter(name -> !Objects.equals(own.get(name), theirs.get(name)))
        .filter(name -> !awaitsRestart(name) && !other.awaitsRestart(name))
        .toList();
  }
}
