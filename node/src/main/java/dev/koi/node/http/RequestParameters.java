package dev.koi.node.http;

import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.MalformedRequest;
import dev.koi.wire.api.Request;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Makes a request of the socket's format from the query and the JSON body of a call. */
final class RequestParameters {

  static final Set<String> BOOLEANS =
      Set.of("summary", "stale", "on", "force", "noWait", "acceptDataLoss");
  static final Set<String> INTEGERS =
      Set.of("last", "maxAgeMillis", "timeoutMillis", "forMillis", "since", "revision", "sequence");

  /** These override a safety check, which only an admin may. */
  private static final Set<String> OVERRIDES = Set.of("force", "acceptDataLoss");

  private static final Set<String> OF_EVENTS = Set.of("last", "maxAgeMillis", "after");

  private final CommandRoute route;
  private final Map<String, Object> values = new LinkedHashMap<>();

  /**
   * A parameter that the route does not take is an error: a mistyped group must not mean all
   * groups.
   */
  RequestParameters(CommandRoute route, HttpCall call) throws MalformedRequest {
    this.route = route;
    for (Map.Entry<String, List<String>> entry : call.query().entrySet()) {
      for (String text : entry.getValue()) {
        add(entry.getKey(), fromQuery(entry.getKey(), text));
      }
    }
    if (!call.body().isBlank()) {
      for (Map.Entry<String, Object> entry : JsonObjects.read(call.body()).entrySet()) {
        add(entry.getKey(), entry.getValue());
      }
    }
  }

  boolean overridesSafety() {
    return OVERRIDES.stream().anyMatch(name -> Boolean.TRUE.equals(values.get(name)));
  }

  Request request() throws MalformedRequest {
    Command command = route.command();
    Map<String, Object> fields = new LinkedHashMap<>();
    Map<String, Object> nested = new LinkedHashMap<>();
    fields.put("version", Request.VERSION);
    fields.put("command", command.word());
    if (command == Command.EVENTS) {
      nested.put("last", EventsRequest.USUAL);
      fields.put("events", nested);
    } else if (isExplanation()) {
      fields.put("explain", nested);
    } else if (command.isAboutKeys()) {
      fields.put("kv", nested);
    }
    values.forEach((name, value) -> (isNested(name) ? nested : fields).put(name, value));
    return ApiJson.request(new String(JsonObjects.write(fields), StandardCharsets.UTF_8));
  }

  private boolean isExplanation() {
    return route.command() == Command.FAILOVERS || route.command() == Command.SIMULATE;
  }

  private boolean isNested(String name) {
    if (isExplanation()) {
      return name.equals("last") || name.equals("action");
    }
    return route.command() == Command.EVENTS
        ? OF_EVENTS.contains(name)
        : route.command().isAboutKeys() && !name.equals("timeoutMillis");
  }

  private void add(String name, @Nullable Object value) throws MalformedRequest {
    if (!route.parameters().contains(name)) {
      String known = route.parameters().isEmpty() ? "none" : String.join(", ", route.parameters());
      throw new MalformedRequest(
          route.path() + " has no parameter '" + name + "'; it takes " + known);
    }
    if (value == null) {
      return;
    }
    if (BOOLEANS.contains(name)) {
      require(value instanceof Boolean, name, "true or false");
    } else if (INTEGERS.contains(name)) {
      require(value instanceof Long || value instanceof Integer, name, "an integer");
    } else if (name.equals("values")) {
      require(value instanceof Map, name, "an object");
    } else {
      require(value instanceof String, name, "a string");
    }
    require(values.put(name, value) == null, name, "given only once");
  }

  private static void require(boolean holds, String name, String what) throws MalformedRequest {
    if (!holds) {
      throw new MalformedRequest(name + " must be " + what);
    }
  }

  private static Object fromQuery(String name, String text) {
    if (BOOLEANS.contains(name) && (text.equals("true") || text.equals("false"))) {
      return text.equals("true");
    }
    return INTEGERS.contains(name) && text.matches("-?[0-9]{1,18}") ? Long.valueOf(text) : text;
  }
}
