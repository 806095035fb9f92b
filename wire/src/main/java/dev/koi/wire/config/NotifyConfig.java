package dev.koi.wire.config;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Section {@code notify}.
 *
 * @param folder of the hooks; null: none
 * @param events the kinds that are sent; empty: all
 * @param ownOnly only the events that this node tells
 * @param timeout of one attempt
 */
public record NotifyConfig(
    @Nullable String folder,
    List<URI> webhooks,
    List<String> events,
    boolean ownOnly,
    Duration timeout) {

  public static final NotifyConfig OFF =
      new NotifyConfig(null, List.of(), List.of(), false, Duration.ZERO);

  public NotifyConfig {
    webhooks = List.copyOf(webhooks);
    events = List.copyOf(events);
  }

  public boolean isOn() {
    return folder != null || !webhooks.isEmpty();
  }

  /** Without the URLs, which may hold secrets. */
  @Override
  public String toString() {
    return "NotifyConfig[folder=%s, %d webhooks]".formatted(folder, webhooks.size());
  }
}
