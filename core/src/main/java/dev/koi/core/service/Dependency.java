package dev.koi.core.service;

import org.jspecify.annotations.Nullable;

/**
 * A service of another group that must be usable before this one starts.
 *
 * @param token what its status must print after {@code KOI_USABLE}; null if being promoted is
 *     enough
 */
public record Dependency(ServicePlace place, @Nullable String token) {

  /** The token of a database that declares no owner. Any token that it prints will do. */
  public static final String ANY_TOKEN = "-";

  /**
   * Reads {@code GROUP/SERVICE[@TOKEN]}.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static Dependency parse(String text) {
    String[] parts = text.split("@", 2);
    return new Dependency(ServicePlace.parse(parts[0]), parts.length == 1 ? null : parts[1]);
  }

  @Override
  public String toString() {
    return place + (token == null ? "" : "@" + token);
  }
}
