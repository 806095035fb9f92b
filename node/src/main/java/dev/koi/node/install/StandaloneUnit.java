package dev.koi.node.install;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The files with which systemd runs a command that koi has run so far. */
final class StandaloneUnit {
  static final String HEADER = "# Written by koi when it handed the service back.\n";

  private StandaloneUnit() {}

  static String text(
      List<String> command, @Nullable String user, String stopSignal, Path folder, Path variables) {
    return HEADER
        + """
        [Unit]
        Wants=network-online.target
        After=network-online.target remote-fs.target

        [Service]
        Type=exec
        User=%s
        WorkingDirectory=%s
        EnvironmentFile=%s
        ExecStart=/usr/bin/env -- %s
        KillMode=mixed
        KillSignal=SIG%s
        Restart=on-failure
        RestartSec=2

        [Install]
        WantedBy=multi-user.target
        """
            .formatted(
                Objects.requireNonNullElse(user, "root"),
                folder.toString().replace("%", "%%"),
                variables.toString().replace("%", "%%"),
                command.stream().map(StandaloneUnit::argument).collect(Collectors.joining(" ")),
                stopSignal);
  }

  static String environment(Map<String, String> variables) {
    return new TreeMap<>(variables)
        .entrySet().stream()
            .map(each -> each.getKey() + "=" + quoted(each.getValue()) + "\n")
            .collect(Collectors.joining());
  }

  private static String argument(String word) {
    return quoted(word)
        .chars()
        .mapToObj(c -> c < ' ' ? "\\x%02x".formatted(c) : String.valueOf((char) c))
        .collect(Collectors.joining())
        .replace("%", "%%")
        .replace("$", "$$");
  }

  private static String quoted(String text) {
    return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }
}
