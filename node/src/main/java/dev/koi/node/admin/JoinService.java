package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.events.Diary;
import dev.koi.node.links.Links;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.raft.Member;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.ClusterView;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** All that a daemon does for nodes that join: the exchange, their votes, and the peers file. */
public final class JoinService {

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final Supplier<@Nullable KeyValueStore> members;
  private final JoinServer server;
  private final MemberAdmission admission;
  private final PeersRecorder peers;
  private final RoleRecorder roles;
  private Moment due;

  public JoinService(
      ClusterView cluster,
      Supplier<@Nullable KeyValueStore> members,
      Links links,
      Ports ports,
      ServiceUpdates services,
      Jobs jobs,
      Diary diary) {
    this.members = members;
    this.peers = new PeersRecorder(cluster, links, ports, services, jobs, diary);
    this.server = new JoinServer(cluster, members, peers, ports, diary);
    this.admission = new MemberAdmission(cluster, diary);
    this.roles = new RoleRecorder(cluster);
    this.due = cluster.self().began();
  }

  /** Takes a datagram that {@link JoinExchange#isRequest}; false if it changes nothing. */
  public boolean receive(Event.Arrived arrived, Moment now) {
    return server.receive(arrived.from(), arrived.datagram(), now);
  }

  /** Called at least with every heartbeat, so nobody has to wake for it. */
  public void step(Moment now) {
    KeyValueStore member = members.get();
    if (member instanceof Member raft) {
      admission.recordTakeover(raft, now); // at once, since the link may fail again
    }
    if (member != null && !now.isBefore(due)) {
      due = now.plus(INTERVAL);
      if (member instanceof Member raft) {
        admission.step(raft, now);
      }
      peers.step(member, now);
      roles.step(member, now);
    }
  }
}
