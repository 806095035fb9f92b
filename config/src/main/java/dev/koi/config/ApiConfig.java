package dev.koi.config;

import dev.koi.core.name.GroupName;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Section {@code api}.
 *
 * @param listen empty: the API is off
 * @param hosts further names under which clients may address this node
 * @param patroniListen where only Patroni's health routes are answered, for {@code patroniGroup}
 */
public record ApiConfig(
    List<Configuration.Endpoint> listen,
    @Nullable String tlsCert,
    @Nullable String tlsKey,
    @Nullable String tokenFile,
    List<String> hosts,
    List<Configuration.Endpoint> patroniListen,
    GroupName patroniGroup) {

  public static final ApiConfig OFF =
      new ApiConfig(List.of(), null, null, null, List.of(), List.of(), GroupName.DEFAULT);

  public ApiConfig {
    listen = List.copyOf(listen);
    hosts = List.copyOf(hosts);
    patroniListen = List.copyOf(patroniListen);
  }

  /** Whether the node listens for HTTP at all. */
  public boolean isOn() {
    return !listen.isEmpty() || !patroniListen.isEmpty();
  }

  /** Where the tokens of this node alone are kept. */
  public Path tokenFile(Configuration.Node node) {
    return tokenFile == null ? Path.of(node.stateDir(), "tokens") : Path.of(tokenFile);
  }
}
