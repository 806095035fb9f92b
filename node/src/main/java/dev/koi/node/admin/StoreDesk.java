package dev.koi.node.admin;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.raft.Member;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What people ask of the store: its keys and its members. */
final class StoreDesk implements RequestHandler {

  private final ClusterView cluster;
  private final Backend backend;
  private final StoreAudit audit;
  private @Nullable Open open;

  /** From when this node is a member. */
  private record Open(KeyValueStore member, KeyDesk keys, MemberCommands members) {}

  StoreDesk(ClusterView cluster, Backend backend, StoreAudit audit) {
    this.audit = audit;
    this.backend = backend;
    this.cluster = cluster;
  }

  static boolean isFor(Request request) {
    return request.command().isAboutKeys() || request.command().isAboutMembers();
  }

  /** Whether there is a store in this cluster at all, as its file says. */
  boolean isThere() {
    return cluster.self().configuration().cluster().hasStore();
  }

  /** Whether this node is the one to answer. */
  boolean isMine(Request request) {
    Open desk = open();
    return desk != null && (desk.member.leads() || !KeyDesk.needsLeader(request));
  }

  /** Who else might be; null if nobody is known. */
  @Nullable NodeId whoAnswers() {
    KeyValueStore member = backend.replica();
    NodeId elected = member == null ? null : member.leader();
    return elected == null ? cluster.leader() : elected;
  }

  /** Not refused: what was passed on may be done, and asked again of another node, it is done once. */
  static Response stopping() {
    return Response.refused(
        Refusal.UNREACHABLE, "this node is stopping: ask another one; a write may be done yet");
  }

  @Override
  public Set<Command> commands() {
    return Arrays.stream(Command.values())
        .filter(command -> command.isAboutKeys() || command.isAboutMembers())
        .collect(Collectors.toSet());
  }

  @Override
  public boolean keepsDeadline() {
    return false;
  }

  /** A linearizable read begins a round of the consensus protocol. */
  @Override
  public boolean onlyReads(Command command) {
    return false;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    Open desk = open();
    if (desk == null) {
      reply.again();
    } else if (request.command().isAboutKeys()) {
      desk.keys.ask(request, now, audit.watch(request, reply));
    } else {
      desk.members.ask(request, cluster.heard(), now, audit.watch(request, reply));
    }
  }

  @Override
  public void step(Moment now) {
    audit.step(now);
    Open desk = open == null ? null : open();
    if (desk != null) {
      desk.keys.step(now);
      desk.members.step(now);
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Open desk = open;
    return desk == null ? atLatest : desk.keys.nextWake(atLatest);
  }

  private @Nullable Open open() {
    KeyValueStore member = backend.replica();
    Open before = open;
    if (before != null && !before.member.equals(member)) {
      before.keys.close(); // its disk was full: another one goes on, or none
      open = null;
    }
    if (open == null && member != null) {
      MemberCommands members =
          member instanceof Member raft
              ? new MemberDesk(raft, cluster.self().patience())
              : new ElectorCommands(cluster, backend, member);
      open = new Open(member, new KeyDesk(member), members);
    }
    return open;
  }
}
