package dev.koi.node.daemon;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.elector.Situation;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.Claim;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.reason.FoundingReason;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.FenceAgents;
import dev.koi.node.links.Duplicate;
import dev.koi.node.links.Links;
import dev.koi.node.links.Path;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.StoreTrouble;
import dev.koi.node.quorum.raft.Member;
import dev.koi.node.status.ClusterView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the {@link ClusterView} from the components that own the state. */
record LiveClusterView(
    Self self,
    ClusterState state,
    FenceAgents fences,
    Backend store,
    Links links,
    ConfigFiles files)
    implements ClusterView {

  @Override
  public Heard heard() {
    return state.heard();
  }

  @Override
  public boolean isDefined(String section) {
    return files.review().isDefined(section);
  }

  @Override
  public Agreed agreed() {
    return state.agreed();
  }

  @Override
  public @Nullable NodeId leader() {
    return state.leader();
  }

  @Override
  public boolean leads() {
    return state.leads();
  }

  @Override
  public @Nullable Situation situation(Moment now) {
    return state.situation(now);
  }

  @Override
  public Claim claim(Moment now) {
    return state.claim(now);
  }

  @Override
  public boolean hearsLeader(Moment now) {
    return state.hearsLeader(now);
  }

  @Override
  public boolean isGone(NodeId node) {
    return state.isGone(node);
  }

  @Override
  public int quorumSize() {
    if (storeTiebreak().usesStore()) {
      return leader() == null ? 2 : 1;
    }
    return usesEtcd() ? 1 : state.quorumSize();
  }

  @Override
  public @Nullable String fenceFailure(GroupName group) {
    return fences.failure(group);
  }

  @Override
  public @Nullable StoreMember storeMember() {
    return store.replica() instanceof Member member
        ? new StoreMember(member.id(), member.cluster(), member.leads(), member.raft())
        : null;
  }

  @Override
  public @Nullable StoreTrouble storeTrouble(Moment now) {
    return store.trouble(now);
  }

  @Override
  public @Nullable FoundingReason foundingWait() {
    return store.waits();
  }

  @Override
  public List<Path> paths(Moment now) {
    return links.paths(now);
  }

  @Override
  public List<String> strangers() {
    return links.strangers();
  }

  @Override
  public List<Duplicate> duplicates(Moment now) {
    return links.duplicates(now);
  }
}
