package dev.koi.cli.keepalived;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A script that runs keepalived's commands for koi. It is the service's {@code status}, and needs
 * the files {@link #LIBRARY} and {@link #COMMANDS} beside it.
 */
public enum Wrapper {
  CHECK("check.sh", "validate"),
  NOTIFY("notify.sh", "validate promote demote stop");

  static final String LIBRARY = "common.sh";
  static final String COMMANDS = "commands.sh";

  private final String resource;
  private final String otherActions;

  Wrapper(String resource, String otherActions) {
    this.resource = resource;
    this.otherActions = otherActions;
  }

  String resource() {
    return resource;
  }

  /** Each is a link to {@code status}. */
  List<String> otherActions() {
    return List.of(otherActions.split(" ", -1));
  }

  static String text(String resource) throws IOException {
    try (InputStream in = Wrapper.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new IOException(resource + " is missing from this installation of koi");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** A line of {@link #COMMANDS}, in which the shell expands nothing. */
  static String call(String function, List<String> arguments) {
    return arguments.stream()
        .map(word -> word.matches("[\\w./:,@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", function + " ", "\n"));
  }
}
