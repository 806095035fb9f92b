package dev.koi.node.events;

import dev.koi.core.event.Told;
import dev.koi.core.event.What;
import dev.koi.core.failover.FailoverAssembly;
import dev.koi.core.failover.FailoverHistory;
import dev.koi.core.message.Failover;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.HistoryFile;
import dev.koi.wire.datagram.HistoryCodec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an elector's history of failovers. While one runs its events are only collected; they are
 * assembled and saved when the events have paused, or when somebody asks.
 */
public final class FailoverRecorder {

  private static final Duration QUIET = Duration.ofMillis(500);
  private static final Duration LATEST = Duration.ofSeconds(5);
  private static final int MOST_OF_GROUP = 48;
  private static final int MOST_OF_CLUSTER = 128;

  /** The last events of a removed group arrive within this time. */
  private static final Duration KEPT_AFTER_REMOVAL = Duration.ofMinutes(1);

  private static final Set<String> IGNORED =
      Stream.of(What.REPLICAS, What.MAINTENANCE, What.FAILED, What.RECOVERS, What.ADOPTED)
          .map(What::word)
          .collect(Collectors.toUnmodifiableSet());

  private final Consumer<String> warnings;
  private final Map<GroupName, List<Told>> ofGroups = new HashMap<>();
  private final List<Told> ofCluster = new ArrayList<>();
  private final SortedSet<GroupName> changed = new TreeSet<>();
  private HistoryFile file;
  private FailoverHistory history = FailoverHistory.EMPTY;
  private boolean unsaved;
  private @Nullable String failure;

  /**
   * When the first event arrived that is not saved yet, and when that is due; null if there is
   * none.
   */
  private @Nullable Moment waitingSince;

  private @Nullable Moment due;

  /** Reads the file. One that cannot be read is no reason not to start. */
  public FailoverRecorder(HistoryFile file, Consumer<String> warnings) {
    this.file = file;
    this.warnings = warnings;
    try {
      byte[] content = file.read();
      List<Failover> entries = content == null ? List.of() : HistoryCodec.entries(content);
      if (entries == null) {
        this.file = HistoryFile.NONE;
        warnings.accept(
            "The file failovers in the state folder is of a later version of koi. It is left as it"
                + " is, and this node keeps its history in memory only. Remove the file to begin a"
                + " new one.");
      } else {
        history = history.with(entries);
      }
    } catch (IOException e) {
      warnings.accept(
          "Cannot read the file failovers in the state folder: "
              + e.getMessage()
              + ". The history is fetched from the other electors, and the file is replaced.");
    }
  }

  /** An event has become known. */
  public void add(Told told) {
    String what = told.happening().what();
    GroupName group = told.happening().subject().group();
    if (FailoverAssembly.OF_CLUSTER.contains(what)) {
      ofCluster.add(told);
      if (ofCluster.size() > MOST_OF_CLUSTER) {
        ofCluster.removeFirst();
      }
    } else if (group != null && !IGNORED.contains(what)) {
      ofGroups.computeIfAbsent(group, _ -> new ArrayList<>()).add(told);
      changed.add(group);
      postpone(told.at().plus(told.late()));
    }
  }

  /** Entries of another elector. */
  void merge(List<Failover> entries, Moment now) {
    keep(entries);
    entries.stream()
        .filter(entry -> entry.end() == null)
        .forEach(entry -> changed.add(entry.group()));
    postpone(now);
  }

  private void postpone(Moment now) {
    Moment since = waitingSince == null ? now : waitingSince;
    waitingSince = since;
    due = now.plus(QUIET).min(since.plus(LATEST));
  }

  /**
   * Saves when that is due, and then forgets the events of groups that were removed a while ago.
   */
  public void step(Moment now, Predicate<GroupName> isRemoved) {
    if (due != null && !now.isBefore(due)) {
      save();
      Moment recent = now.minus(KEPT_AFTER_REMOVAL);
      ofGroups
          .entrySet()
          .removeIf(events ->
              isRemoved.test(events.getKey())
                  && events.getValue().stream().allMatch(told -> told.at().isBefore(recent)));
    }
    String latest = file.failure();
    if (latest != null && failure == null) {
      warnings.accept(
          "The history of failovers is not saved: " + latest + ". The next one tries again.");
    }
    failure = latest;
  }

  /** Hands what is known by now to the writer. */
  public void save() {
    List<Failover> entries = history().entries();
    if (unsaved) {
      file.replace(() -> HistoryCodec.file(entries));
    }
    unsaved = false;
    waitingSince = null;
    due = null;
  }

  /** With every event that has arrived. */
  public FailoverHistory history() {
    List<Failover> found = new ArrayList<>();
    for (GroupName group : changed) {
      List<Told> events = ofGroups.getOrDefault(group, new ArrayList<>());
      found.addAll(FailoverAssembly.of(group, events, ofCluster, history.of(group)));
      forgetEarlierSuspensions(events);
      trim(events);
    }
    changed.clear();
    keep(found);
    return history;
  }

  /** Without the events of the last seconds, so that it does no work during a failover. */
  public FailoverHistory assembled() {
    return history;
  }

  /** Ends the outages of removed groups, which would go on if such a group were added again. */
  public void endOutages(Predicate<GroupName> isRemoved, Instant date, Moment now) {
    List<Failover> ended =
        history.entries().stream()
            .filter(entry ->
                entry.end() == null
                    && entry.removedAfter() == null
                    && isRemoved.test(entry.group()))
            .map(entry -> entry.removedAt(date))
            .toList();
    if (!ended.isEmpty()) {
      keep(ended);
      postpone(now);
    }
  }

  /** Why the epoch was granted to its holder; null if that is not on record. */
  public @Nullable String grantOf(GroupName group, Epoch epoch) {
    return FailoverAssembly.grantOf(
        epoch, ofGroups.getOrDefault(group, List.of()), history.of(group));
  }

  /**
   * See {@link FailoverHistory#promotion}. A group's first promotion is no failover, and only its
   * event dates it.
   */
  public @Nullable Instant promotion(GroupName group, Epoch epoch) {
    Instant shared = history.promotion(group, epoch);
    if (shared != null) {
      return shared; // Each node dates events by its own clock.
    }
    for (Told told : ofGroups.getOrDefault(group, List.of())) {
      if (told.happening().what().equals(What.PROMOTED.word())
          && epoch.equals(told.happening().subject().epoch())) {
        return told.when().date();
      }
    }
    return null;
  }

  private void keep(List<Failover> entries) {
    if (!entries.isEmpty()) {
      FailoverHistory next = history.with(entries);
      unsaved |= !next.equals(history);
      history = next;
    }
  }

  /** They are in the history by now, and one epoch can have any number of them. */
  private static void forgetEarlierSuspensions(List<Told> events) {
    Set<String> kinds = Set.of(What.SUSPENDED.word(), What.RESUMED.word());
    for (Told resumed : List.copyOf(events)) {
      if (resumed.happening().what().equals(What.RESUMED.word())) {
        events.removeIf(told ->
            kinds.contains(told.happening().what())
                && told.happening().subject().equals(resumed.happening().subject())
                && told.at().isBefore(resumed.at()));
      }
    }
  }

  /** Forgets the oldest epoch as a whole: a part of one could be taken for another failover. */
  private static void trim(List<Told> events) {
    while (events.size() > MOST_OF_GROUP) {
      Told oldest =
          events.stream().min(Comparator.comparingLong(t -> t.at().monotonic())).orElseThrow();
      Epoch epoch = oldest.happening().subject().epoch();
      Told withoutEpoch =
          events.stream()
              .filter(t -> t.happening().subject().epoch() == null)
              .findFirst()
              .orElse(null);
      long without = events.stream().filter(t -> t.happening().subject().epoch() == null).count();
      if (epoch == null || without > MOST_OF_GROUP / 2) {
        events.remove(Objects.requireNonNull(withoutEpoch));
      } else {
        events.removeIf(told -> epoch.equals(told.happening().subject().epoch()));
      }
    }
  }
}
