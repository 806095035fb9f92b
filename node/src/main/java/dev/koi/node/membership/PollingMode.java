package dev.koi.node.membership;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.heard.PollIntervals;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Message.Report;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.base.Settings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node polls the electors instead of broadcasting, and how often. It does if
 * it is no elector and its store has level 2, unless it must hear other runners: a standby needs
 * the address and the position of its master, and a node that supports level 1 only expects
 * everybody's heartbeats.
 */
public final class PollingMode {

  private final Self self;
  private boolean storeHasLevel;
  private boolean hasReplica;
  private boolean granted;
  private boolean reportsHeld;
  private PollIntervals intervals;

  // What the fields above were computed from: this is asked with every event.
  private Agreed agreed = Agreed.EMPTY;
  private ClusterSpec spec = ClusterSpec.INITIAL;
  private Settings settings;
  private List<GroupReport> groups = List.of();

  public PollingMode(Self self) {
    this.self = self;
    this.settings = self.settings();
    this.intervals = computeIntervals();
  }

  /**
   * Whether to poll from now on.
   *
   * @param leader the one that is followed and heard; null if there is none
   */
  public boolean update(Heard heard, @Nullable Peer leader, Agreed state, Report own, Moment now) {
    if (self.isElector()
        || !self.configuration().cluster().hasStore()
        || self.settings().supportedLevel() < FeatureLevel.GROUPS) {
      return false;
    }
    refresh(state, own);
    boolean oldPeer = false;
    for (Peer peer : heard.fresh(now, self.patience())) {
      oldPeer |= !peer.card().supports(FeatureLevel.GROUPS);
      storeHasLevel |= peer.heartbeat().carriesExcerpt();
    }
    if (leader != null) {
      storeHasLevel = leader.heartbeat().carriesExcerpt();
    }
    return storeHasLevel && !oldPeer && !hasReplica;
  }

  public PollIntervals intervals() {
    return intervals;
  }

  /** Whether a group is granted to this node, or it still has the lease of one. */
  public boolean holds() {
    return granted || reportsHeld;
  }

  @SuppressWarnings("ReferenceEquality") // each of them is replaced when it changes
  private void refresh(Agreed state, Report own) {
    if (state != agreed) {
      agreed = state;
      granted = state.isHolder(self.id());
    }
    if (state.spec() != spec || self.settings() != settings) {
      spec = state.spec();
      settings = self.settings();
      intervals = computeIntervals();
    }
    if (own.groups() != groups) {
      groups = own.groups();
      reportsHeld = groups.stream().anyMatch(group -> group.held() != null);
      hasReplica |= groups.stream().anyMatch(group -> group.replica() != null);
    }
  }

  private PollIntervals computeIntervals() {
    return PollIntervals.of(settings.name(), self.electorWait(), spec, self.heartbeat());
  }
}
