package dev.koi.config;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Section {@code api}.
 *
 * @param listen empty: HTTP is off
 * @param hosts further names under which clients may address this node
 */
public record ApiConfig(
    List<Configuration.Endpoint> listen,
    @Nullable String tlsCert,
    @Nullable String tlsKey,
    @Nullable String tokenFile,
    List<String> hosts) {

  public static final ApiConfig OFF = new ApiConfig(List.of(), null, null, null, List.of());

  public ApiConfig {
    listen = List.copyOf(listen);
    hosts = List.copyOf(hosts);
  }

  /** Where the tokens of this node alone are kept. */
  public Path tokenFile(Configuration.Node node) {
    return tokenFile == null ? Path.of(node.stateDir(), "tokens") : Path.of(tokenFile);
  }
}
