package dev.koi.config;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Section {@code notify}.
 *
 * @param folder of the hooks; null: none
 * @param clusterName in alerts and Slack messages; null: the cluster's id
 * @param events the kinds that are sent; empty: all
 * @param ownOnly only the events that this node tells
 * @param timeout of one attempt
 */
public record NotifyConfig(
    @Nullable String folder,
    List<URI> webhooks,
    List<URI> alertmanagers,
    List<URI> slack,
    @Nullable String clusterName,
    List<String> events,
    boolean ownOnly,
    Duration timeout) {

  public static final NotifyConfig OFF =
      new NotifyConfig(
          null, List.of(), List.of(), List.of(), null, List.of(), false, Duration.ZERO);

  public NotifyConfig {
    webhooks = List.copyOf(webhooks);
    alertmanagers = List.copyOf(alertmanagers);
    slack = List.copyOf(slack);
    events = List.copyOf(events);
  }

  public boolean isOn() {
    return folder != null || !webhooks.isEmpty() || !alertmanagers.isEmpty() || !slack.isEmpty();
  }

  /** Without the URLs, which may hold secrets. */
  @Override
  public String toString() {
    return "NotifyConfig[folder=%s, %d URLs]"
        .formatted(folder, webhooks.size() + alertmanagers.size() + slack.size());
  }
}
