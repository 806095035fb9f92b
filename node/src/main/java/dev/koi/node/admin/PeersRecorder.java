package dev.koi.node.admin;

import dev.koi.core.join.JoinRecords;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.wire.config.Configuration;
import dev.koi.wire.config.Configuration.Endpoint;
import dev.koi.wire.config.PeersFile;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link PeersFile} up to date on the members of a cluster that nodes have joined. */
final class PeersRecorder {

  private static final Duration RETRY = Duration.ofSeconds(30);

  private final Self self;
  private final Ports ports;
  private final Diary diary;
  private @Nullable PeersFile saved;
  private @Nullable PeersFile saving;
  private long ticket;
  private Moment notBefore;

  PeersRecorder(Self self, Ports ports, Diary diary) {
    this.self = self;
    this.ports = ports;
    this.diary = diary;
    this.notBefore = self.began();
  }

  void step(KeyValueStore member, Moment now) {
    if (saving != null
        || now.isBefore(notBefore)
        || !member.knowsLeader()
        || !new JoinRecords(member.state().store()).exist()) {
      return;
    }
    PeersFile current = new PeersFile(member.voters(), addresses(member));
    if (!current.equals(saved) && !current.electors().isEmpty()) {
      saving = current;
      ticket = ports.entropy().draw();
      ports.files().savePeers(current, ticket);
    }
  }

  /**
   * The file counts only once it is on disk: until then status says that cluster.electors is
   * outdated.
   */
  void saved(Event.FileSaved event, Moment now) {
    PeersFile peers = saving;
    if (peers == null || event.ticket() != ticket) {
      return;
    }
    saving = null;
    if (event.failure() != null) {
      diary.warn(
          event.failure()
              + ". Add the nodes that joined to cluster.electors and cluster.transport.");
      notBefore = now.plus(RETRY);
      return;
    }
    saved = peers;
    Configuration next = new PeersFile(peers.electors(), List.of()).applyTo(self.configuration());
    self.goBy(self.settings().with(next, self.settings().keys()));
  }

  static List<Endpoint> addresses(KeyValueStore member) {
    return new JoinRecords(member.state().store())
        .nodes().stream().map(node -> Endpoint.of(node.address(), 0)).toList();
  }
}
