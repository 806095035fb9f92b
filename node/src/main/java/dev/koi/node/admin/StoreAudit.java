package dev.koi.node.admin;

import dev.koi.core.name.NodeId;
import dev.koi.core.reason.English;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Logs who has changed keys, API tokens and members. Values are never logged. */
final class StoreAudit {

  /**
   * Programs may write thousands of keys a second, so a caller's further writes are only counted.
   */
  static final int WRITES_PER_PERIOD = 10;

  static final Duration PERIOD = Duration.ofMinutes(1);

  private static final String TOKENS = ApiToken.FOLDER + "/";

  private final Consumer<String> log;
  private final Map<String, Long> writes = new TreeMap<>();
  private @Nullable Moment periodEnds;

  StoreAudit(Consumer<String> log) {
    this.log = log;
  }

  static String caller(Request request) {
    return Objects.requireNonNullElse(request.by(), "an unknown caller");
  }

  /** The same reply, which logs a change that has succeeded. */
  Reply watch(Request request, Reply reply) {
    if (!request.command().changesTheCluster() || request.command() == Command.NOOP) {
      return reply;
    }
    return new Reply() {
      @Override
      public void with(Response response) {
        if (response.refusal() == null) {
          changed(request);
        }
        reply.with(response);
      }

      @Override
      public void again() {
        reply.again();
      }
    };
  }

  void changed(Request request) {
    KvRequest kv = request.kv();
    String command = request.command().word();
    if (kv == null) {
      write(request.node() == null ? command : command + " " + request.node(), request);
      return;
    }
    Map<String, String> values = kv.values();
    Set<String> keys = values == null ? Set.of(String.valueOf(kv.key())) : values.keySet();
    int others = 0;
    for (String key : keys) {
      if (key.startsWith(TOKENS)) {
        String verb = request.command() == Command.KV_UNSET ? "token revoke " : "token create ";
        write(verb + key.substring(TOKENS.length()), request);
      } else {
        others++;
      }
    }
    if (others > 0 && writes.merge(caller(request), 1L, Long::sum) <= WRITES_PER_PERIOD) {
      write(command + " " + (values == null ? kv.key() : "of " + others + " keys"), request);
    }
  }

  private void write(String order, Request request) {
    log.accept(
        English.of(
            new NodeReason.Ordered(order, caller(request), request.reason()), NodeId::toString));
  }

  void step(Moment now) {
    if (periodEnds == null) {
      periodEnds = writes.isEmpty() ? null : now.plus(PERIOD);
    } else if (!now.isBefore(periodEnds)) {
      writes.forEach((caller, count) -> {
        if (count > WRITES_PER_PERIOD) {
          log.accept(
              (count - WRITES_PER_PERIOD)
                  + " more writes of keys in the last minute, by "
                  + caller);
        }
      });
      writes.clear();
      periodEnds = null;
    }
  }
}
