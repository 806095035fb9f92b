package dev.koi.services;

import dev.koi.config.Closest;
import dev.koi.core.message.Action;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/**
 * What an installed OCF resource agent says about itself.
 *
 * @param promotable whether it offers promote and demote
 * @param timeouts the longest that it advises for each action
 */
record OcfAgent(
    Map<String, Parameter> parameters, boolean promotable, Map<Action, Duration> timeouts) {

  private static final Map<String, Action> TIMED_ACTIONS =
      Map.of(
          "start",
          Action.START,
          "stop",
          Action.STOP,
          "promote",
          Action.PROMOTE,
          "demote",
          Action.DEMOTE,
          "monitor",
          Action.STATUS);

  private static final Pattern TIMEOUT =
      Pattern.compile("([0-9]{1,6}) *(|s|sec|ms|msec|m|min|h|hr)");

  /** Pacemaker's commands, and the function of ocf-shellfuncs that only calls them. */
  private static final Pattern PACEMAKER_TOOL =
      Pattern.compile(
          "\\b(crm_(master|attribute|resource|mon|node|failcount|standby|simulate|ticket)"
              + "|attrd_updater|cibadmin|stonith_admin|ocf_promotion_score)\\b");

  private static final int SEARCHED_BYTES = 1 << 20;

  /** A parameter of the meta-data. It is not required if it has a default. */
  record Parameter(boolean required) {}

  /** The tools of Pacemaker that the agent's text names outside its comments. */
  static SortedSet<String> pacemakerTools(Path agent) throws IOException {
    SortedSet<String> tools = new TreeSet<>();
    try (InputStream in = Files.newInputStream(agent)) {
      new String(in.readNBytes(SEARCHED_BYTES), StandardCharsets.ISO_8859_1)
          .lines()
          .filter(line -> !line.stripLeading().startsWith("#"))
          .forEach(
              line -> PACEMAKER_TOOL.matcher(line).results().forEach(m -> tools.add(m.group())));
    }
    return tools;
  }

  /** Runs its action {@code meta-data}. */
  static OcfAgent read(Path agent, Path root, ServiceUser user) throws IOException {
    List<String> command = List.of(agent.toString(), "meta-data");
    CommandOutput output =
        CommandOutput.of(user.process(command, Map.of("OCF_ROOT", root.toString())));
    if (output.exitCode() != 0) {
      throw new IOException(output.cause());
    }
    try {
      return parse(output.out());
    } catch (XMLStreamException e) {
      throw new IOException(
          "its output is not XML: " + String.valueOf(e.getMessage()).replace('\n', ' '), e);
    }
  }

  private static OcfAgent parse(String text) throws XMLStreamException {
    XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(text.strip()));
    Map<String, Parameter> parameters = new TreeMap<>();
    Set<String> actions = new TreeSet<>();
    Map<Action, Duration> timeouts = new TreeMap<>();
    String parameter = "";
    while (xml.hasNext()) {
      String element = xml.next() == XMLStreamConstants.START_ELEMENT ? xml.getLocalName() : "";
      if (element.equals("parameter")) {
        parameter = attribute(xml, "name");
        parameters.put(parameter, new Parameter(attribute(xml, "required").equals("1")));
      } else if (element.equals("content") && !attribute(xml, "default").isEmpty()) {
        parameters.replace(parameter, new Parameter(false));
      } else if (element.equals("action")) {
        actions.add(attribute(xml, "name"));
        Action action = TIMED_ACTIONS.get(attribute(xml, "name"));
        if (action != null) {
          timeouts.merge(
              action,
              timeout(attribute(xml, "timeout")),
              BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
      }
    }
    return new OcfAgent(
        parameters, actions.contains("promote") && actions.contains("demote"), timeouts);
  }

  /** A number without a unit is seconds. What is no duration advises nothing, and is zero. */
  private static Duration timeout(String text) {
    Matcher parts = TIMEOUT.matcher(text.strip());
    if (!parts.matches()) {
      return Duration.ZERO;
    }
    long number = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "ms", "msec" -> Duration.ofMillis(number);
      case "m", "min" -> Duration.ofMinutes(number);
      case "h", "hr" -> Duration.ofHours(number);
      default -> Duration.ofSeconds(number);
    };
  }

  private static String attribute(XMLStreamReader xml, String name) {
    return Objects.requireNonNullElse(xml.getAttributeValue(null, name), "");
  }

  /**
   * What is wrong with these parameters. {@code trace_ra} and {@code trace_file} are
   * ocf-shellfuncs' own.
   */
  List<String> check(Map<String, String> given) {
    List<String> errors = new ArrayList<>();
    for (String name : given.keySet()) {
      if (!parameters.containsKey(name)
          && Stream.of("trace_", "CRM_meta_").noneMatch(name::startsWith)) {
        String hint =
            Closest.to(name, parameters.keySet().stream())
                .map(meant -> "did you mean '" + meant + "'?")
                .orElse("it has: " + String.join(", ", parameters.keySet()));
        errors.add("has no parameter '" + name + "'; " + hint);
      }
    }
    parameters.forEach((name, parameter) -> {
      if (parameter.required() && given.getOrDefault(name, "").isEmpty()) {
        errors.add("needs the parameter '" + name + "': write params { " + name + " VALUE }");
      }
    });
    return errors;
  }
}
