package dev.koi.node.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The dashboard and the OpenAPI file, from this package's resources. */
final class StaticFiles {

  private static final Pattern ASSET = Pattern.compile("/assets/([a-z][a-z-]*\\.(js|css|svg))");
  private static final Map<String, String> TYPES =
      Map.of(
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  private final Map<String, HttpAnswer> loaded = new HashMap<>();

  Optional<HttpAnswer> find(String path) {
    if (path.equals("/")) {
      return load("dashboard/index.html", "text/html; charset=utf-8");
    }
    if (path.equals("/v1/openapi.json")) {
      return load("openapi.json", HttpAnswer.JSON);
    }
    Matcher asset = ASSET.matcher(path);
    return asset.matches()
        ? load("dashboard/" + asset.group(1), TYPES.getOrDefault(asset.group(2), "text/plain"))
        : Optional.empty();
  }

  private Optional<HttpAnswer> load(String resource, String type) {
    return Optional.ofNullable(
        loaded.computeIfAbsent(
            resource,
            _ -> {
              try (InputStream in = StaticFiles.class.getResourceAsStream(resource)) {
                return in == null
                    ? null
                    : new HttpAnswer.Whole(200, type, in.readAllBytes(), Map.of());
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }));
  }
}
