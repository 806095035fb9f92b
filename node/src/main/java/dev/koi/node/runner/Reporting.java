package dev.koi.node.runner;

import dev.koi.core.handover.HandoverState;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message.Report;
import dev.koi.core.message.Message.ReportSeen;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.ReportSync;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import dev.koi.node.guarding.Watchmen;
import dev.koi.node.membership.ReportLog;
import dev.koi.node.membership.ReportPublisher;
import java.time.Duration;
import java.util.List;

/** Collects this node's report, and has it sent to the electors. */
public final class Reporting {

  private final Watchmen watchmen;
  private final ReportLog log = new ReportLog();
  private final ReportPublisher publisher;
  public Reporting(Self self, Post post, Watchmen watchmen) {
    this.watchmen = watchmen;
    this.publisher = new ReportPublisher(self.incarnation(), log, post::toBehindLeases);
    HandoverState.Counters counted = self.counted();
    if (counted != null) {
      log.resume(counted.report());
      publisher.resume(counted.transfer());
    }
  }

  /** The report as of now; a new number if anything in it changed. */
  public Report current(GroupSupervisor runner, Moment now) {
    return log.update(runner.report(now), watchmen.safeguards(now));
  }

  /** The node's own problems go with the next report; no failover waits for them. */
  public void health(NodeHealth health) {
    log.update(health);
  }

  public long transfers() {
    return publisher.transfers();
  }

  public long sequence() {
    return log.latest().sequence();
  }

  public void send(List<Peer> fresh, Duration pause, Moment now) {
    publisher.send(fresh, pause, now);
  }

  /** See {@link ReportPublisher#isPending}. */
  public boolean isPending(List<Peer> fresh) {
    return publisher.isPending(fresh);
  }

  /** See {@link ReportPublisher#acknowledged}. */
  public boolean seen(NodeId from, ReportSeen word) {
    return publisher.acknowledged(from, word);
  }

  public void requested(NodeId from, ReportSync.Next request, Moment now) {
    publisher.requested(from, request, now);
  }

}
