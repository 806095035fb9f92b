package dev.koi.node.quorum;

import dev.koi.core.collect.Bytes;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.store.Command;
import dev.koi.core.store.Outcome;
import dev.koi.core.store.Store;
import dev.koi.core.time.Moment;
import dev.koi.node.consensus.Fate;
import dev.koi.node.consensus.ReplicatedState;
import dev.koi.wire.store.Proposal;
import dev.koi.wire.store.ProposalCodec;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An elector's replica of the store, as the request handlers see it. Bully has none. */
public interface KeyValueStore {

  /** The uuid of the store. A restore draws a new one. */
  UUID cluster();

  /** Whether this node leads, and may act (SAFETY E2). */
  boolean leads();

  long term();

  /** The other node that leads, if the store tells; otherwise the heartbeats do. */
  @Nullable NodeId leader();

  /**
   * Whether a leader is known, so that {@link #voters} and {@link #state} are being kept current.
   */
  default boolean knowsLeader() {
    return true;
  }

  /** For reading. It is current only in the callback of {@link #read}. */
  ReplicatedState state();

  /** The index of the last entry in {@link #state}. */
  long index();

  /** Proposes an encoded {@link dev.koi.wire.store.Proposal}; {@code then} is called once. */
  void write(Bytes command, Consumer<Fate<Outcome>> then);

  /** Proposes a change of koi's own keys. */
  default void writeOwn(Command command, Consumer<Fate<Outcome>> then) {
    write(ProposalCodec.encode(new Proposal.OfStore(new Store.Request(drawn(), 1, command))), then);
  }

  /**
   * A linearizable read: done when a round that was sent after this call has confirmed that this
   * node leads (SAFETY E3).
   */
  void read(Consumer<Fate<Void>> then);

  /** How old {@link #state} may be; null if that is unknown. */
  @Nullable Duration age(Moment now);

  /** The electors that can lead, sorted. */
  List<NodeName> voters();

  /** The voters and all other nodes that keep a replica. */
  default Set<NodeName> memberNames() {
    return new TreeSet<>(voters());
  }

  /** The members, and the nodes that joined without a vote: all that `koi member remove` takes. */
  default SortedSet<NodeName> nodeNames() {
    SortedSet<NodeName> names = new TreeSet<>(memberNames());
    new JoinRecords(state().store()).nodes().forEach(node -> names.add(node.name()));
    return names;
  }

  /** The feature level that a new member must support. */
  int requiredLevel();

  /** A random client id, for a write that has none. */
  UUID drawn();

  /** Keys that include entries which may never have been committed, and the warning for readers. */
  record Uncommitted(Store store, String warning) {}

  /** What a stale read gets in place of {@link #state} while no leader has been heard; or null. */
  default @Nullable Uncommitted uncommitted() {
    return null;
  }
}
