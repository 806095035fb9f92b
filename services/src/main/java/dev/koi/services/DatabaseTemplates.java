package dev.koi.services;

import dev.koi.core.service.ServiceOptions;
import java.nio.file.Path;
import java.util.Set;

/**
 * Recognises the services whose promotion is known to need no address. The scripts of a user's own
 * replicated service may rely on the priorities.
 */
public final class DatabaseTemplates {

  private static final Set<String> NAMES = Set.of("mariadb", "postgresql", "redis", "valkey");

  private DatabaseTemplates() {}

  /** The settings with which the service runs. Its files and its digest stay as they are. */
  public static ServiceOptions marked(Path folder, ServiceOptions options) {
    ServiceOptions.Replicated replication = options.replication();
    return replication != null
            && TemplateStamp.read(folder)
                .filter(stamp -> NAMES.contains(stamp.template()))
                .isPresent()
        ? options.withReplication(replication.asDatabase())
        : options;
  }
}
