package dev.koi.sim;

import dev.koi.core.lease.Profile;
import dev.koi.core.message.Action;
import dev.koi.core.tls.Authority;
import dev.koi.core.tls.TlsOrder;
import dev.koi.core.tls.TlsOrder.Verb;
import dev.koi.core.tls.TlsState;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the certificate authority again and again, and takes the leader away in the middle of
 * each replacement. The other nodes' servers must accept each other at all times, clients must see
 * the new authority only after {@code --finish}, and in the end every server trusts only that one.
 */
final class CertificatePlay implements Play {

  private static final long SECOND = 1_000 * Stage.MILLI;
  private static final long LOOK = 20 * Stage.MILLI;
  private static final long ASK_AGAIN = 200 * Stage.MILLI;
  private static final long LONGEST_ROUND = 120 * SECOND;

  private final Scene scene;
  private final Stage stage;
  private final Chance chance;
  private final RolloutClient client;

  /** The authorities that the user has given to the clients; empty before the first exists. */
  private String clientsTrust = "";

  /** The leader that was taken away in this round. Its server may fall behind. */
  private @Nullable SimNode lost;

  private boolean faultPending;
  private long roundBegan;

  CertificatePlay(Scene scene, Stage stage, Chance chance) {
    this.scene = scene;
    this.stage = stage;
    this.chance = chance;
    this.client = new RolloutClient(stage, chance.fork());
    for (SimNode node : stage.nodes()) {
      node.installation().certificates = new SimCertificates(scene, node, chance.fork());
    }
  }

  /** Three voters and up to two other nodes, each with one server. */
  static Shape shape(Chance chance) {
    List<Shape.Machine> machines = new ArrayList<>();
    for (int i = 0, count = chance.between(3, 5); i < count; i++) {
      int drift = chance.between(-Shape.MOST_DRIFT, Shape.MOST_DRIFT);
      machines.add(new Shape.Machine(String.valueOf((char) ('a' + i)), i < 3, true, 0, drift));
    }
    var server =
        new Shape.Service(
            SimCertificates.SERVICE, null, false, EnumSet.allOf(Action.class), Shape.Carrier.START);
    return new Shape(
        machines,
        2,
        Profile.NORMAL,
        1,
        false,
        List.of(server),
        true,
        true,
        true,
        false,
        Set.of(),
        null);
  }

  @Override
  public void begin() {
    stage.heal();
    watch();
    order(Verb.SHOW, _ -> true, this::awaitServers);
  }

  private void replace() {
    boolean early = chance.once(0.3);
    if (early) {
      loseLeader();
    }
    order(
        Verb.REPLACE,
        state -> state.next() != null,
        begun -> {
          Authority next = Objects.requireNonNull(begun.next());
          stage.after(chance.anyMillis(1, 3_000), () -> finish(next, early));
        });
  }

  private void finish(Authority next, boolean hasLostLeader) {
    clientsTrust += next.certificate();
    if (!hasLostLeader) {
      loseLeader();
    }
    Predicate<TlsState> ended = state -> state.current().equals(next) && !state.isSwitching();
    order(
        Verb.FINISH,
        state -> state.isSwitching() || ended.test(state),
        _ -> order(Verb.SHOW, ended, this::awaitServers));
  }

  private void loseLeader() {
    faultPending = true;
    int kind = chance.between(0, 3);
    long begins = chance.anyMillis(1, 4_000);
    stage.strike(begins, "the leader is lost", () -> takeAway(stage.leader(), kind));
    stage.after(
        begins + chance.anyMillis(1_000, 20_000),
        () -> {
          stage.heal();
          faultPending = false;
        });
  }

  private void takeAway(@Nullable SimNode leader, int kind) {
    lost = leader;
    if (leader != null) {
      switch (kind) {
        case 0 -> leader.crash();
        case 1 -> leader.killDaemon();
        case 2 -> leader.pause();
        default -> stage.cut(stage.around(leader.index()));
      }
    }
  }

  private void awaitServers(TlsState state) {
    String authority = state.current().certificate();
    var wanted = new SimCertificates.Files(authority, authority);
    if (faultPending || !stage.nodes().stream().allMatch(node -> wanted.equals(inUse(node)))) {
      stage.after(ASK_AGAIN, () -> awaitServers(state));
      return;
    }
    scene.tally().settled++;
    clientsTrust = authority;
    lost = null;
    roundBegan = scene.now();
    stage.after(chance.anyMillis(1_000, 12_000), this::replace);
  }

  /** Repeats the order until an answer shows the wanted state. */
  private void order(Verb verb, Predicate<TlsState> wanted, Consumer<TlsState> then) {
    // An order whose answer was lost may be refused when it is repeated, so the state is read too.
    Runnable again = () -> stage.after(ASK_AGAIN, () -> order(verb, wanted, then));
    ask(verb, wanted, then, () -> ask(Verb.SHOW, wanted, then, again));
  }

  private void ask(
      Verb verb, Predicate<TlsState> wanted, Consumer<TlsState> then, Runnable otherwise) {
    String argument = DefinitionJson.write(TlsOrder.class, new TlsOrder(verb, null));
    client.ask(
        Request.of(Command.TLS_ORDER).with(argument, Duration.ofSeconds(2)),
        response -> {
          TlsState state = stateIn(response);
          if (state != null && wanted.test(state)) {
            then.accept(state);
          } else {
            otherwise.run();
          }
        });
  }

  private static @Nullable TlsState stateIn(Response response) {
    try {
      return response.refusal() != null
          ? null
          : DefinitionJson.read(TlsOrder.Progress.class, response.message()).state();
    } catch (MalformedResponse e) {
      throw new IllegalStateException(response.toString(), e);
    }
  }

  private void watch() {
    if (scene.now() - roundBegan > LONGEST_ROUND) {
      violated("the servers do not reach the latest authority: " + describeServers());
    }
    for (SimNode node : stage.nodes()) {
      SimCertificates.Files files = node == lost ? null : inUse(node);
      if (files == null || clientsTrust.isEmpty()) {
        continue;
      }
      if (!clientsTrust.contains(files.issuer())) {
        violated("clients reject the certificate of " + node.name() + ": " + describeServers());
      }
      for (SimNode other : stage.nodes()) {
        SimCertificates.Files checker = other == lost ? null : inUse(other);
        if (checker != null && !checker.trusted().contains(files.issuer())) {
          violated(other.name() + " rejects " + node.name() + ": " + describeServers());
        }
      }
    }
    stage.after(LOOK, this::watch);
  }

  private static SimCertificates.@Nullable Files inUse(SimNode node) {
    return Objects.requireNonNull(node.installation().certificates).inUse();
  }

  private List<String> describeServers() {
    return stage.nodes().stream().map(node -> node.name() + " " + inUse(node)).toList();
  }

  private void violated(String what) {
    scene.oracle().violated(scene.now(), what);
  }
}
