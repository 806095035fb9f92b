package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * How pgBackRest finds the service's pgbackrest.conf, and the certificates beside it.
 *
 * @param file empty if the service has none
 * @param files options that name a file of the service, with the path that is right in any working
 *     directory
 * @param missing the certificates that are named without a folder, and that the service lacks
 */
public record BackrestConfig(
    String stanza, String file, Map<String, String> files, List<String> missing) {
  private static final Pattern CERTIFICATE =
      Pattern.compile("repo\\d+-(host|storage)-(ca-file|ca-path|cert-file|key-file)");

  /**
   * Reads the service's pgbackrest.conf. {@code validate} runs in a copy of the folder, before the
   * files are installed, so there a path into the installed folder means the copy.
   *
   * @param isInFolder tells whether the call's folder has a file
   */
  public static BackrestConfig parse(Invocation call, String text, Predicate<String> isInFolder) {
    String stanza = call.get("STANZA");
    Pattern installed = Pattern.compile("/.*/\\d+-" + Pattern.quote(call.service()) + "/(.+)");
    Map<String, String> options = section(text, "global");
    options.putAll(section(text, stanza));
    Map<String, String> files = new TreeMap<>();
    Set<String> missing = new TreeSet<>();
    options.forEach((option, path) -> {
      Matcher inside = installed.matcher(path);
      String name = call.action().equals("validate") && inside.matches() ? inside.group(1) : path;
      if (CERTIFICATE.matcher(option).matches() && !name.startsWith("/")) {
        if (isInFolder.test(name)) {
          files.put(option, call.folder() + "/" + name);
        } else {
          missing.add(name);
        }
      }
    });
    return new BackrestConfig(
        stanza, call.folder() + "/pgbackrest.conf", files, List.copyOf(missing));
  }

  /** Whether the change that is validated removes a certificate that is still in use. */
  public boolean losesFile(Invocation call) {
    return call.has("KOI_CHANGED") && missing.stream().anyMatch(call::changes);
  }

  /** pgBackRest's error for a missing certificate does not name the file. Ends with a space. */
  public String missingFilesAdvice() {
    return missing.stream()
        .map(name ->
            "pgbackrest.conf names %s, which the service lacks. Add `secret %s { }` to it. "
                .formatted(name, name))
        .collect(Collectors.joining());
  }

  private static Map<String, String> section(String text, String name) {
    Map<String, String> options = new TreeMap<>();
    boolean inside = false;
    for (String line : Text.lines(text)) {
      if (line.strip().startsWith("[")) {
        inside = line.strip().equals("[" + name + "]");
      } else if (inside) {
        options.put(Text.before(line, "=").strip(), Text.after(line, "=").strip());
      }
    }
    return options;
  }

  /** The call that a server makes, whose data directory is this word of a shell command. */
  public String command(String dataWord) {
    List<String> words =
        new ArrayList<>(List.of("pgbackrest", "--stanza=" + stanza, "--pg1-path=" + dataWord));
    if (!file.isEmpty()) {
      words.add("--config=" + SettingsText.commandWord(file));
    }
    files.forEach(
        (option, path) -> words.add("--" + option + "=" + SettingsText.commandWord(path)));
    return String.join(" ", words);
  }

  /** The restore_command for this data directory. */
  public String fetchCommand(Object data) {
    return command(SettingsText.commandWord(data)) + " --no-archive-async archive-get %f \"%p\"";
  }
}
