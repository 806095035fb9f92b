package dev.koi.sim;

import dev.koi.node.port.Event;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Clients that read and write one key through any daemon, and check that its history is
 * linearizable.
 */
final class KvClients {

  /** Above the connections of other clients. */
  private static final long FIRST_CONNECTION = 1L << 40;

  /** Each unanswered write doubles the search, so a key is replaced after so many. */
  private static final int MAX_OPEN_WRITES = 6;

  private static final int MAX_OPERATIONS = 100;

  private final Scene scene;
  private final List<SimNode> nodes;
  private final Chance chance;
  private final Map<Long, Call> open = new TreeMap<>();
  private final List<Linear.Operation> history = new ArrayList<>();
  private long connection = FIRST_CONNECTION;
  private int key;
  private long acknowledged;

  /** A write of {@code value}, or a read if that is null. */
  private record Call(long at, @Nullable String value) {}

  KvClients(Scene scene, List<SimNode> nodes, Chance chance) {
    this.scene = scene;
    this.nodes = nodes;
    this.chance = chance;
  }

  /** How many writes were answered with success. */
  long acknowledged() {
    return acknowledged;
  }

  void begin() {
    scene.timeline().after(chance.anyMillis(1, 600), this::begin);
    if (history.size() >= MAX_OPERATIONS || openWrites().size() >= MAX_OPEN_WRITES) {
      nextKey();
    }
    String name = "k" + key;
    int padding = chance.once(0.05) ? chance.between(1, 30_000) : 0;
    String value = chance.once(0.5) ? connection + "x".repeat(padding) : null;
    open.put(++connection, new Call(scene.now(), value));
    Request request =
        value == null
            ? Request.ofStore(Command.KV_GET, KvRequest.of(name))
            : Request.ofStore(Command.KV_SET, KvRequest.set(name, value));
    chance.pick(nodes).tell(new Event.Asked(connection, request));
  }

  /** Checks the history so far, and goes on with another key. */
  void nextKey() {
    openWrites()
        .forEach(c -> history.add(new Linear.Operation(c.at(), null, new Linear.Wrote(c.value()))));
    if (!Linear.holds(history)) {
      scene.oracle().violated(scene.now(), "the history of key k" + key + " is not linearizable");
    }
    history.clear();
    open.clear();
    key++;
  }

  /** A daemon has answered a connection, of these clients or of others. */
  void answered(long to, String line) {
    Call call = open.get(to);
    if (call == null) {
      return;
    }
    Response response = parse(line);
    if (call.value() != null && response.code() == 0) {
      acknowledged++;
      scene.tally().acknowledged++;
      done(to, call, new Linear.Wrote(call.value()));
    } else if (call.value() == null && response.code() == 0 && response.kv() != null) {
      done(to, call, new Linear.Read(response.kv().value()));
    } else if (call.value() == null && response.refusal() == Refusal.NO_KEY) {
      done(to, call, new Linear.Read(null));
    }
  }

  private void done(long to, Call call, Linear.Act act) {
    open.remove(to);
    history.add(new Linear.Operation(call.at(), scene.now(), act));
  }

  private List<Call> openWrites() {
    return open.values().stream().filter(call -> call.value() != null).toList();
  }

  private static Response parse(String line) {
    try {
      return ApiJson.response(line);
    } catch (MalformedResponse e) {
      throw new IllegalStateException(line, e);
    }
  }
}
