package dev.koi.node.install;

import dev.koi.node.port.DefinitionCopy;
import dev.koi.services.definition.ServiceScript;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.template.ReplicatedService;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.Request;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs a replicated service's script {@code list-backups}, and reads what it prints. */
final class BackupList {
  private static final String SCRIPT = "list-backups";

  /** Of all repositories together, so that the answer fits into one message. */
  private static final int MAX_BACKUPS = 600;

  private BackupList() {}

  static DefinitionCopy.Result read(LocalNode node, @Nullable String group) throws IOException {
    var configuration = node.running().configuration();
    try {
      ReplicatedService service =
          ReplicatedService.find(new GroupFolders(configuration, node.name()), group, SCRIPT);
      List<String> lines =
          new ServiceScript(node.guard(), service.options())
              .run(
                  service.folder(),
                  SCRIPT,
                  service.variables(node.planner(configuration), SCRIPT),
                  UnaryOperator.identity());
      return new DefinitionCopy.Listed(
          new BackupsView(Request.VERSION, service.group(), node.name().text(), parse(lines)));
    } catch (TemplateException e) {
      return new DefinitionCopy.Failed(String.valueOf(e.getMessage()));
    }
  }

  /** Each line is about the repository that was named last. */
  static List<BackupsView.Repository> parse(List<String> lines) throws TemplateException {
    List<List<String>> parts = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith("KOI_REPOSITORY ")) {
        parts.add(new ArrayList<>());
      }
      if (line.startsWith("KOI_")) {
        if (parts.isEmpty()) {
          throw unreadable(line);
        }
        parts.getLast().add(line);
      }
    }
    List<BackupsView.Repository> repositories = new ArrayList<>();
    for (List<String> part : parts) {
      repositories.add(repository(part, MAX_BACKUPS / parts.size()));
    }
    return repositories;
  }

  private static BackupsView.Repository repository(List<String> lines, int limit)
      throws TemplateException {
    String problem = null;
    List<BackupsView.Period> periods = new ArrayList<>();
    List<BackupsView.Backup> backups = new ArrayList<>();
    for (String line : lines) {
      if (line.matches("KOI_PERIOD \\d{1,11} \\d{1,11}( [\\w.]{1,20})?")) {
        String[] words = line.split(" ", -1);
        String version = words.length > 3 ? words[3] : null;
        periods.add(new BackupsView.Period(time(words[1]), time(words[2]), version));
      } else if (line.matches("KOI_BACKUP_SET \\S+ \\S+ \\d{1,11} \\d{1,18} \\S+")) {
        String[] words = line.split(" ", -1);
        backups.add(
            new BackupsView.Backup(
                words[1], words[2], time(words[3]), Long.parseLong(words[4]), words[5]));
      } else if (line.startsWith("KOI_PROBLEM ")) {
        problem = value(line);
      } else if (line.startsWith("KOI_PERIOD") || line.startsWith("KOI_BACKUP_SET")) {
        throw unreadable(line);
      }
    }
    int omitted = Math.max(0, backups.size() - limit);
    return new BackupsView.Repository(
        value(lines.getFirst()),
        problem,
        periods,
        List.copyOf(backups.subList(omitted, backups.size())),
        omitted);
  }

  private static String value(String line) {
    return line.substring(line.indexOf(' ') + 1);
  }

  private static Instant time(String seconds) {
    return Instant.ofEpochSecond(Long.parseLong(seconds));
  }

  private static TemplateException unreadable(String line) {
    return new TemplateException("cannot understand this line of " + SCRIPT + ": " + line);
  }
}
