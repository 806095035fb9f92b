package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader whether applications may use some services.
 *
 * @param services each as the key {@code after} of service.conf has it
 * @param server the one that a connection string shall lead to; null if none is needed
 */
@Json
public record UsableQuestion(List<String> services, @Nullable String server) {

  public UsableQuestion {
    services = List.copyOf(services);
  }
}
