package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import org.jspecify.annotations.Nullable;

/**
 * Part of an answer that does not fit into one message.
 *
 * @param data a piece of the answer's line, which is compressed with zlib and encoded as Base64
 * @param next the {@link Request#page} of the following piece, null on the last
 */
@Json
public record PageView(String data, @Nullable String next) {

  public PageView {
    Checks.present(data, "page.data");
  }
}
