package dev.koi.core.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a service needs of other groups.
 *
 * @param login null unless it gets {@code DATABASE_URL}
 */
public record Dependencies(List<Dependency> after, @Nullable DatabaseLogin login) {

  public static final Dependencies NONE = new Dependencies(List.of(), null);

  public Dependencies {
    after = List.copyOf(after);
  }

  public boolean isEmpty() {
    return after.isEmpty();
  }
}
