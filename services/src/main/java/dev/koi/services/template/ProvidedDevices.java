package dev.koi.services.template;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The lines {@code provides} of a template: the block devices that its service makes available.
 *
 * @param declared shell patterns, in which {@code {NAME}} stands for a parameter's value, and
 *     {@code {NAME:dm}} for that value with doubled hyphens, as in /dev/mapper
 */
record ProvidedDevices(List<String> declared, List<Parameter> parameters) {

  static final ProvidedDevices NONE = new ProvidedDevices(List.of(), List.of());

  /** Any other value, as from an edited service.conf, could widen the pattern. */
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9+_.-]+");

  /** The patterns of a service with these variables in its service.conf. */
  List<String> patterns(Map<String, String> environment) {
    List<String> patterns = new ArrayList<>(declared);
    for (Parameter parameter : parameters) {
      String variable = parameter.variable();
      String value =
          variable != null && environment.containsKey(variable)
              ? environment.get(variable)
              : parameter.fallback();
      if (value != null && PLAIN.matcher(value).matches()) {
        patterns.replaceAll(pattern ->
            pattern
                .replace("{" + parameter.name() + "}", value)
                .replace("{" + parameter.name() + ":dm}", value.replace("-", "--")));
      }
    }
    return patterns.stream().filter(pattern -> !pattern.contains("{")).toList();
  }
}
