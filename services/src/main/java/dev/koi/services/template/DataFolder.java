package dev.koi.services.template;

import dev.koi.core.service.ServiceOptions;
import dev.koi.services.ServiceConf;
import dev.koi.services.TemplateStamp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a database's template keeps the data. Only its scripts know the default. It blocks.
 */
public final class DataFolder {

  private DataFolder() {}

  /** With links resolved; null if the template has no data. */
  public static @Nullable Path of(Template template, ServiceOptions options)
      throws TemplateException, IOException {
    if (!template.hasData()) {
      return null;
    }
    Map<String, String> environment = new HashMap<>(options.environment());
    environment.put("KOI_ACTION", "data");
    List<String> lines = TemplateCheck.run(template, options.user(), environment);
    if (lines.isEmpty()) {
      throw new TemplateException("The check of " + template.name() + " names no data folder.");
    }
    return Path.of(lines.getLast());
  }

  /** Of the service in this folder; null if it has none. */
  public static @Nullable Path ofInstalled(Path service) throws IOException {
    TemplateStamp stamp = TemplateStamp.read(service).orElse(null);
    if (stamp == null) {
      return null;
    }
    try {
      return of(TemplateCatalog.named(stamp.template()), ServiceConf.read(service).options());
    } catch (TemplateException _) {
      return null; // such a service cannot run, and must not block the change that repairs it
    }
  }

  /** Why a second service cannot have the folder. {@code owner} is {@code GROUP/SERVICE}. */
  public static String taken(Path folder, String owner) {
    return "data: %s is the data folder of %s, and two services must not share one."
        .formatted(folder, owner);
  }
}
