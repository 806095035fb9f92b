package dev.koi.wire.config;

import java.util.List;

/** Sections of parts that come with a later version: checked, and said to change nothing yet. */
final class LaterSettings {

  static final List<Setting<?>> ALL =
      List.of(
          Setting.optional(
                  "api.listen",
                  new Kind.Listed<>(new Kind.Located(), "list of addresses with ports"),
                  "nowhere",
                  "Where the API listens beside the unix socket.")
              .later(),
          file("api.tls_cert", "Certificate of the API, PEM."),
          file("api.tls_key", "Private key of the API, PEM."),
          file("api.token_file", "Tokens that may use the API."));

  private LaterSettings() {}

  private static Setting<String> file(String name, String meaning) {
    return Setting.optional(name, new Kind.Place("file"), "none", meaning).later();
  }
}
