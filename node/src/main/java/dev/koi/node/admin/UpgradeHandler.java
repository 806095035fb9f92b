package dev.koi.node.admin;

import dev.koi.core.agreed.Change;
import dev.koi.core.heard.Heard;
import dev.koi.core.message.Card;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.core.upgrade.UpgradeCheck;
import dev.koi.core.upgrade.UpgradeCheck.Blocker;
import dev.koi.core.upgrade.UpgradeCheck.Role;
import dev.koi.node.base.Self;
import dev.koi.node.controller.ClusterState;
import dev.koi.node.controller.Controller;
import dev.koi.node.events.Diary;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Links;
import dev.koi.node.links.Path;
import dev.koi.node.quorum.Backend;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.raft.Member;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.UpgradeView;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Answers {@code koi upgrade status} and {@code koi upgrade finalize}. */
public final class UpgradeHandler implements RequestHandler {

  private final Self self;
  private final ClusterState state;
  private final Controller controller;
  private final Backend store;
  private final Links links;
  private final Diary diary;
  private final List<Waiter> waiters = new ArrayList<>();

  /** A finalize whose entry was proposed in this term and is not committed yet. */
  private record Waiter(long term, Moment deadline, Reply reply) {}

  public UpgradeHandler(
      Self self,
      ClusterState state,
      Controller controller,
      Backend store,
      Links links,
      Diary diary) {
    this.self = self;
    this.state = state;
    this.controller = controller;
    this.store = store;
    this.links = links;
    this.diary = diary;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.UPGRADE_STATUS, Command.UPGRADE_FINALIZE);
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    UpgradeCheck check = check(now);
    List<String> blockers =
        isFinalized()
            ? List.of()
            : check.blockers(target()).stream().map(UpgradeHandler::describe).toList();
    if (request.command() == Command.UPGRADE_STATUS) {
      List<UpgradeView.Node> nodes = check.nodes().stream().map(UpgradeHandler::view).toList();
      reply.with(
          Response.upgrade(
              new UpgradeView(UpgradeView.VERSION, level(), target(), nodes, blockers)));
    } else if (isFinalized()) {
      reply.with(Response.done("The cluster is at feature level " + level() + " already."));
    } else if (!blockers.isEmpty()) {
      String why =
          "The cluster stays at feature level " + level() + ". " + String.join(" ", blockers);
      reply.with(Response.refused(Refusal.NOT_ELIGIBLE, why));
    } else if (controller.proposeUnlessPending(new Change.LevelRaised(target()), now)) {
      diary.note(new NodeReason.Ordered(request.command().word(), request.by(), request.reason()));
      waiters.add(new Waiter(state.term(), deadline, reply));
      step(now);
    } else {
      reply.again();
    }
  }

  @Override
  public void step(Moment now) {
    for (Waiter waiter : List.copyOf(waiters)) {
      boolean leads = state.leads() && state.term() == waiter.term();
      if (!isFinalized() && leads && now.isBefore(waiter.deadline())) {
        continue;
      }
      waiters.remove(waiter);
      if (isFinalized()) {
        waiter.reply().with(Response.done("The cluster is now at feature level " + level() + "."));
      } else if (leads) {
        waiter
            .reply()
            .with(undecided(Refusal.NOT_IN_TIME, "The new level was not committed in time"));
      } else {
        waiter.reply().again();
      }
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = atLatest;
    for (Waiter waiter : waiters) {
      next = next.min(waiter.deadline());
    }
    return next;
  }

  @Override
  public void close() {
    List<Waiter> all = List.copyOf(waiters);
    waiters.clear();
    all.forEach(
        waiter -> waiter.reply().with(undecided(Refusal.STOPPING, "The leader is stopping")));
  }

  private static Response undecided(Refusal refusal, String what) {
    return Response.refused(
        refusal, what + "; the level may still rise. Check with `koi upgrade status`.");
  }

  private int level() {
    return state.agreed().level();
  }

  private int target() {
    return self.settings().supportedLevel();
  }

  private boolean isFinalized() {
    return level() >= target();
  }

  private UpgradeCheck check(Moment now) {
    KeyValueStore replica = store.replica();
    Heard heard = state.heard();
    if (replica instanceof Member member) {
      return UpgradeCheck.withStore(
          member.raft().members(), state.agreed(), heard, self.patience(), now);
    }
    if (replica != null) {
      return UpgradeCheck.withElectors(
          replica.voters(), state.agreed(), heard, self.patience(), now);
    }
    return UpgradeCheck.withoutStore(
        silentAddresses(heard, now), state.agreed(), heard, self.patience(), now);
  }

  /** Configured addresses without a known node: it never started, or it has said farewell. */
  private List<String> silentAddresses(Heard heard, Moment now) {
    Set<InetSocketAddress> silent = new HashSet<>(self.settings().transport().addresses());
    silent.removeIf(
        address -> address.getAddress().isMulticastAddress() || links.isHeardOrOurs(address, now));
    List<Path> paths = links.paths(now);
    for (Path path : paths) {
      if (path.origin() == Path.Origin.CONFIGURED && !path.peer().equals(self.id())) {
        silent.add(path.address());
      }
    }
    paths.stream()
        .filter(path -> heard.peer(path.peer()) != null)
        .map(Path::address)
        .forEach(silent::remove);
    return silent.stream().map(AddressText::of).toList();
  }

  private static UpgradeView.Node view(UpgradeCheck.Node node) {
    Card card = node.card();
    String role = role(node.role() == Role.HOLDER ? Role.RUNNER : node.role());
    return card == null
        ? new UpgradeView.Node(node.name(), role, null, null, false)
        : new UpgradeView.Node(
            node.name(), role, card.version(), card.supportedLevel(), node.heard());
  }

  private static String role(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  private static String describe(Blocker blocker) {
    return switch (blocker) {
      case Blocker.TooOld(UpgradeCheck.Node node, Card card) ->
          "Node %s (%s) runs koi %s, which supports only level %s: upgrade it."
              .formatted(node.name(), role(node.role()), card.version(), card.supportedLevel());
      case Blocker.NotHeard(UpgradeCheck.Node node) ->
          switch (node.role()) {
            case VOTER, LEARNER ->
                "Node %s (%s) is not heard: start it, or run `koi member remove %s`."
                    .formatted(node.name(), role(node.role()), node.name());
            case HOLDER ->
                "Node %s is not heard and holds a group: start it, or wait until the group has moved."
                    .formatted(node.name());
            case UNKNOWN ->
                "No node is heard at %s: start it, or remove the address from cluster.transport."
                    .formatted(node.name());
            case ELECTOR, RUNNER ->
                "Node %s (%s) is not heard: start it.".formatted(node.name(), role(node.role()));
          };
    };
  }
}
