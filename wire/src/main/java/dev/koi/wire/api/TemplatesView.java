package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code koi service templates -o json}.
 *
 * @param version of this format: {@value #VERSION}
 */
@Json
public record TemplatesView(int version, List<Template> templates) {

  public static final int VERSION = 1;

  /** A template, with the programs that it needs besides those that are parameters. */
  @Json
  public record Template(
      String name,
      String summary,
      int priority,
      List<Parameter> parameters,
      List<String> programs) {}

  /**
   * A parameter.
   *
   * @param positional whether its value may be given without {@code NAME=}
   * @param variable its name in the environment of service.conf
   */
  @Json
  public record Parameter(
      String name,
      String kind,
      boolean required,
      boolean positional,
      @Nullable String defaultValue,
      List<String> choices,
      @Nullable String variable,
      String help) {}
}
