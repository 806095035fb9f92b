package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.wire.api.Response;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries out {@code koi reconfigure} on this node. */
public interface ConfigReloader {

  /**
   * Reads the configuration again, and answers by the deadline.
   *
   * @param owed how the daemon that follows a restart reaches the caller; null: answer before a
   *     restart
   */
  void order(@Nullable String by, @Nullable Owed owed, Moment deadline, Consumer<Response> answer);
}
