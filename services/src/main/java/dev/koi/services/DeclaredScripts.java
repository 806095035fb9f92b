package dev.koi.services;

import dev.koi.core.service.ServiceOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Finds out which optional scripts a service has. An undeclared file may be anything. */
public final class DeclaredScripts {

  private static final Map<String, Duration> TEMPLATE_TIMEOUTS =
      Map.of(
          ServiceOptions.PREPARE, Duration.ofMinutes(1),
          ServiceOptions.IMPACT, Duration.ofSeconds(10));

  private DeclaredScripts() {}

  /**
   * The settings with which the service runs. An upgrade keeps service.conf, so a template declares
   * a script by having written it.
   */
  public static ServiceOptions declared(Path folder, ServiceOptions options) {
    Map<String, String> written =
        TemplateStamp.read(folder).map(TemplateStamp::hashes).orElse(Map.of());
    ServiceOptions declared = options;
    for (Map.Entry<String, Duration> script : TEMPLATE_TIMEOUTS.entrySet()) {
      if (written.containsKey(script.getKey())) {
        declared = declared.withDefaultTimeout(script.getKey(), script.getValue());
      }
    }
    return declared;
  }
}
