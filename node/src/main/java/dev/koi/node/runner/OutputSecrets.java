package dev.koi.node.runner;

import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.services.definition.Redaction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the secrets of a group's services out of what the log, status and events quote. */
final class OutputSecrets {

  private static final Pattern MARK = Pattern.compile("\\s*KOI_[A-Z_]+");

  private final GroupName group;
  private final Scripts scripts;
  private Redaction latest = Redaction.NONE;

  /** Also has the secrets from before the last change, which a running program may still print. */
  private Redaction redactor = Redaction.NONE;

  OutputSecrets(GroupName group, Scripts scripts) {
    this.group = group;
    this.scripts = scripts;
  }

  void found(Event.Found found) {
    Redaction next =
        found.services().stream()
            .map(service -> Redaction.of(service.options()))
            .reduce(found.secretFiles(), Redaction::and);
    if (!next.equals(latest)) {
      redactor = next.and(latest);
      latest = next;
      scripts.conceal(group, redactor);
    }
  }

  /** Only for people: a number in the result may be damaged. */
  Ending.Report hidden(Ending.Report report) {
    return new Ending.Report(
        report.ending(), report.lastLines().stream().map(this::hidden).toList());
  }

  /** The word that marks a line for koi stays. */
  String hidden(String line) {
    Matcher mark = MARK.matcher(line);
    int start = mark.lookingAt() ? mark.end() : 0;
    return line.substring(0, start) + redactor.apply(line.substring(start));
  }
}
