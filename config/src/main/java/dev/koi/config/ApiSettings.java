package dev.koi.config;

import java.util.List;
import java.util.Objects;

/** The keys of section {@code api}. */
final class ApiSettings {

  private static final int DEFAULT_PORT = 4280;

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

  static final List<Setting<?>> ALL = List.of(LISTEN, TLS_CERT, TLS_KEY, TOKEN_FILE, HOSTS);

  private ApiSettings() {}

  static ApiConfig of(Values values) {
    List<Address> listen = Objects.requireNonNullElse(values.find(LISTEN), List.of());
    return new ApiConfig(
        listen.stream()
            .map(
                a ->
                    new Configuration.Endpoint(
                        a.host(), Objects.requireNonNullElse(a.port(), DEFAULT_PORT)))
            .toList(),
        values.find(TLS_CERT),
        values.find(TLS_KEY),
        values.find(TOKEN_FILE),
        Objects.requireNonNullElse(values.find(HOSTS), List.of()));
  }

  private static Setting<String> file(String name, String shown, String meaning) {
    return Setting.optional(name, new Kind.Place("file"), shown, meaning).inPlace();
  }
}
