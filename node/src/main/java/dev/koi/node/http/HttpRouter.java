package dev.koi.node.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.koi.core.impact.ImpactQuestion;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.MalformedRequest;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.TokenRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides whether a call is allowed, and who answers it. */
final class HttpRouter {

  private static final Pattern ROLE_CHECK = Pattern.compile("/groups/([^/]+)/(master|standby)");
  private static final String EVENT_STREAM = "/v1/events/stream";
  private static final String WHOAMI = "/v1/whoami";
  private static final Map<String, CommandRoute> ROUTES =
      CommandRoute.ALL.stream().collect(Collectors.toMap(CommandRoute::path, Function.identity()));

  /**
   * The daemon keeps shorter deadlines of its own; these apply only when it does not answer at all.
   */
  private static final Duration READ_LIMIT = Duration.ofSeconds(6);

  private static final Duration WATCH_LIMIT = Request.LONGEST_WATCH.plus(READ_LIMIT);
  private static final Duration SIMULATION_LIMIT = ImpactQuestion.LONGEST_WAIT.plus(READ_LIMIT);
  private static final Duration ORDER_LIMIT = Duration.ofHours(1);
  private static final long TOKEN_RECHECK_SECONDS = 5;

  private final DaemonClient daemon;
  private final OriginPolicy origins;
  private final TokenVerifier tokens;
  private final HealthChecks health;
  private final EventFeed events;
  private final MetricsRoute metrics;
  private final StaticFiles files = new StaticFiles();
  private final ScheduledExecutorService thread;

  HttpRouter(
      DaemonClient daemon,
      HealthChecks health,
      OriginPolicy origins,
      TokenVerifier tokens,
      EventFeed events,
      MetricsRoute metrics,
      ScheduledExecutorService thread) {
    this.daemon = daemon;
    this.origins = origins;
    this.tokens = tokens;
    this.thread = thread;
    this.health = health;
    this.events = events;
    this.metrics = metrics;
  }

  CompletableFuture<HttpAnswer> answer(HttpCall call) {
    Supplier<CompletableFuture<HttpAnswer>> open = openRoute(call);
    // Monitors and load balancers use any name of the node, and these routes hold no secret.
    String foreign = open == null ? origins.refusal(call) : OriginPolicy.refusalOfPage(call);
    if (foreign != null) {
      return refuse(403, Refusal.NOT_ALLOWED, foreign);
    }
    if (open != null) {
      return isCheck(call) ? open.get() : wrongMethod("GET");
    }
    if (!call.tls() && !call.client().isLoopbackAddress()) {
      return refuse(
          403,
          Refusal.NOT_ALLOWED,
          "Without TLS, other machines get only the health checks and /metrics. "
              + "Set api.tls_cert and api.tls_key, and use https.");
    }
    Optional<HttpAnswer> file = files.find(call.path());
    if (file.isPresent()) {
      return isRead(call) ? completedFuture(file.get()) : wrongMethod("GET");
    }
    if (call.path().equals(WHOAMI)) {
      return isRead(call)
          ? withRole(call, TokenRole.VIEWER, HttpRouter::whoami)
          : wrongMethod("GET");
    }
    CommandRoute route = ROUTES.get(call.path().equals(EVENT_STREAM) ? "/v1/events" : call.path());
    if (route == null) {
      return refuse(404, Refusal.MALFORMED, "There is no such route. /v1/openapi.json lists them.");
    }
    if (route.method().equals("GET") ? !isRead(call) : !call.method().equals(route.method())) {
      return wrongMethod(route.method());
    }
    if (route.command() == Command.STATUS
        && call.isLocal()
        && call.header("authorization") == null) {
      return command(call, route, null);
    }
    return withRole(call, route.role(), token -> command(call, route, token.name()));
  }

  /** Answers on a port of {@code api.patroni_listen}, which has no other routes. */
  CompletableFuture<HttpAnswer> answerAsPatroni(HttpCall call) {
    String foreign = OriginPolicy.refusalOfPage(call);
    if (foreign != null) {
      return refuse(403, Refusal.NOT_ALLOWED, foreign);
    }
    PatroniRoutes.Route route = PatroniRoutes.route(call.path());
    if (route == null) {
      return refuse(
          404, Refusal.MALFORMED, "On this port koi answers only Patroni's health routes.");
    }
    return isCheck(call) ? health.patroni(route, call.query()) : wrongMethod("GET");
  }

  private static CompletableFuture<HttpAnswer> whoami(TokenVerifier.Accepted token) {
    Map<String, Object> fields =
        new TreeMap<>(Map.of("name", token.name(), "role", token.role().word()));
    return completedFuture(HttpAnswer.json(200, JsonObjects.write(fields)));
  }

  /** The routes that need neither a token nor TLS. */
  private @Nullable Supplier<CompletableFuture<HttpAnswer>> openRoute(HttpCall call) {
    Matcher role = ROLE_CHECK.matcher(call.path());
    if (role.matches()) {
      List<String> maxLag = call.query().getOrDefault("max_lag", List.of());
      return () ->
          health.hasRole(role.group(1), role.group(2), maxLag.isEmpty() ? null : maxLag.getLast());
    }
    return switch (call.path()) {
      case "/health/live" -> health::live;
      case "/health/ready" -> health::ready;
      case "/metrics" -> metrics::scrape;
      default -> null;
    };
  }

  private CompletableFuture<HttpAnswer> withRole(
      HttpCall call,
      TokenRole role,
      Function<TokenVerifier.Accepted, CompletableFuture<HttpAnswer>> then) {
    return tokens
        .check(call, role)
        .thenCompose(result ->
            switch (result) {
              case TokenVerifier.Accepted token -> then.apply(token);
              case TokenVerifier.Denied(HttpAnswer.Whole answer) -> completedFuture(answer);
            });
  }

  private CompletableFuture<HttpAnswer> command(
      HttpCall call, CommandRoute route, @Nullable String token) {
    RequestParameters parameters;
    Request request;
    try {
      parameters = new RequestParameters(route, call);
      request = parameters.request();
    } catch (MalformedRequest e) {
      return refuse(400, Refusal.MALFORMED, String.valueOf(e.getMessage()));
    }
    if (route.command().changesTheCluster()) {
      Request signed = request.by("token " + token + " from " + call.client().getHostAddress());
      return parameters.overridesSafety()
          ? withRole(call, TokenRole.ADMIN, _ -> order(signed))
          : order(signed);
    }
    if (route.command() == Command.EVENTS
        && (call.path().equals(EVENT_STREAM) || call.accepts("text/event-stream"))) {
      return completedFuture(stream(call, request));
    }
    boolean waits = route.command() == Command.KV_WATCH || request.timeoutMillis() > 0;
    Duration limit = route.command() == Command.SIMULATE ? SIMULATION_LIMIT : WATCH_LIMIT;
    return (waits ? daemon.ask(request, limit) : daemon.read(request, READ_LIMIT))
        .thenApply(DaemonAnswer::view);
  }

  private CompletableFuture<HttpAnswer> order(Request request) {
    return daemon
        .ask(request, ORDER_LIMIT.plusMillis(request.timeoutMillis()))
        .thenApply(DaemonAnswer::whole);
  }

  private HttpAnswer stream(HttpCall call, Request request) {
    EventsRequest which = request.events();
    int last = which != null && call.query().containsKey("last") ? which.last() : 0;
    var wants =
        new EventFeed.Subscription(
            event -> matches(event, request), last, call.header("last-event-id"));
    return new HttpAnswer.Stream(sink -> {
      Runnable unsubscribe = events.subscribe(wants, sink);
      Future<?> recheck =
          thread.scheduleWithFixedDelay(
              () -> closeIfRevoked(call, sink),
              TOKEN_RECHECK_SECONDS,
              TOKEN_RECHECK_SECONDS,
              TimeUnit.SECONDS);
      return () -> {
        recheck.cancel(false);
        unsubscribe.run();
      };
    });
  }

  private void closeIfRevoked(HttpCall call, HttpAnswer.Sink sink) {
    var _ =
        tokens
            .check(call, TokenRole.VIEWER)
            .thenAccept(result -> {
              if (result instanceof TokenVerifier.Denied denied
                  && denied.answer().status() == 401) {
                sink.close();
              }
            });
  }

  private static boolean matches(EventView event, Request request) {
    String node = request.node();
    String group = request.group();
    return (group == null || group.equals(event.group()))
        && (node == null || node.equals(event.node()) || node.equals(event.about()));
  }

  /** HAProxy's default check is OPTIONS. */
  private static boolean isCheck(HttpCall call) {
    return isRead(call) || call.method().equals("OPTIONS");
  }

  private static boolean isRead(HttpCall call) {
    return call.method().equals("GET") || call.method().equals("HEAD");
  }

  private static CompletableFuture<HttpAnswer> wrongMethod(String allowed) {
    return completedFuture(
        HttpAnswer.refused(405, Refusal.MALFORMED, "This route takes " + allowed + ".")
            .with("allow", allowed));
  }

  private static CompletableFuture<HttpAnswer> refuse(int status, Refusal refusal, String message) {
    return completedFuture(HttpAnswer.refused(status, refusal, message));
  }
}
