package dev.koi.node.http;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request, whole.
 *
 * @param path decoded, without the query
 * @param headers by name in lower case
 */
record HttpCall(
    String method,
    String path,
    Map<String, List<String>> query,
    Map<String, String> headers,
    String body,
    InetAddress client,
    boolean tls) {

  @Nullable String header(String name) {
    return headers.get(name);
  }

  /** Whether the client is on this machine itself, and not behind a proxy that runs here. */
  boolean isLocal() {
    return client.isLoopbackAddress()
        && !headers.containsKey("forwarded")
        && !headers.containsKey("x-forwarded-for");
  }

  boolean accepts(String type) {
    return headers.getOrDefault("accept", "").contains(type);
  }
}
