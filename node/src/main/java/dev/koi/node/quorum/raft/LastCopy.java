package dev.koi.node.quorum.raft;

import dev.koi.core.raft.Content;
import dev.koi.core.raft.RaftState;
import dev.koi.core.store.Store;
import dev.koi.node.consensus.ReplicatedState;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a member that has heard no leader since it began. Only a leader says what of the log is agreed;
 * until then a member knows that of its latest snapshot alone. When most members are lost for good none will
 * ever lead, and what was agreed is in this log and nowhere else. So here all of it counts, in a copy.
 */
public final class LastCopy {

  private final Member member;
  private @Nullable Store store;

  public LastCopy(Member member) {
    this.member = member;
  }

  /** How many entries may never have been agreed; 0 if a leader was heard, and this copy is not needed. */
  public long unsure() {
    RaftState raft = member.raft();
    return raft.heardLeader() == null ? raft.last() - member.consensus().applied() : 0;
  }

  /** While nobody leads, the log stays as it is, and so does this. */
  public Store store() {
    Store made = store == null ? make() : store;
    store = made;
    return made;
  }

  private Store make() {
    ReplicatedState copy = member.state().copy();
    RaftState raft = member.raft();
    for (long index = member.consensus().applied() + 1; index <= raft.last(); index++) {
      if (raft.log().entry(index).content() instanceof Content.Command command) {
        copy.apply(index, command.payload());
      }
    }
    return copy.store();
  }

  /** For whoever reads it. */
  public String warning() {
    RaftState raft = member.raft();
    return "no leader was heard since this node began, so all of its log counts: the last " + unsure()
        + " entries may never have been agreed (it ends with entry " + raft.last() + " of term "
        + raft.log().lastTerm() + ")";
  }

  /** After each event: what is not needed any more takes no memory. */
  public void step() {
    if (store != null && unsure() == 0) {
      store = null;
    }
  }
}
