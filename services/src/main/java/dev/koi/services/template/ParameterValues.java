package dev.koi.services.template;

import dev.koi.config.Closest;
import dev.koi.services.ServiceConfWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The checked values of a template's parameters, and the service.conf that holds them. */
final class ParameterValues {

  private static final Pattern PAIR =
      Pattern.compile("([a-z][A-Za-z0-9_.-]*)=(.*)", Pattern.DOTALL);
  private static final Pattern PLACEHOLDER = Pattern.compile("%[a-z]+");

  private final Template template;
  private final Map<Parameter, List<String>> values = new LinkedHashMap<>();
  private final Map<String, String> others = new LinkedHashMap<>();

  private ParameterValues(Template template) {
    this.template = template;
  }

  /**
   * Reads {@code KEY=VALUE} arguments and fills in the defaults.
   *
   * @param placeholders by name, such as {@code %group}; they are replaced in defaults only
   * @throws TemplateException with every wrong or missing value
   */
  static ParameterValues of(
      Template template,
      List<String> arguments,
      Map<String, String> placeholders,
      ValueChecker checker)
      throws TemplateException, IOException {
    ParameterValues result = new ParameterValues(template);
    Map<String, List<String>> given = result.read(arguments);
    List<String> errors = new ArrayList<>();
    for (Parameter parameter : template.parameters()) {
      List<String> all = given.getOrDefault(parameter.name(), List.of());
      if (all.isEmpty() && parameter.fallback() != null) {
        all = List.of(expand(parameter.fallback(), placeholders));
      }
      for (String value : all) {
        try {
          String checked = checker.check(parameter, value);
          result.values.computeIfAbsent(parameter, _ -> new ArrayList<>()).add(checked);
        } catch (TemplateException e) {
          errors.add(parameter.name() + ": " + e.getMessage());
        }
      }
      if (all.isEmpty() && parameter.required()) {
        errors.add(
            "%s needs %s=VALUE: %s".formatted(template.name(), parameter.name(), parameter.help()));
      }
    }
    TemplateException.throwIfAny(errors);
    return result;
  }

  /** The arguments by their keys, without defaults and unchecked. */
  static Map<String, List<String>> given(Template template, List<String> arguments)
      throws TemplateException {
    ParameterValues result = new ParameterValues(template);
    Map<String, List<String>> given = result.read(arguments);
    result.others.forEach((key, value) -> given.put(key, List.of(value)));
    return given;
  }

  static String expand(String text, Map<String, String> placeholders) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(match ->
            Matcher.quoteReplacement(placeholders.getOrDefault(match.group(), match.group())));
  }

  /** The text of service.conf. */
  String serviceConf() {
    ServiceConfWriter writer =
        new ServiceConfWriter()
            .comment(
                "Written by `koi service add %1$s`. You may edit it; see `koi service templates %1$s`."
                    .formatted(template.name()));
    Map<String, List<String>> settings = new LinkedHashMap<>(Map.of("type", List.of("script")));
    template.settings().forEach((key, value) -> settings.put(key, List.of(withValues(value))));
    Map<String, String> environment = new LinkedHashMap<>();
    Map<String, String> reloadable = new LinkedHashMap<>();
    values.forEach((parameter, all) -> {
      if (parameter.reloadable()) {
        for (int index = 0; index < all.size(); index++) {
          reloadable.put(parameter.settingName(index), all.get(index));
        }
      } else if (parameter.setting() != null) {
        settings.put(parameter.setting(), all);
      }
      if (parameter.variable() != null) {
        environment.put(parameter.variable(), all.getFirst());
      }
    });
    settings.forEach((key, all) -> all.forEach(value -> writer.set(key, value)));
    writer.section("environment", environment);
    writer.section("settings", reloadable);
    if (template.otherParameters() != null) {
      writer.section(template.otherParameters(), others);
    }
    return writer.text();
  }

  /** Replaces each {@code {NAME}} with that parameter's value. */
  private String withValues(String setting) {
    String text = setting;
    for (Map.Entry<Parameter, List<String>> entry : values.entrySet()) {
      text = text.replace("{" + entry.getKey().name() + "}", entry.getValue().getFirst());
    }
    return text;
  }

  /** The names of the cluster's passwords that the given parameters need. */
  List<String> clusterSecrets() {
    return values.keySet().stream().flatMap(p -> Stream.ofNullable(p.clusterSecret())).toList();
  }

  /** The folders that the service's user needs. */
  List<Path> folders() {
    List<Path> folders = new ArrayList<>();
    values.forEach((parameter, all) -> {
      if (parameter.create() != Parameter.Create.NOTHING) {
        boolean parent = parameter.create() == Parameter.Create.PARENT;
        Path path = Path.of(all.getFirst());
        folders.add(parent ? path.resolveSibling("") : path);
      }
    });
    return folders;
  }

  private Map<String, List<String>> read(List<String> arguments) throws TemplateException {
    List<String> names = template.parameters().stream().map(Parameter::name).toList();
    Optional<Parameter> positional =
        template.parameters().stream().filter(Parameter::positional).findFirst();
    String help = "`koi service templates " + template.name() + "` lists the parameters.";
    Map<String, List<String>> given = new LinkedHashMap<>();
    Set<String> seen = new HashSet<>();
    List<String> errors = new ArrayList<>();
    for (String argument : arguments) {
      Matcher pair = PAIR.matcher(argument);
      boolean named = pair.matches();
      if (!named && positional.isEmpty()) {
        errors.add("Expected KEY=VALUE, found '" + argument + "'. " + help);
        continue;
      }
      String key = named ? pair.group(1) : positional.orElseThrow().name();
      String value = named ? pair.group(2) : argument;
      boolean repeatable =
          template.parameters().stream().anyMatch(p -> p.repeatable() && p.name().equals(key));
      if (!seen.add(key) && !repeatable) {
        errors.add(key + " is given twice; the second value is '" + value + "'. " + help);
      } else if (names.contains(key)) {
        given.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
      } else if (template.otherParameters() != null) {
        others.put(key, value);
      } else {
        String hint =
            Closest.to(key, names.stream()).map(meant -> "Did you mean " + meant + "? ").orElse("");
        errors.add(template.name() + " has no parameter '" + key + "'. " + hint + help);
      }
    }
    TemplateException.throwIfAny(errors);
    return given;
  }
}
