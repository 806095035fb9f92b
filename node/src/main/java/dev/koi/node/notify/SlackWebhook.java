package dev.koi.node.notify;

import dev.koi.config.text.ControlCharacters;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.JsonObjects;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An incoming webhook of Slack: each event is one message of plain text. */
record SlackWebhook(URI url, @Nullable String clusterName) implements Receiver {

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int MAX_PAUSE_SECONDS = 300;

  @Override
  public String name() {
    return "Slack on " + JsonPost.host(url);
  }

  @Override
  public String key() {
    return "notify.slack";
  }

  @Override
  public void deliver(EventView event, Duration timeout) throws IOException {
    String text =
        (clusterName == null ? "" : "[" + clusterName + "] ") + event.node() + ": " + event.why();
    Map<String, Object> message =
        Map.of(
            "text", escaped(text), "mrkdwn", false, "unfurl_links", false, "unfurl_media", false);
    JsonPost.Answer answer = JsonPost.send(url, JsonObjects.write(message), Map.of(), timeout);
    if (answer.status() == TOO_MANY_REQUESTS && answer.retryAfterSeconds() > 0) {
      throw new RateLimited(
          answer.text(),
          Duration.ofSeconds(Math.min(answer.retryAfterSeconds(), MAX_PAUSE_SECONDS)));
    }
    answer.check();
  }

  /** Slack reads mentions and links from angle brackets, and decodes only these three entities. */
  private static String escaped(String text) {
    return text.lines()
        .map(ControlCharacters::replaced)
        .collect(Collectors.joining("\n"))
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;");
  }
}
