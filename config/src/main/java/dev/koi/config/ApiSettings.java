package dev.koi.config;

import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.Objects;

/** The keys of section {@code api}. */
final class ApiSettings {

  private static final int DEFAULT_PORT = 4280;
  private static final int PATRONI_PORT = 8008;
  private static final List<String> WILDCARDS = List.of("0.0.0.0", "::");

  private static final Setting<List<Address>> LISTEN =
      Setting.optional(
              "api.listen",
              new Kind.Listed<>(new Kind.ListenAddress(), "list of addresses with ports"),
              "HTTP is off",
              "Where the HTTP API, the health checks, the metrics and the dashboard are served. "
                  + "0.0.0.0 or [::] means every address; the port is 4280 unless one is given.")
          .inPlace();
  private static final Setting<String> TLS_CERT =
      file(
          "api.tls_cert", "none", "Certificate chain for HTTPS, PEM. Tokens need it off loopback.");
  private static final Setting<String> TLS_KEY =
      file("api.tls_key", "none", "Its private key, PEM and not encrypted.");
  private static final Setting<String> TOKEN_FILE =
      file("api.token_file", "STATE_DIR/tokens", "Hashed tokens of a cluster without a store.");
  private static final Setting<List<String>> HOSTS =
      Setting.optional(
              "api.hosts",
              new Kind.Listed<>(new Kind.Text("host name"), "list of host names"),
              "none",
              "Further host names under which clients address this node.")
          .inPlace();

  private static final Setting<List<Address>> PATRONI_LISTEN =
      Setting.optional(
              "api.patroni_listen",
              new Kind.Listed<>(new Kind.ListenAddress(), "list of addresses with ports"),
              "none",
              "Where [Patroni's health routes](api.md#patronis-health-routes) are answered."
                  + " Default port: 8008.")
          .inPlace();

  static final Setting<GroupName> PATRONI_GROUP =
      Setting.of(
              "api.patroni_group",
              new Kind.Group(),
              GroupName.DEFAULT.text(),
              "The group whose database they describe.")
          .inPlace();

  static final List<Setting<?>> ALL =
      List.of(LISTEN, TLS_CERT, TLS_KEY, TOKEN_FILE, HOSTS, PATRONI_LISTEN, PATRONI_GROUP);

  private ApiSettings() {}

  static ApiConfig of(Values values) {
    return new ApiConfig(
        endpoints(values, LISTEN, DEFAULT_PORT),
        values.find(TLS_CERT),
        values.find(TLS_KEY),
        values.find(TOKEN_FILE),
        values.or(HOSTS, List.of()),
        endpoints(values, PATRONI_LISTEN, PATRONI_PORT),
        values.get(PATRONI_GROUP));
  }

  /** Only one of two listeners would get a port that they share. */
  static void check(Values values, Problems problems) {
    Written written = values.written(PATRONI_LISTEN);
    if (written == null) {
      return;
    }
    ApiConfig api = of(values);
    for (Configuration.Endpoint endpoint : api.patroniListen()) {
      if (api.listen().stream().anyMatch(other -> overlap(endpoint, other))) {
        problems.error(
            written.valueAt(),
            "api.patroni_listen: api.listen already has port %d; give it a port of its own"
                .formatted(endpoint.port()));
      }
    }
  }

  private static boolean overlap(Configuration.Endpoint one, Configuration.Endpoint other) {
    return one.port() == other.port()
        && (one.host().equals(other.host())
            || WILDCARDS.contains(one.host())
            || WILDCARDS.contains(other.host()));
  }

  private static List<Configuration.Endpoint> endpoints(
      Values values, Setting<List<Address>> key, int port) {
    return values.or(key, List.of()).stream()
        .map(a -> new Configuration.Endpoint(a.host(), Objects.requireNonNullElse(a.port(), port)))
        .toList();
  }

  private static Setting<String> file(String name, String shown, String meaning) {
    return Setting.optional(name, new Kind.Place("file"), shown, meaning).inPlace();
  }
}
