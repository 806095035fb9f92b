package dev.koi.node.notify;

import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.EventView;
import dev.koi.wire.api.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.HttpsURLConnection;

/** A URL that events are posted to. A user and password in it are sent as basic authentication. */
record Webhook(URI url) implements Receiver {

  @Override
  public String name() {
    return "webhook on " + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
  }

  @Override
  public void deliver(EventView event, Duration timeout) throws IOException {
    byte[] body = ApiJson.write(event).getBytes(StandardCharsets.UTF_8);
    HttpURLConnection post = (HttpURLConnection) url.toURL().openConnection();
    try {
      if (post instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(HttpsSockets.current());
      }
      post.setRequestMethod("POST");
      post.setInstanceFollowRedirects(false);
      post.setConnectTimeout((int) timeout.toMillis());
      post.setReadTimeout((int) timeout.toMillis());
      post.setRequestProperty("Content-Type", "application/json");
      post.setRequestProperty("User-Agent", "koi/" + Program.VERSION);
      post.setRequestProperty("Idempotency-Key", event.id());
      if (url.getUserInfo() != null) {
        byte[] credentials = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
        post.setRequestProperty(
            "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
      }
      post.setDoOutput(true);
      post.setFixedLengthStreamingMode(body.length);
      try (OutputStream out = post.getOutputStream()) {
        out.write(body);
      }
      int status = post.getResponseCode();
      // These speak of this event. Any other status may be the receiver's fault, and be fixed.
      if (status == 400 || status == 409 || status == 413 || status == 422) {
        throw new Rejected("HTTP status " + status);
      }
      if (status / 100 != 2) {
        throw new IOException("HTTP status " + status);
      }
    } finally {
      post.disconnect();
    }
  }
}
