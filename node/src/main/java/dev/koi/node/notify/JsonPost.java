package dev.koi.node.notify;

import dev.koi.wire.api.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** Posts JSON to a URL, or gets it. A user and password in it are sent as basic authentication. */
final class JsonPost {

  private static final int MAX_ERROR_BYTES = 64;

  private JsonPost() {}

  /**
   * What the server answered.
   *
   * @param errorWord the body of a failure if it is a single word such as {@code no_service}, else
   *     empty. Other bodies may repeat the URL
   * @param retryAfterSeconds 0 if it names none
   */
  record Answer(int status, String errorWord, int retryAfterSeconds) {

    /** Throws unless the status is 2xx. */
    void check() throws IOException {
      // These speak of this message. Any other status may be the receiver's fault, and be fixed.
      if (status == 400 || status == 409 || status == 413 || status == 422) {
        throw new Receiver.Rejected(text());
      }
      if (status / 100 != 2) {
        throw new IOException(text());
      }
    }

    String text() {
      return "HTTP status " + status + (errorWord.isEmpty() ? "" : " (" + errorWord + ")");
    }
  }

  static Answer send(URI url, byte[] body, Map<String, String> headers, Duration timeout)
      throws IOException {
    HttpURLConnection post = open(url, headers, timeout);
    try {
      post.setRequestMethod("POST");
      post.setRequestProperty("Content-Type", "application/json");
      post.setDoOutput(true);
      post.setFixedLengthStreamingMode(body.length);
      try (OutputStream out = post.getOutputStream()) {
        out.write(body);
      }
      int status = post.getResponseCode();
      return new Answer(status, errorWord(post, url), post.getHeaderFieldInt("Retry-After", 0));
    } finally {
      post.disconnect();
    }
  }

  /** At most {@code limit} bytes of the answer; null unless its status is 200. */
  static @Nullable String get(URI url, int limit, Duration timeout) throws IOException {
    HttpURLConnection get = open(url, Map.of(), timeout);
    try {
      return get.getResponseCode() == HttpURLConnection.HTTP_OK
          ? new String(get.getInputStream().readNBytes(limit), StandardCharsets.UTF_8)
          : null;
    } finally {
      get.disconnect();
    }
  }

  private static HttpURLConnection open(URI url, Map<String, String> headers, Duration timeout)
      throws IOException {
    HttpURLConnection request = (HttpURLConnection) url.toURL().openConnection();
    if (request instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(HttpsSockets.current());
    }
    request.setInstanceFollowRedirects(false);
    request.setConnectTimeout((int) timeout.toMillis());
    request.setReadTimeout((int) timeout.toMillis());
    request.setRequestProperty("User-Agent", "koi/" + Program.VERSION);
    headers.forEach(request::setRequestProperty);
    if (url.getUserInfo() != null) {
      byte[] credentials = url.getUserInfo().getBytes(StandardCharsets.UTF_8);
      request.setRequestProperty(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
    }
    return request;
  }

  private static String errorWord(HttpURLConnection post, URI url) {
    try (InputStream in = post.getErrorStream()) {
      String body =
          in == null
              ? ""
              : new String(in.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8).strip();
      return body.matches("[a-z_]{1,40}") && !url.toString().contains(body) ? body : "";
    } catch (IOException _) {
      return ""; // the status has arrived, and it decides what happens next
    }
  }

  /** The part of a URL that is no secret. */
  static String host(URI url) {
    return url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
  }

  static String cause(IOException e) {
    if (e instanceof UnknownHostException) {
      return "unknown host " + e.getMessage();
    }
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }
}
