package dev.koi.node.runner;

import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceType;
import dev.koi.wire.definition.DefinitionCipher;
import dev.koi.wire.info.Entries;
import dev.koi.wire.info.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the services' secret variables and parameters out of what status and events quote. */
final class OutputSecrets {
  static final OutputSecrets NONE = new OutputSecrets(UnaryOperator.identity());

  private static final Pattern MARK = Pattern.compile("\\s*KOI_[A-Z_]+");

  private final UnaryOperator<String> redactor;

  private OutputSecrets(UnaryOperator<String> redactor) {
    this.redactor = redactor;
  }

  static OutputSecrets of(List<ServiceSpec> services) {
    List<Entry> values = new ArrayList<>();
    for (ServiceSpec service : services) {
      service
          .options()
          .environment()
          .forEach((name, value) -> values.add(Entries.value(name, value)));
      service.options().settings().forEach((name, value) -> values.add(Entries.value(name, value)));
      if (service.options().type() instanceof ServiceType.Ocf agent) {
        agent.params().forEach((name, value) -> values.add(Entries.value(name, value)));
      }
    }
    return values.isEmpty() ? NONE : new OutputSecrets(DefinitionCipher.redactor(values));
  }

  /** Only for people: a number in the result may be damaged. */
  Ending.Report hidden(Ending.Report report) {
    return new Ending.Report(
        report.ending(), report.lastLines().stream().map(this::hidden).toList());
  }

  /** The word that marks a line for koi stays. */
  private String hidden(String line) {
    Matcher mark = MARK.matcher(line);
    int start = mark.lookingAt() ? mark.end() : 0;
    return line.substring(0, start) + redactor.apply(line.substring(start));
  }
}
