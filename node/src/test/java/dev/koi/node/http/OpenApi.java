package dev.koi.node.http;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the OpenAPI file from the route table and the records of the API. */
final class OpenApi {

  private static final List<Object> BEARER = List.of(object("token", List.of()));

  private final Map<String, Object> schemas = new TreeMap<>();
  private final PropertyDescriptions descriptions = new PropertyDescriptions();

  String text() {
    Map<String, Object> paths = new LinkedHashMap<>();
    paths.put("/health/live", check("The daemon's event loop answers.", false));
    paths.put("/health/ready", check("This node hears a leader and a quorum.", false));
    paths.put(
        "/groups/{group}/master", check("The group is promoted here under a valid lease.", true));
    String maxLag =
        "How far the standby of a replicated service may be behind its master, such as 16MB.";
    paths.put(
        "/groups/{group}/standby",
        check(
            "This node is a working standby of the group.",
            true,
            parameter("max_lag", "query", false, maxLag)));
    paths.put(
        "/v1/openapi.json",
        object(
            "get",
            operation("This file.", List.of(), "application/json", object("type", "object"))));
    paths.put(
        "/metrics",
        object(
            "get",
            operation(
                "Metrics for Prometheus.", List.of(), "text/plain", object("type", "string"))));
    Object token =
        object(
            "name", described(object("type", "string"), "The token's name."),
            "role", described(object("type", "string"), "`viewer`, `operator` or `admin`."));
    paths.put(
        "/v1/whoami",
        object(
            "get",
            operation(
                "the name and role of the caller's token. Role: viewer.",
                BEARER,
                HttpAnswer.JSON,
                object("type", "object", "properties", token))));
    for (CommandRoute route : CommandRoute.ALL) {
      paths.put(route.path(), route.method().equals("GET") ? read(route) : order(route));
    }
    Map<String, Object> stream =
        operation(
            "events as they happen; each has an id and one line of JSON. Role: viewer.",
            BEARER,
            "text/event-stream",
            object("type", "string"));
    stream.put(
        "parameters",
        List.of(
            parameter("node", "query", false, "Only the events at or about this node."),
            parameter("group", "query", false, "Only the events of this group."),
            parameter("last", "query", false, "Begin with so many earlier events."),
            parameter("Last-Event-ID", "header", false, "Resume after this event.")));
    paths.put("/v1/events/stream", object("get", stream));
    paths.forEach(OpenApi::addOperationId);
    return """
    {
    "openapi":"3.1.0",
    "info":{"title":"koi","version":"1","description":"Answers only gain fields and values."},
    "paths":{
    %s
    },
    "components":{
    "securitySchemes":{"token":{"type":"http","scheme":"bearer"}},
    "schemas":{
    %s
    }}}
    """
        .formatted(lines(paths), lines(schemas));
  }

  /** {@code /v1/group/show} is {@code groupShow}. */
  @SuppressWarnings("unchecked") // all were made by object()
  private static void addOperationId(String path, Object item) {
    String words = path.replaceFirst("^/(v1/)?", "").replace("s/{group}", "").replace(".json", "");
    String id =
        Pattern.compile("[/-](.)")
            .matcher(words)
            .replaceAll(m -> m.group(1).toUpperCase(Locale.ROOT));
    for (Map<String, Object> operation : ((Map<String, Map<String, Object>>) item).values()) {
      operation.put("operationId", id);
    }
  }

  private static String lines(Map<String, Object> entries) {
    return entries.entrySet().stream()
        .map(entry ->
            new String(
                JsonObjects.write(Map.of(entry.getKey(), entry.getValue())),
                StandardCharsets.UTF_8))
        .map(json -> json.substring(1, json.length() - 1))
        .collect(Collectors.joining(",\n"));
  }

  private static Map<String, Object> check(String summary, boolean ofGroup, Object... query) {
    Map<String, Object> get =
        object(
            "summary",
            summary,
            "security",
            List.of(),
            "responses",
            object(
                "200",
                object("description", "Yes."),
                "503",
                object("description", "No; the body says why.")));
    if (ofGroup) {
      get.put(
          "parameters",
          Stream.concat(
                  Stream.of(parameter("group", "path", true, "The group's name.")),
                  Stream.of(query))
              .toList());
    }
    return object("get", get);
  }

  private Map<String, Object> read(CommandRoute route) {
    List<Object> security =
        route.command() == Command.STATUS ? List.of(BEARER.getFirst(), object()) : BEARER;
    Map<String, Object> get =
        operation(summary(route), security, HttpAnswer.JSON, record(view(route.command())));
    List<String> required = SampleRequests.required(route);
    get.put(
        "parameters",
        route.parameters().stream()
            .map(name -> parameter(name, "query", required.contains(name), describe(route, name)))
            .toList());
    return object("get", get);
  }

  private Map<String, Object> order(CommandRoute route) {
    Map<String, Object> post =
        operation(summary(route), BEARER, HttpAnswer.JSON, record(Response.class));
    Map<String, Object> properties = new LinkedHashMap<>();
    route
        .parameters()
        .forEach(
            name -> properties.put(name, described(parameterType(name), describe(route, name))));
    Map<String, Object> schema =
        object("type", "object", "properties", properties, "additionalProperties", false);
    Map<String, Object> body = content(HttpAnswer.JSON, schema);
    List<String> required = SampleRequests.required(route);
    if (!required.isEmpty()) {
      schema.put("required", required);
      body.put("required", true);
    }
    post.put("requestBody", body);
    return object("post", post);
  }

  /** A parameter is a component of the request, or of the record in it that this command has. */
  private String describe(CommandRoute route, String parameter) {
    Class<?> nested =
        route.command() == Command.EVENTS ? EventsRequest.class : ExplainRequest.class;
    Class<?> own = route.command().isAboutKeys() ? KvRequest.class : nested;
    boolean isOwn =
        Arrays.stream(own.getRecordComponents()).anyMatch(c -> c.getName().equals(parameter));
    return descriptions.of(isOwn ? own : Request.class, parameter);
  }

  private static Map<String, Object> described(Map<String, Object> schema, String description) {
    schema.put("description", description);
    return schema;
  }

  private static String summary(CommandRoute route) {
    return route.command().summary() + ". Role: " + route.role().word() + ".";
  }

  /** The component of {@link Response} that is named like the command's first word. */
  private static Class<?> view(Command command) {
    if (command == Command.EXPORT || command == Command.CONFIG_HISTORY) {
      return DefinitionView.class;
    }
    String word = command.word().split(" ", -1)[0];
    return Arrays.stream(Response.class.getRecordComponents())
        .filter(component -> component.getName().startsWith(word))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no view for " + command.word()))
        .getType();
  }

  private Map<String, Object> operation(
      String summary, List<Object> security, String type, Object schema) {
    Map<String, Object> done = content(type, schema);
    done.put("description", "Done.");
    Map<String, Object> refused = content(HttpAnswer.JSON, record(Response.class));
    refused.put("description", "Refused; see refusal and message.");
    return object(
        "summary",
        summary,
        "security",
        security,
        "responses",
        object("200", done, "default", refused));
  }

  private static Map<String, Object> content(String type, Object schema) {
    return object("content", object(type, object("schema", schema)));
  }

  private static Map<String, Object> parameter(
      String name, String place, boolean required, String description) {
    return described(
        object("name", name, "in", place, "required", required, "schema", parameterType(name)),
        description);
  }

  private static Map<String, Object> parameterType(String name) {
    if (name.equals("values")) {
      return object("type", "object", "additionalProperties", object("type", "string"));
    }
    String other = RequestParameters.INTEGERS.contains(name) ? "integer" : "string";
    return object("type", RequestParameters.BOOLEANS.contains(name) ? "boolean" : other);
  }

  private Map<String, Object> record(Class<?> type) {
    String name = PropertyDescriptions.schemaName(type);
    if (!schemas.containsKey(name)) {
      Map<String, Object> properties = new LinkedHashMap<>();
      schemas.put(name, object("type", "object", "properties", properties));
      for (RecordComponent component : type.getRecordComponents()) {
        properties.put(
            component.getName(),
            described(
                schema(component.getAnnotatedType()), descriptions.of(type, component.getName())));
      }
    }
    return object("$ref", "#/components/schemas/" + name);
  }

  private Map<String, Object> schema(AnnotatedType type) {
    Map<String, Object> schema;
    if (type instanceof AnnotatedParameterizedType generic) {
      AnnotatedType[] arguments = generic.getAnnotatedActualTypeArguments();
      boolean map =
          Map.class.isAssignableFrom((Class<?>) ((ParameterizedType) type.getType()).getRawType());
      schema =
          map
              ? object("type", "object", "additionalProperties", schema(arguments[1]))
              : object("type", "array", "items", schema(arguments[0]));
    } else {
      schema = plain((Class<?>) type.getType());
    }
    return type.isAnnotationPresent(Nullable.class)
        ? object("oneOf", List.of(schema, object("type", "null")))
        : schema;
  }

  private Map<String, Object> plain(Class<?> type) {
    if (type.isRecord()) {
      return record(type);
    }
    if (type == Instant.class) {
      return object("type", "string", "format", "date-time");
    }
    return switch (type.getSimpleName()) {
      case "boolean", "Boolean" -> object("type", "boolean");
      case "int", "Integer", "long", "Long" -> object("type", "integer");
      case "double", "Double" -> object("type", "number");
      default -> object("type", "string");
    };
  }

  private static Map<String, Object> object(Object... keysAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      object.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return object;
  }
}
