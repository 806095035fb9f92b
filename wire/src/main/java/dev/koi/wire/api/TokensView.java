package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code koi token create|list -o json} prints.
 *
 * @param token the new token itself, which is shown only once; null in a list
 */
@Json
public record TokensView(int version, @Nullable String token, List<Entry> tokens) {

  public static final int VERSION = 1;

  /** One token, without its hash. */
  @Json
  public record Entry(String name, TokenRole role, Instant created, Instant expires) {}

  public static TokensView of(@Nullable String token, List<ApiToken> tokens) {
    return new TokensView(
        VERSION,
        token,
        tokens.stream().map(t -> new Entry(t.name(), t.role(), t.created(), t.expires())).toList());
  }
}
