package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link UsableQuestion}.
 *
 * @param unusable the first service that is not usable; null if all are
 * @param cause why it is not, as the name of a constant that later releases may add to
 * @param epochs of the services' masters
 * @param nodes the addresses of the server's nodes
 * @param authority the certificates with which clients verify the server; null if they cannot
 */
@Json
public record UsableAnswer(
    @Nullable String unusable,
    @Nullable String cause,
    List<Long> epochs,
    List<String> nodes,
    @Nullable String authority) {

  public UsableAnswer {
    epochs = List.copyOf(epochs);
    nodes = List.copyOf(nodes);
  }
}
