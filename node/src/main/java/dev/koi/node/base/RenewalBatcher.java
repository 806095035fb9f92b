package dev.koi.node.base;

import dev.koi.core.lease.Timing;
import dev.koi.core.message.Message;
import dev.koi.core.message.Message.Lease;
import dev.koi.core.message.Message.Renew;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.wire.frame.Frame;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects the RENEWs and LEASEs of one event into batches that each fit one datagram, so that a
 * lost fragment never costs a renewal. Those of {@code default} stay single: level 1 nodes read
 * them.
 */
final class RenewalBatcher {

  /** Upper bounds of the encoded sizes: the envelope with the holder, an entry without its name. */
  private static final int HEADER_BYTES = 64;

  private static final int ENTRY_BYTES = 32;
  private static final int TIMING_BYTES = 48;

  /** A message and its receiver. */
  record Addressed(NodeId to, Message message) {}

  private record Key(NodeId to, Incarnation holder) {}

  private static final class Batch {
    private final List<Renew> renewals = new ArrayList<>();
    private final List<Lease> leases = new ArrayList<>();
  }

  private final Map<Key, Batch> waiting = new LinkedHashMap<>();

  /** Whether the message now waits for {@link #drain}. */
  boolean add(NodeId to, Message message) {
    if (message instanceof Renew renew && !renew.group().equals(GroupName.DEFAULT)) {
      return batch(to, renew.holder()).renewals.add(renew);
    }
    if (message instanceof Lease lease && !lease.group().equals(GroupName.DEFAULT)) {
      return batch(to, lease.holder()).leases.add(lease);
    }
    return false;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  List<Addressed> drain() {
    List<Addressed> out = new ArrayList<>();
    waiting.forEach((key, batch) -> {
      for (List<Renew> part : split(batch.renewals, (renew, _) -> size(renew.group()))) {
        out.add(new Addressed(key.to(), new Message.RenewalBatch(part)));
      }
      for (List<Lease> part : split(batch.leases, RenewalBatcher::size)) {
        out.add(new Addressed(key.to(), new Message.LeaseBatch(part)));
      }
    });
    waiting.clear();
    return out;
  }

  private Batch batch(NodeId to, Incarnation holder) {
    return waiting.computeIfAbsent(new Key(to, holder), _ -> new Batch());
  }

  private static int size(GroupName group) {
    return ENTRY_BYTES + group.text().length();
  }

  private static int size(Lease lease, @Nullable Lease previous) {
    Timing known = previous == null ? null : previous.timing();
    return size(lease.group()) + (lease.timing().equals(known) ? 0 : TIMING_BYTES);
  }

  private interface EntrySize<T> {
    int of(T entry, @Nullable T previous);
  }

  private static <T> List<List<T>> split(List<T> entries, EntrySize<T> size) {
    List<List<T>> parts = new ArrayList<>();
    int free = 0;
    T previous = null;
    for (T entry : entries) {
      free -= size.of(entry, previous);
      if (free < 0) {
        parts.add(new ArrayList<>());
        free = Frame.MAX_WHOLE - HEADER_BYTES - size.of(entry, null);
      }
      parts.getLast().add(entry);
      previous = entry;
    }
    return parts;
  }
}
