package dev.koi.core.connection;

import dev.koi.core.collect.Bytes;
import dev.koi.core.message.ConnectionSync.Page;
import dev.koi.core.message.ConnectionSync.Update;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's copies of the lists that the masters of one group have written. Each list has a single
 * writer, which numbers its changes, so one number says how much of it a node has.
 */
final class ConnectionLists {

  /** The version of a list that is no longer needed. Every node that hears it drops its copy. */
  private static final long FINISHED = Long.MAX_VALUE;

  private static final int MAX_LISTS = 8;
  private static final int UPDATE_BYTES = 8 * 1024;

  private static final class Copy {
    final Map<Integer, Page> pages = new TreeMap<>();
    long version;
  }

  private final SequencedMap<Long, Copy> copies = new LinkedHashMap<>();
  private final List<Long> finished = new ArrayList<>();
  private long bytes;

  /** Changes a page of a list that this node writes. */
  void write(long list, int index, Bytes entries) {
    long version = version(list);
    apply(new Update(list, version, List.of(new Page(index, version + 1, entries))));
  }

  /** Returns the pages that were new. An update that would leave a gap is ignored. */
  List<Page> apply(Update update) {
    List<Page> added = new ArrayList<>();
    for (Page page : update.pages()) {
      long version = version(update.list());
      if (update.after() <= version && version < page.version()) {
        Copy copy = copies.computeIfAbsent(update.list(), _ -> new Copy());
        Page replaced = copy.pages.put(page.index(), page);
        bytes += page.entries().size() - (replaced == null ? 0 : replaced.entries().size());
        copy.version = page.version();
        added.add(page);
      }
    }
    if (copies.size() > MAX_LISTS) {
      finish(copies.sequencedKeySet().getFirst());
    }
    return added;
  }

  /** Returns the next pages for a node that has these versions, or null if it lacks none. */
  @Nullable Update missing(Map<Long, Long> versions) {
    for (Map.Entry<Long, Copy> each : copies.entrySet()) {
      long after = versions.getOrDefault(each.getKey(), 0L);
      if (after < each.getValue().version) {
        List<Page> pages = new ArrayList<>(each.getValue().pages.values());
        pages.removeIf(page -> page.version() <= after);
        pages.sort(Comparator.comparingLong(Page::version));
        int count = 0;
        for (int size = 0; count < pages.size() && size < UPDATE_BYTES; count++) {
          size += pages.get(count).entries().size();
        }
        return new Update(each.getKey(), after, pages.subList(0, count));
      }
    }
    return null;
  }

  Map<Long, Long> versions() {
    Map<Long, Long> versions = new TreeMap<>();
    copies.forEach((list, copy) -> versions.put(list, copy.version));
    finished.forEach(list -> versions.put(list, FINISHED));
    return versions;
  }

  List<Page> pagesExcept(long own) {
    return copies.entrySet().stream()
        .filter(each -> each.getKey() != own)
        .flatMap(each -> each.getValue().pages.values().stream())
        .toList();
  }

  void finishExcept(long own) {
    List.copyOf(copies.keySet()).stream().filter(list -> list != own).forEach(this::finish);
  }

  /** Drops the lists that another node has finished. */
  void finishAs(Map<Long, Long> versions) {
    versions.forEach((list, version) -> {
      if (version == FINISHED) {
        finish(list);
      }
    });
  }

  boolean isFinished(long list) {
    return finished.contains(list);
  }

  long bytes() {
    return bytes;
  }

  private long version(long list) {
    Copy copy = copies.get(list);
    return copy != null ? copy.version : isFinished(list) ? FINISHED : 0;
  }

  private void finish(long list) {
    Copy copy = copies.remove(list);
    if (copy != null) {
      copy.pages.values().forEach(page -> bytes -= page.entries().size());
      finished.add(list);
      if (finished.size() > 2 * MAX_LISTS) {
        finished.removeFirst();
      }
    }
  }
}
